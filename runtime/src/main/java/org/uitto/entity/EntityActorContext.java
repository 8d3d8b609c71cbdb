package org.uitto.entity;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.internal.InterceptorImpl;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * The {@code ActorContext} that {@code Behaviors.setup} passes to an entity, for Java and Scala. An entity is not an actor, so it supports
 * only the methods that need none. It is a dynamic proxy because Pekko adds methods to the interfaces between versions.
 */
final class EntityActorContext<Command> implements InvocationHandler {
    private static final String GUIDE = " See docs/guide/migrating-from-pekko.md for the alternatives.";
    private static final Class<?>[] INTERFACES = {
        ActorContext.class, org.apache.pekko.actor.typed.scaladsl.ActorContext.class, Inside.BehaviorCollector.class
    };

    /** Matches the interceptors that only supervise or log, and so can be left out. */
    private static final Pattern DISPENSABLE =
            Pattern.compile("org\\.apache\\.pekko\\..*(Supervisor|(Mdc|LogMessages).*Interceptor)");

    private final ActorSystem<?> system;
    private final EntityTypeKey<Command> key;
    private final String entityId;
    private @Nullable ReplicatedBehavior<Command, ?, ?> collected;
    private @Nullable Logger log;

    private EntityActorContext(ActorSystem<?> system, EntityContext<Command> entity) {
        this.system = system;
        this.key = entity.getEntityTypeKey();
        this.entityId = entity.getEntityId();
    }

    /**
     * Returns the replicated behavior that {@code behavior} is or sets up.
     *
     * @throws IllegalArgumentException if there is none
     */
    @SuppressWarnings("unchecked")
    static <Command> ReplicatedBehavior<Command, ?, ?> unwrap(
            Behavior<Command> behavior, ActorSystem<?> system, EntityContext<Command> entity) {
        if (behavior instanceof ReplicatedBehavior<Command, ?, ?> replicated) {
            return replicated;
        }
        EntityActorContext<Command> handler = new EntityActorContext<>(system, entity);
        Behavior<?> started = Behavior.start(behavior, (ActorContext<Command>)
                Proxy.newProxyInstance(EntityActorContext.class.getClassLoader(), INTERFACES, handler));
        while (started instanceof InterceptorImpl<?, ?> intercepted) {
            String interceptor = intercepted.interceptor().getClass().getName();
            if (!DISPENSABLE.matcher(interceptor).matches()) {
                throw new IllegalArgumentException(
                        "An entity cannot run inside the interceptor " + interceptor + "." + GUIDE);
            }
            started = intercepted.nestedBehavior();
        }
        if (handler.collected == null) {
            throw new IllegalArgumentException(
                    "An entity must be an EventSourcedBehavior, a DurableStateBehavior or a ReplicatedBehavior from org.uitto.replicated, but the factory returned "
                            + started.getClass().getName() + "." + GUIDE);
        }
        return handler.collected;
    }

    @Override
    @SuppressWarnings({"unchecked", "ReferenceEquality"})
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "collect" -> collected = (ReplicatedBehavior<Command, ?, ?>) arguments[0];
            case "asJava", "asScala" -> proxy;
            case "getSystem", "system" -> system;
            case "getExecutionContext", "executionContext" -> system.executionContext();
            case "getLog", "log" ->
                log != null ? log : LoggerFactory.getLogger(collected == null ? Entity.class : collected.getClass());
            case "setLoggerName" ->
                log = LoggerFactory.getLogger(
                        arguments[0] instanceof Class<?> type ? type.getName() : (String) arguments[0]);
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> hashCode();
            case "toString" -> "ActorContext(" + key.name() + ", " + entityId + ")";
            default ->
                throw new UnsupportedOperationException(
                        "An entity is not an actor and cannot call ActorContext." + method.getName() + "." + GUIDE);
        };
    }
}
