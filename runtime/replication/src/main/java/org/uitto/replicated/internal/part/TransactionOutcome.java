package org.uitto.replicated.internal.part;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.kryo.KryoSerializable;

/** The reply to a {@link Transact} or a {@link ProcedureCall}. Each case is sent and stored as a {@link Header} and its values. */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public sealed interface TransactionOutcome extends Compound {
    /**
     * The request has succeeded. The sent form does not name the kind of request, so only its sender can interpret {@code bytes}.
     *
     * @param values one reply for each write, the reply of a read, or that of the step that gives a procedure's result
     * @param bytes the hash of a read, the result of a procedure, or the {@linkplain #withMark mark} after a check; empty after a commit
     */
    record Done(List<Object> values, byte[] bytes) implements TransactionOutcome {
        public Done(List<Object> values) {
            this(values, Header.NO_BYTES);
        }

        @Override
        public Header header() {
            return new Header(Kind.DONE, Transact.NO_STEP, "", bytes);
        }
    }

    /**
     * The reply of a read has changed.
     *
     * @param read its number among the reads, from 0
     * @param entityId that of the {@link Transact.Outdated}; empty if there is none
     * @param doubt that of the {@link Transact.Outdated}; empty if there is none
     */
    record Conflict(int read, String entityId, String doubt, long mark) implements TransactionOutcome {
        public Conflict(int read, String entityId, String doubt) {
            this(read, entityId, doubt, Transact.NO_MARK);
        }

        @Override
        public Header header() {
            return new Header(Kind.CONFLICT, read, entityId, bytesOf(mark));
        }

        @Override
        public List<Object> values() {
            return doubt.isEmpty() ? List.of() : List.of(doubt);
        }
    }

    /** The request was not handled, because its mark is too old. Its caller may send it again with this one. */
    record FencedOut(long mark) implements TransactionOutcome {
        @Override
        public Header header() {
            return new Header(Kind.CONFLICT, Transact.NO_STEP, "", bytesOf(mark));
        }
    }

    /**
     * A write has not agreed.
     *
     * @param write its number among the writes, from 0
     * @param reason the message for the caller of a procedure, which knows none of the steps; empty for other callers
     */
    record Refused(int write, Object reply, String reason) implements TransactionOutcome {
        @Override
        public Header header() {
            return new Header(Kind.REFUSED, write, reason, Header.NO_BYTES);
        }

        @Override
        public List<Object> values() {
            return List.of(reply);
        }
    }

    /**
     * The idempotency key has an outcome.
     *
     * @param values the reply of the step that gives the result, if there is one
     */
    record Repeated(byte[] result, List<Object> values) implements TransactionOutcome {
        @Override
        public Header header() {
            return new Header(Kind.REPEATED, Transact.NO_STEP, "", result);
        }
    }

    /** A procedure has thrown. */
    record Thrown(Throwable error, String stackTrace) implements TransactionOutcome {
        @Override
        public Header header() {
            return Header.of(Kind.THROWN, stackTrace);
        }

        @Override
        public List<Object> values() {
            return List.of(StatusReply.error(error));
        }
    }

    /** A procedure uses an entity type whose part its call does not name. */
    record NeedsType(String type) implements TransactionOutcome {
        @Override
        public Header header() {
            return Header.of(Kind.NEEDS_TYPE, type);
        }
    }

    /** The caller has to run a procedure itself. */
    record Fallback(String reason) implements TransactionOutcome {
        @Override
        public Header header() {
            return Header.of(Kind.FALLBACK, reason);
        }
    }

    /** A procedure runs on a held state, and the caller gets its outcome from {@code scan}. A replica awaits a {@code DeferredReply} itself. */
    record Running(Object scan) implements TransactionOutcome {
        @Override
        public Header header() {
            return Header.of(Kind.RUNNING, "");
        }

        @Override
        public List<Object> values() {
            return List.of(scan);
        }
    }

    /** Stands for the reply of a step that has none. */
    enum NoReply implements KryoSerializable {
        INSTANCE
    }

    /** The case that a {@link Header} encodes. */
    enum Kind {
        DONE,
        CONFLICT,
        REFUSED,
        REPEATED,
        THROWN,
        NEEDS_TYPE,
        FALLBACK,
        RUNNING
    }

    /**
     * The sent and stored form of all but the values. The names of its components are part of protocol version 7.
     *
     * @param entityId the text of any case
     */
    record Header(Kind kind, int step, String entityId, byte[] bytes) implements Compound.Header {
        private static final byte[] NO_BYTES = {};

        private static Header of(Kind kind, String text) {
            return new Header(kind, Transact.NO_STEP, text, NO_BYTES);
        }

        @Override
        public TransactionOutcome with(List<Object> values) {
            return switch (kind) {
                case DONE -> new Done(values, bytes);
                case CONFLICT ->
                    step == Transact.NO_STEP
                            ? new FencedOut(markIn(bytes))
                            : new Conflict(
                                    step, entityId, values.isEmpty() ? "" : (String) values.getFirst(), markIn(bytes));
                case REFUSED -> new Refused(step, values.getFirst(), entityId);
                case REPEATED -> new Repeated(bytes, values);
                case THROWN -> new Thrown(((StatusReply<?>) values.getFirst()).getError(), entityId);
                case NEEDS_TYPE -> new NeedsType(entityId);
                case FALLBACK -> new Fallback(entityId);
                case RUNNING -> new Running(values.getFirst());
            };
        }
    }

    @Override
    Header header();

    @Override
    default List<Object> values() {
        return List.of();
    }

    /** Returns whether a write may follow this outcome of a request with a key, so that the caller needs a mark. */
    default boolean mayHaveMark(Transact.Mode mode) {
        return switch (this) {
            case Conflict _, FencedOut _ -> true;
            case Done _ -> mode == Transact.Mode.CHECK;
            case Refused _, Repeated _, Thrown _, NeedsType _, Fallback _, Running _ -> false;
        };
    }

    /** Returns a copy of an outcome that {@link #mayHaveMark}, with the leader's latest mark. */
    default TransactionOutcome withMark(long mark) {
        Header own = header();
        return mark == Transact.NO_MARK
                ? this
                : new Header(own.kind, own.step, own.entityId, bytesOf(mark)).with(values());
    }

    /** Returns the mark that was passed to {@link #withMark}, or {@link Transact#NO_MARK}. */
    default long mark() {
        return markIn(header().bytes);
    }

    private static byte[] bytesOf(long mark) {
        return mark == Transact.NO_MARK
                ? Header.NO_BYTES
                : ByteBuffer.allocate(Long.BYTES).putLong(mark).array();
    }

    private static long markIn(byte[] bytes) {
        return bytes.length == 0 ? Transact.NO_MARK : ByteBuffer.wrap(bytes).getLong();
    }
}
