package org.uitto.entity.records;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.entity.records.RecordCommand.CopyDiffers;
import org.uitto.entity.records.RecordCommand.Current;
import org.uitto.entity.records.RecordCommand.Get;
import org.uitto.entity.records.RecordCommand.Replace;
import org.uitto.entity.records.RecordCommand.Reply;
import org.uitto.replicated.KeyedAttempt;
import org.uitto.replicated.RequiresAllFields;

/** The messages of an update with an idempotency key, in protocol version 7; see {@code docs/internals/mechanisms/idempotency.md}. */
final class KeyedUpdate {
    /** Precedes the leader's mark in the version of a {@link Pending}, which callers of all releases send back. */
    private static final char MARK_SEPARATOR = '/';

    private KeyedUpdate() {}

    /**
     * Gets the outcome that the key has stored, or else reads the value.
     *
     * @param isPut whether the absence of the record is no outcome, because the caller will create it
     */
    record Lookup<T>(boolean isPut, ActorRef<Reply<T>> replyTo) implements RecordCommand<T>, KeyedAttempt.Read {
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
            implements RecordCommand<T>, RequiresAllFields, KeyedAttempt.Write {
        @Override
        public boolean mayLackRemovedFields() {
            return true;
        }

        @Override
        public Object standIn() {
            return asRead().standIn();
        }

        @Override
        public Lookup<T> asRead() {
            return new Lookup<>(isPut, replyTo);
        }

        @Override
        public long mark() {
            int separator = version.indexOf(MARK_SEPARATOR);
            return separator < 0 ? 0 : Long.parseLong(version.substring(separator + 1), 16);
        }

        /** Returns the version of the record that the value was computed from. */
        String versionWithoutMark() {
            int separator = version.indexOf(MARK_SEPARATOR);
            return separator < 0 ? version : version.substring(0, separator);
        }
    }

    /** The key is still unused, and {@code reply} is not stored. */
    record Pending<T>(Reply<T> reply) implements Reply<T>, KeyedAttempt.Marked {
        @Override
        public Pending<T> withMark(long mark) {
            return new Pending<>(
                    reply instanceof CopyDiffers<T> differs
                            ? new CopyDiffers<>(marked(differs.current(), mark), differs.fields())
                            : marked((Current<T>) reply, mark));
        }

        private Current<T> marked(Current<T> current, long mark) {
            return new Current<>(current.value(), current.version() + MARK_SEPARATOR + Long.toHexString(mark));
        }
    }

    /** The outcome of an update without a fingerprint, with what a repeat needs to compare its function. */
    record Committed<T>(T before, T value, long digest) implements Reply<T> {}
}
