package org.uitto.entity.records;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.records.RecordCommand.Get;
import org.uitto.entity.records.RecordCommand.Replace;
import org.uitto.entity.records.RecordCommand.Reply;
import org.uitto.replicated.KeyedAttempt;

/** The messages of an update with an idempotency key, in protocol version 7; see {@code docs/internals/mechanisms/commands.md#idempotency-keys}. */
final class KeyedUpdate {
    private KeyedUpdate() {}

    /**
     * Gets the outcome that the key has stored, or else reads the value.
     *
     * @param isPut whether the absence of the record is no outcome, because the caller will create it
     */
    record Lookup<T>(boolean isPut, ActorRef<Reply<T>> replyTo) implements RecordCommand<T>, KeyedAttempt {
        @Override
        public Object standIn() {
            return new Get<T>(replyTo.unsafeUpcast());
        }
    }

    /**
     * Like {@link Replace}, but a conflict leaves the key unused.
     *
     * @param digest the caller's hash of {@code value}; empty if a fingerprint identifies the update
     * @param isPut whether to store the value also if the id has no record
     */
    record Commit<T>(
            String version,
            Optional<T> received,
            T value,
            Optional<Long> digest,
            boolean isPut,
            ActorRef<Reply<T>> replyTo)
            implements RecordCommand<T>, KeyedAttempt {

        @Override
        public Object standIn() {
            return new Lookup<>(isPut, replyTo).standIn();
        }
    }

    /** The key is still unused, and {@code reply} is not stored. */
    record Pending<T>(Reply<T> reply) implements Reply<T>, KeyedAttempt.Provisional {}

    /** The outcome of an update without a fingerprint, with what a repeat needs to compare its function. */
    record Committed<T>(T before, T value, long digest) implements Reply<T> {}
}
