package org.uitto.replicated.internal.part;

import java.nio.ByteBuffer;
import java.util.List;
import org.uitto.kryo.KryoSerializable;

/**
 * The reply to a {@link Transact}.
 *
 * @param values the replies of steps, as its {@link Kind} describes
 */
public record TransactionOutcome(TransactionOutcome.Header header, List<Object> values) implements Compound {
    private static final byte[] NO_BYTES = {};
    private static final Header DONE = new Header(Kind.DONE, Transact.NO_STEP, "", NO_BYTES);

    /** The kind of outcome. */
    public enum Kind {
        /** The request has succeeded. It has one reply for each write, or else that of the read with its hash. */
        DONE,
        /** The reply of a read has changed, or the request {@linkplain #isFencedOut is fenced out}. It may have a doubt. */
        CONFLICT,
        /** A write has not agreed. It has the reply of that write. */
        REFUSED,
        /** The key has an outcome. It has the stored result, and the reply of the result's step if there was one. */
        REPEATED,
        /** A procedure has thrown. It has a {@code StatusReply} with that error, and the stack trace as its text. */
        THROWN,
        /** A procedure uses the entity type in the text, whose part its call does not name. */
        NEEDS_TYPE,
        /** The caller has to run a procedure itself, for the reason in the text. */
        FALLBACK,
        /** A procedure runs on a held state. Its only value names the scan from which the caller gets the outcome. */
        RUNNING
    }

    /** Stands for the reply of a step that has none. */
    public enum NoReply implements KryoSerializable {
        INSTANCE
    }

    /**
     * All but the replies.
     *
     * @param step the read that conflicts, or the write that refuses, each counted from the first of its kind
     * @param entityId that of a {@link Transact.Outdated}, or the text of a procedure's outcome; otherwise empty
     * @param bytes the hash of a read, a stored result, or a {@link #mark}
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    public record Header(Kind kind, int step, String entityId, byte[] bytes) implements Compound.Header {
        @Override
        public TransactionOutcome with(List<Object> values) {
            return new TransactionOutcome(this, values);
        }
    }

    public static TransactionOutcome done(List<Object> replies) {
        return DONE.with(replies);
    }

    public static TransactionOutcome read(Object reply, byte[] hash) {
        return new Header(Kind.DONE, Transact.NO_STEP, "", hash).with(List.of(reply));
    }

    public static TransactionOutcome conflict(int read, String entityId) {
        return new Header(Kind.CONFLICT, read, entityId, NO_BYTES).with(List.of());
    }

    public static TransactionOutcome conflict(int read, Transact.Outdated cause) {
        return new Header(Kind.CONFLICT, read, cause.entityId(), NO_BYTES)
                .with(cause.doubt().isEmpty() ? List.of() : List.of(cause.doubt()));
    }

    /** Returns the {@link Transact.Outdated#doubt} of a conflict. */
    public String doubt() {
        return values.isEmpty() ? "" : (String) values.getFirst();
    }

    public static TransactionOutcome fencedOut() {
        return conflict(Transact.NO_STEP, "");
    }

    /** Returns whether the request was not handled, because its mark is too old. Its caller may send it again. */
    public boolean isFencedOut() {
        return header.kind == Kind.CONFLICT && header.step == Transact.NO_STEP;
    }

    /** Returns whether a write may follow this outcome of a request with a key, so that the caller needs a mark. */
    public boolean mayHaveMark(Transact.Mode mode) {
        return header.kind == Kind.CONFLICT || (header.kind == Kind.DONE && mode == Transact.Mode.CHECK);
    }

    /** Returns a copy of an outcome that {@link #mayHaveMark}, with the leader's latest mark. */
    public TransactionOutcome withMark(long mark) {
        return mark == Transact.NO_MARK
                ? this
                : new Header(
                                header.kind,
                                header.step,
                                header.entityId,
                                ByteBuffer.allocate(Long.BYTES).putLong(mark).array())
                        .with(values);
    }

    /** Returns the mark that was passed to {@link #withMark}, or {@link Transact#NO_MARK}. */
    public long mark() {
        return header.bytes.length == 0
                ? Transact.NO_MARK
                : ByteBuffer.wrap(header.bytes).getLong();
    }

    public static TransactionOutcome refused(int write, Object reply) {
        return new Header(Kind.REFUSED, write, "", NO_BYTES).with(List.of(reply));
    }

    public static TransactionOutcome repeated(byte[] result, List<Object> reply) {
        return new Header(Kind.REPEATED, Transact.NO_STEP, "", result).with(reply);
    }

    /** Returns the outcome of a procedure that has succeeded, in the form of {@link #repeated}. */
    public static TransactionOutcome result(byte[] result, List<Object> reply) {
        return new Header(Kind.DONE, Transact.NO_STEP, "", result).with(reply);
    }

    /** Returns an outcome of a procedure that has a text, and no result. */
    public static TransactionOutcome of(Kind kind, String text, List<Object> values) {
        return new Header(kind, Transact.NO_STEP, text, NO_BYTES).with(values);
    }

    public Kind kind() {
        return header.kind;
    }
}
