package org.uitto.replicated.internal.protocol;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefAdapter;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.PromiseActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.AskHome;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.PrivateAccess;
import org.uitto.replicated.Envelope;
import org.uitto.replicated.internal.effect.KeyedCommand;
import scala.concurrent.Future;

/**
 * Finds the reply-to reference of a command: the single {@link ActorRef} returned by one of its no-argument methods,
 * such as a record accessor, or else the single one in its fields. Knowing it lets Uitto batch the reply with others,
 * and fail the caller's ask.
 */
public final class ReplyTargets {
    /** Ends the name of the actor that is the reply-to reference of a stream's commands. */
    public static final String STREAM_NAME = "uitto-flow";

    /** Extracts the reference from a command. */
    private interface Getter {
        @Nullable
        Object get(Object command) throws ReflectiveOperationException;
    }

    /** @param isMethod whether it is a method, which 0.1 recognizes too */
    private record Accessor(Getter getter, boolean isMethod) {}

    private static final ClassValue<Optional<Accessor>> ACCESSORS = new ClassValue<>() {
        @Override
        protected Optional<Accessor> computeValue(Class<?> type) {
            return methodOf(type).or(() -> fieldOf(type));
        }
    };

    private ReplyTargets() {}

    /** Returns the reference in {@code command}; empty if it has none or several. */
    public static Optional<ActorRef<Object>> of(Object command) {
        Object unwrapped = unwrap(command);
        return ACCESSORS.get(unwrapped.getClass()).flatMap(accessor -> get(accessor, unwrapped));
    }

    /** Returns the reference that a method of {@code command} returns; empty if none or several do. */
    public static Optional<ActorRef<Object>> returnedBy(Object command) {
        Object unwrapped = unwrap(command);
        return ACCESSORS
                .get(unwrapped.getClass())
                .filter(Accessor::isMethod)
                .flatMap(accessor -> get(accessor, unwrapped));
    }

    @SuppressWarnings("unchecked")
    private static Optional<ActorRef<Object>> get(Accessor accessor, Object command) {
        try {
            return Optional.ofNullable((ActorRef<Object>) accessor.getter().get(command));
        } catch (ReflectiveOperationException _) {
            return Optional.empty(); // A failing accessor counts as no reference.
        }
    }

    /** Returns whether the class of {@code command} has a reference that {@link #of} can find. */
    public static boolean hasReplyTo(Object command) {
        return ACCESSORS.get(unwrap(command).getClass()).isPresent();
    }

    /** Returns whether {@code ref} is the temporary actor of an ask, which accepts only its first message. */
    public static boolean isAsk(ActorRef<?> ref) {
        return isLocalAsk(ref) || AskHome.isAsk(ref.path());
    }

    /** Returns whether {@code ref} belongs to an ask in this process. Checks the class, because reading an ask's path would register it. */
    public static boolean isLocalAsk(ActorRef<?> ref) {
        return ref instanceof ActorRefAdapter<?> adapter && adapter.classicRef() instanceof PromiseActorRef;
    }

    /** Returns whether {@code ref} belongs to an ask in this process that has its reply or has timed out. */
    public static boolean isEndedAsk(ActorRef<?> ref) {
        return isLocalAsk(ref) && resultOf(ref).isCompleted();
    }

    /** Returns whether {@code ref} belongs to an ask in this process that has timed out, or has failed in another way. */
    public static boolean isFailedAsk(ActorRef<?> ref) {
        return isEndedAsk(ref) && resultOf(ref).value().exists(result -> result.isFailure());
    }

    /** Returns the result of an ask in this process. */
    public static Future<Object> resultOf(ActorRef<?> ask) {
        return ((PromiseActorRef) Adapter.toClassic(ask)).result().future();
    }

    /** Returns whether an ask in this process has sent {@code command}. */
    static boolean isFromLocalAsk(Object command) {
        return of(command).filter(ReplyTargets::isLocalAsk).isPresent();
    }

    /** Returns whether {@code ref} can observe the order and the number of its messages, unlike an ask, a stream or the ignore reference. */
    public static boolean observesOrder(ActorRef<?> ref) {
        if (isAsk(ref)) {
            return false;
        }
        ActorPath path = ref.path();
        return path.parent() instanceof RootActorPath
                ? path.name().equals("user")
                : !path.name().endsWith(STREAM_NAME);
    }

    /** Returns the command without its envelope and its idempotency key. */
    public static Object unwrap(Object command) {
        return KeyedCommand.unwrap(withoutEnvelope(command));
    }

    public static Object withoutEnvelope(Object command) {
        return command instanceof Envelope envelope ? envelope.message() : command;
    }

    private static Optional<Accessor> methodOf(Class<?> type) {
        List<Method> found = Arrays.stream(type.getMethods())
                .filter(method -> method.getParameterCount() == 0
                        && !Modifier.isStatic(method.getModifiers())
                        && ActorRef.class.isAssignableFrom(method.getReturnType()))
                .toList();
        return found.size() == 1 && PrivateAccess.tryOpen(found.getFirst())
                ? Optional.of(new Accessor(found.getFirst()::invoke, true))
                : Optional.empty();
    }

    private static Optional<Accessor> fieldOf(Class<?> type) {
        List<FieldModel> found = ClassModel.of(type).fields().stream()
                .filter(field -> ActorRef.class.isAssignableFrom(field.type()))
                .toList();
        return found.size() == 1 ? Optional.of(new Accessor(found.getFirst()::read, false)) : Optional.empty();
    }
}
