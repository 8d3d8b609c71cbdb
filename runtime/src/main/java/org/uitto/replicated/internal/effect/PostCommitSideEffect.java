package org.uitto.replicated.internal.effect;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;

/** A side effect that runs once an effect is committed. */
public sealed interface PostCommitSideEffect<State> {
    /**
     * Runs {@code callback}.
     *
     * @param isRepeatable whether each leader may run it, so that it needs no log entry
     */
    record Run<State>(Consumer<State> callback, boolean isRepeatable) implements PostCommitSideEffect<State> {
        /** Creates a step that runs at most once. */
        public Run(Consumer<State> callback) {
            this(callback, false);
        }
    }

    /** Sends {@code replyTo} the reply that {@code message} computes from the state. */
    record Reply<State>(ActorRef<Object> replyTo, Function<State, Object> message)
            implements PostCommitSideEffect<State> {
        /** Returns the reply for {@code state}; Pekko cannot send null. */
        public Object messageFor(State state) {
            return Objects.requireNonNull(message.apply(state), "The reply function of an effect returned null");
        }
    }

    /** Keeps the command in its entity's stash. */
    record Stash<State>() implements PostCommitSideEffect<State> {}

    /** Makes the entity handle its stashed commands before any other. */
    record UnstashAll<State>() implements PostCommitSideEffect<State> {}

    /**
     * Makes the next command of the same actor or entity wait until this effect is complete. Always the last step.
     *
     * @param onComplete runs then, with the state after the effect
     */
    record Barrier<State>(Consumer<State> onComplete) implements PostCommitSideEffect<State> {}

    /** Stops the entity, or the replica of a single actor. */
    record Stop<State>() implements PostCommitSideEffect<State> {}

    /** Rejects the command, unless another step replies to it. */
    record Unhandled<State>(String reason) implements PostCommitSideEffect<State> {}
}
