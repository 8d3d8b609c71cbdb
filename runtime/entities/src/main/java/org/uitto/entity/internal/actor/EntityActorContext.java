package org.uitto.entity.internal.actor;

import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.internal.ActorContextImpl;
import org.apache.pekko.actor.typed.internal.AdaptMessage;
import org.apache.pekko.actor.typed.internal.InterceptorImpl;
import org.apache.pekko.actor.typed.internal.TimerSchedulerCrossDslSupport;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefFactoryAdapter;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.japi.function.Function2;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicatedBehavior;
import scala.Function1;
import scala.Option;
import scala.collection.immutable.Nil$;
import scala.concurrent.duration.FiniteDuration;
import scala.reflect.ClassTag;

/**
 * The {@code ActorContext} that {@code Behaviors.setup} passes to an entity, for Java and Scala. Its basic operations go to the
 * {@link EntityActor}, and Pekko's own default methods derive the others. It is a dynamic proxy because Pekko adds methods to the
 * interfaces between versions.
 */
public final class EntityActorContext<Command> implements InvocationHandler {
    private static final String GUIDE = " See docs/guide/migrating-from-pekko.md for the alternatives.";

    private static final ClassLoader LOADER = EntityActorContext.class.getClassLoader();
    private static final Class<?>[] INTERFACES = {ActorContextImpl.class, Inside.BehaviorCollector.class};

    /** Matches the interceptors that only supervise or log, and so can be left out. */
    private static final Pattern DISPENSABLE =
            Pattern.compile("org\\.apache\\.pekko\\..*(Supervisor|(Mdc|LogMessages).*Interceptor)");

    /** The operations that other actors can observe. */
    private static final Pattern OBSERVABLE =
            Pattern.compile("spawn|spawnAnonymous|stop|ask|askWithStatus|scheduleOnce");

    private final EntityActor<Command> actor;
    private @Nullable ReplicatedBehavior<Command, ?, ?> collected;
    private @Nullable Logger log;

    private EntityActorContext(EntityActor<Command> actor) {
        this.actor = actor;
        actor.expose();
    }

    /**
     * Returns the replicated behavior that {@code behavior} is or sets up.
     *
     * @throws IllegalArgumentException if there is none
     */
    @SuppressWarnings("unchecked")
    public static <Command> ReplicatedBehavior<Command, ?, ?> unwrap(
            Behavior<Command> behavior, EntityActor<Command> actor) {
        if (behavior instanceof ReplicatedBehavior<Command, ?, ?> replicated) {
            return replicated;
        }
        EntityActorContext<Command> handler = new EntityActorContext<>(actor);
        Behavior<?> started =
                Behavior.start(behavior, (ActorContext<Command>) Proxy.newProxyInstance(LOADER, INTERFACES, handler));
        while (started instanceof InterceptorImpl<?, ?> intercepted) {
            String interceptor = intercepted.interceptor().getClass().getName();
            if (!DISPENSABLE.matcher(interceptor).matches()) {
                throw new UnsupportedBehaviorException(
                        "An entity cannot run inside the interceptor " + interceptor + "." + GUIDE);
            }
            if (handler.collected != null) {
                Inside.ignore(
                        handler.collected,
                        interceptor.endsWith("Supervisor")
                                ? "supervise"
                                : interceptor.contains("Mdc") ? "withMdc" : "logMessages");
            }
            started = intercepted.nestedBehavior();
        }
        if (handler.collected == null) {
            throw new UnsupportedBehaviorException(
                    "An entity must be an EventSourcedBehavior, a DurableStateBehavior or a ReplicatedBehavior from org.uitto.replicated, but the factory returned "
                            + started.getClass().getName() + "." + GUIDE);
        }
        return handler.collected;
    }

    @Override
    @SuppressWarnings({"unchecked", "ReferenceEquality"})
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        return switch (method.getName()) {
            case "collect" -> {
                collected = (ReplicatedBehavior<Command, ?, ?>) arguments[0];
                yield null;
            }
            case "collected" -> collected;
            case "asJava", "asScala" -> proxy;
            case "getSystem", "system" -> actor.system();
            case "getExecutionContext", "executionContext" -> actor.system().executionContext();
            case "getLog", "log" ->
                log != null
                        ? log
                        : LoggerFactory.getLogger(collected == null ? EntityActor.class : collected.getClass());
            case "setLoggerName" -> {
                log = LoggerFactory.getLogger(
                        arguments[0] instanceof Class<?> type ? type.getName() : (String) arguments[0]);
                yield null;
            }
            case "equals" -> proxy == arguments[0];
            case "hashCode" -> hashCode();
            case "toString" -> "ActorContext(" + actor.entityId() + ")";
            case "getSelf", "self" -> actor.self();
            case "timer" -> timers((ActorContextImpl<Command>) proxy);
            case "getChild", "getChildren", "spawn$default$3", "spawnAnonymous$default$2" ->
                InvocationHandler.invokeDefault(proxy, method, arguments);
            default -> actor.isPassive() ? emptyResultOf(method) : act(proxy, method, arguments);
        };
    }

    /** Returns Pekko's own timers, which do nothing while the actor is passive. */
    private Object timers(ActorContextImpl<Command> context) {
        return Proxy.newProxyInstance(
                LOADER, new Class<?>[] {TimerSchedulerCrossDslSupport.class}, (_, method, arguments) -> {
                    try {
                        return actor.isPassive() && method.getDeclaringClass() != Object.class
                                ? emptyResultOf(method)
                                : method.invoke(actor.timers(context), arguments);
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                });
    }

    private @Nullable Object emptyResultOf(Method method) {
        Class<?> type = method.getReturnType();
        if (type == void.class) {
            return null;
        }
        return Stream.<Object>of(
                        actor.system().ignoreRef(), Cancellable.alreadyCancelled(), Option.empty(), Nil$.MODULE$, false)
                .filter(MethodType.methodType(type).wrap().returnType()::isInstance)
                .findFirst()
                .orElseThrow(() -> unsupported(method));
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object act(Object proxy, Method method, Object[] arguments) throws Throwable {
        String name = method.getName();
        if (actor.isApplyingEvent() && OBSERVABLE.matcher(name).matches()) {
            throw new IllegalStateException("An event handler cannot call ActorContext." + name
                    + ", because its event is not committed yet. Call it in thenRun.");
        }
        ActorRef<Object> self = actor.self(); // Starts the actor on this thread.
        if (name.equals("messageAdapter")) {
            return arguments[0] instanceof Class<?> type
                    ? actor.messageAdapter(
                            type, message -> call(() -> ((Function<Object, ?>) arguments[1]).apply(message)))
                    : actor.messageAdapter(
                            ((ClassTag<?>) arguments[1]).runtimeClass(), (Function1<Object, ?>) arguments[0]);
        } else if (name.equals("pipeToSelf") && arguments[0] instanceof CompletionStage<?> result) {
            pipe(result, (Function2<Object, Throwable, ?>) arguments[1], self);
            return null;
        }
        return method.isDefault()
                ? InvocationHandler.invokeDefault(proxy, method, arguments)
                : basicOperation(method, arguments);
    }

    @SuppressWarnings("unchecked")
    private @Nullable Object basicOperation(Method method, Object[] arguments) {
        switch (method.getName()) {
            case "spawn" -> {
                return ActorRefFactoryAdapter.spawn(
                        actor.cell(), (Behavior<?>) arguments[0], (String) arguments[1], (Props) arguments[2], true);
            }
            case "spawnAnonymous" -> {
                return ActorRefFactoryAdapter.spawnAnonymous(
                        actor.cell(), (Behavior<?>) arguments[0], (Props) arguments[1], true);
            }
            case "child" -> {
                return actor.cell().child((String) arguments[0]).map(child -> Adapter.toTyped(child));
            }
            case "children" -> {
                return actor.cell().children().toList().map(child -> Adapter.toTyped(child));
            }
            case "scheduleOnce" -> {
                return actor.scheduleOnce((FiniteDuration) arguments[0], (ActorRef<Object>) arguments[1], arguments[2]);
            }
            case "stop" -> actor.stopChild((ActorRef<?>) arguments[0]);
            case "watch" -> actor.watch((ActorRef<?>) arguments[0], Optional.empty());
            case "watchWith" -> actor.watch((ActorRef<?>) arguments[0], Optional.of(arguments[1]));
            case "unwatch" -> actor.unwatch((ActorRef<?>) arguments[0]);
            case "setReceiveTimeout" -> actor.setReceiveTimeout((FiniteDuration) arguments[0], arguments[1]);
            case "cancelReceiveTimeout" -> actor.cancelReceiveTimeout();
            default -> throw unsupported(method);
        }
        return null;
    }

    /** Unlike Pekko's method, this one does not use the common pool for the result of an ask. */
    private static void pipe(
            CompletionStage<?> result, Function2<Object, Throwable, ?> toCommand, ActorRef<Object> self) {
        CompletionStageConverter.direct(result).whenComplete((value, failure) -> {
            Throwable cause = failure == null ? null : StageFailures.causeOf(failure);
            self.tell(
                    new AdaptMessage<>(cause == null ? value : cause, _ -> call(() -> toCommand.apply(value, cause))));
        });
    }

    private static Object call(Callable<?> adapter) {
        try {
            return adapter.call();
        } catch (Exception e) {
            throw new IllegalStateException("The function that adapts a message has failed: " + e, e);
        }
    }

    private static UnsupportedOperationException unsupported(Method method) {
        return new UnsupportedOperationException(
                "An entity cannot call ActorContext." + method.getName() + "." + GUIDE);
    }
}
