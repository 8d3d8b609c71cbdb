package org.uitto.replicated.internal.effect;

import java.util.Objects;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;

/** Something that the leader does once a {@link Decision} is committed. It needs no state, and sees no later command. */
public sealed interface Step {
    /**
     * Sends a reply. The first one to the command's own reply-to reference travels through its proxy, and is stored with the events.
     *
     * @param failure thrown by the function that computes the reply; null if there is a {@code value}
     */
    record Reply(
            ActorRef<Object> replyTo,
            @Nullable Object value,
            @Nullable Throwable failure) implements Step {
        public Reply(ActorRef<Object> replyTo, Object message) {
            this(replyTo, message, null);
        }

        /** Computes the reply now. A failure is kept, because it rejects the command only if the command's sender waits for this reply. */
        public static Reply of(ActorRef<Object> replyTo, Supplier<Object> message) {
            try {
                return new Reply(replyTo, message.get());
            } catch (Throwable e) {
                return new Reply(replyTo, null, ApplicationExceptionPolicy.contain(e));
            }
        }

        /** Returns the reply that is computed once, at the first call of {@link #message}. */
        public static Reply deferred(ActorRef<Object> replyTo, Supplier<Object> message) {
            return new Reply(replyTo, new Deferred(() -> of(replyTo, message)));
        }

        private static final class Deferred {
            private final Supplier<Reply> source;
            private @Nullable Reply computed;

            Deferred(Supplier<Reply> source) {
                this.source = source;
            }

            Reply get() {
                computed = computed == null ? source.get() : computed;
                return computed;
            }
        }

        /** Returns the message, or throws what its function has thrown. */
        public Object message() {
            if (value instanceof Deferred deferred) {
                return deferred.get().message();
            }
            return failure == null ? Objects.requireNonNull(value) : Reply.<RuntimeException>rethrow(failure);
        }

        @SuppressWarnings("unchecked") // Scala code throws checked exceptions too.
        private static <E extends Throwable> Object rethrow(Throwable failure) throws E {
            throw (E) failure;
        }
    }

    /** Sends a message directly, and never through a proxy. */
    record Tell(ActorRef<Object> target, Object message) implements Step {}

    /**
     * Runs {@code action}.
     *
     * @param isRepeatable whether each leader may run it, so that it needs no log entry
     */
    record Callback(Runnable action, boolean isRepeatable) implements Step {}

    /** The steps and the barrier of one entity in a transaction, which run in that entity's order, as if it had a command of its own. */
    record OfEntity(String entityId, Decision<?, ?> decision) implements Step {}

    /** Rejects the command, unless another step replies to it. */
    record Unhandled(String reason) implements Step {}

    /** A request to the host of the behavior. */
    enum Control implements Step {
        /** Keeps the command in its entity's stash. */
        STASH,
        /** Makes the entity handle its stashed commands before any other. */
        UNSTASH_ALL,
        /** Stops the entity, or the replica of a single actor. */
        STOP
    }
}
