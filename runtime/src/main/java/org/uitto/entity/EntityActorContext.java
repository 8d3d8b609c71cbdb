package org.uitto.entity;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.internal.InterceptorImpl;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.japi.function.Function2;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;

/**
 * The {@code ActorContext} that {@code Behaviors.setup} passes to an entity, for Java and Scala. An entity is not an actor, so it supports
 * only logging, the actor system, and {@code pipeToSelf} and {@code ask} in Java. It is a dynamic proxy because Pekko adds methods to the interfaces between versions.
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
    private final Consumer<Command> self;
    private @Nullable ReplicatedBehavior<Command, ?, ?> collected;
    private @Nullable Logger log;
    private boolean isSetUp;

    private EntityActorContext(ActorSystem<?> system, EntityContext<Command> entity, Consumer<Command> self) {
        this.self = self;
        this.system = system;
        this.key = entity.getEntityTypeKey();
        this.entityId = entity.getEntityId();
    }

    /**
     * Returns the replicated behavior that {@code behavior} is or sets up.
     *
     * @throws IllegalArgumentException if there is none
     */
    static <Command> ReplicatedBehavior<Command, ?, ?> unwrap(
            Behavior<Command> behavior, ActorSystem<?> system, EntityContext<Command> entity) {
        return unwrap(
                behavior,
                system,
                entity,
                command -> new EntityRef<>(system, entity.getEntityTypeKey(), entity.getEntityId()).tell(command));
    }

    /** @param self receives the commands that the entity sends to itself */
    static <Command> ReplicatedBehavior<Command, ?, ?> unwrap(
            Behavior<Command> behavior, ActorSystem<?> system, EntityContext<Command> entity, Consumer<Command> self) {
        if (behavior instanceof ReplicatedBehavior<Command, ?, ?> replicated) {
            return replicated;
        }
        EntityActorContext<Command> handler = new EntityActorContext<>(system, entity, self);
        Behavior<?> started = handler.start(behavior);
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
        handler.isSetUp = true;
        return handler.collected;
    }

    @SuppressWarnings("unchecked")
    private Behavior<Command> start(Behavior<Command> behavior) {
        try {
            return Behavior.start(behavior, (ActorContext<Command>)
                    Proxy.newProxyInstance(EntityActorContext.class.getClassLoader(), INTERFACES, this));
        } catch (IllegalArgumentException e) {
            if (String.valueOf(e.getMessage()).startsWith("timers not supported")) {
                throw new IllegalArgumentException(
                        "An entity cannot use Behaviors.withTimers. Override timers(state) instead." + GUIDE, e);
            }
            throw e;
        }
    }

    @Override
    @SuppressWarnings({"unchecked", "ReferenceEquality"})
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) {
        return switch (method.getName()) {
            case "collect" -> {
                collected = (ReplicatedBehavior<Command, ?, ?>) arguments[0];
                yield null;
            }
            case "collected" -> collected;
            case "asJava", "asScala" -> proxy;
            case "getSystem", "system" -> system;
            case "getExecutionContext", "executionContext" -> system.executionContext();
            case "getLog", "log" ->
                log != null ? log : LoggerFactory.getLogger(collected == null ? Entity.class : collected.getClass());
            case "setLoggerName" -> {
                log = LoggerFactory.getLogger(
                        arguments[0] instanceof Class<?> type ? type.getName() : (String) arguments[0]);
                yield null;
            }
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> hashCode();
            case "toString" -> "ActorContext(" + key.name() + ", " + entityId + ")";
            case "pipeToSelf", "ask", "askWithStatus" -> {
                requireCallable(method);
                pipeToSelf(resultOf(method, arguments), (Function2<Object, Throwable, Command>)
                        arguments[arguments.length - 1]);
                yield null;
            }
            default -> throw unsupported(method);
        };
    }

    private static UnsupportedOperationException unsupported(Method method) {
        return new UnsupportedOperationException("An entity is not an actor and cannot call "
                + method.getDeclaringClass().getName() + "." + method.getName() + "." + GUIDE);
    }

    private void requireCallable(Method method) {
        if (method.getDeclaringClass() != ActorContext.class) {
            throw unsupported(method);
        } else if (!isSetUp) {
            throw new UnsupportedOperationException("An entity cannot call ActorContext." + method.getName()
                    + " while it is set up, which happens on every replica. Call it in thenRun or a signal handler.");
        }
    }

    @SuppressWarnings("unchecked")
    private CompletionStage<?> resultOf(Method method, Object[] arguments) {
        if (method.getName().equals("pipeToSelf")) {
            return (CompletionStage<?>) arguments[0];
        }
        RecipientRef<Object> target = (RecipientRef<Object>) arguments[1];
        Duration timeout = (Duration) arguments[2];
        CompletionStage<?> reply = method.getName().equals("ask")
                ? AskPattern.ask(target, (Function<ActorRef<Object>, Object>) arguments[3], timeout, system.scheduler())
                : AskPattern.askWithStatus(
                        target,
                        (Function<ActorRef<StatusReply<Object>>, Object>) arguments[3],
                        timeout,
                        system.scheduler());
        return CompletionStageConverter.of(system, reply);
    }

    private void pipeToSelf(CompletionStage<?> result, Function2<Object, Throwable, Command> toCommand) {
        result.whenComplete((value, failure) -> {
            try {
                Throwable cause = failure == null ? null : StageFailures.causeOf(failure);
                self.accept(toCommand.apply(value, cause));
            } catch (Throwable e) {
                system.log()
                        .error(
                                "Cannot deliver the result of pipeToSelf or ask to entity {} of type {}",
                                entityId,
                                key.name(),
                                ApplicationExceptionPolicy.contain(e));
            }
        });
    }
}
