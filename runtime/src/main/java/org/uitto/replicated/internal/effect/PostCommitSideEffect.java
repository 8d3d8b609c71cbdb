package org.uitto.replicated.internal.effect;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.RecipientRef;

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

    /**
     * Sends a durable message. The replica turns this step into a part of the log entry.
     *
     * @param group the name of the receiving actor, or of the first group of the receiver's type
     * @param entityId empty for a single actor
     */
    record Send<State>(String group, String entityId, int slice, Object message)
            implements PostCommitSideEffect<State> {
        /** The prefix of a proxy's actor name. The group name follows. */
        public static final String PROXY = "uitto-proxy-";

        public static final int MAX_ID_LENGTH = 1_000;

        private static final Pattern PROXY_NAME = Pattern.compile(PROXY + "([^~]+)~");

        public Send {
            Objects.requireNonNull(message, "The message of thenSend is null");
        }

        /** Returns the name of the replicated actor that {@code ref} is a proxy of. */
        public static String groupOf(RecipientRef<?> ref) {
            Matcher name = PROXY_NAME.matcher(
                    ref instanceof ActorRef<?> actor ? actor.path().name() : "");
            if (!name.find()) {
                throw new IllegalArgumentException(
                        "thenSend cannot reach " + ref + ", which has no log to store the message in."
                                + " Pass an EntityRef, or a reference from Raft.start or Raft.ref; for other actors use thenRun.");
            }
            return name.group(1);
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
