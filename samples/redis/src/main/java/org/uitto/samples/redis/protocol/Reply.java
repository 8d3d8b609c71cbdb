package org.uitto.samples.redis.protocol;

import java.util.List;

/** A command's reply, in the RESP3 data model. {@link ReplyWriter} also encodes it for RESP2 clients. */
@SuppressWarnings("JavaLangClash")
public // These are the protocol's names.
sealed interface Reply {
    Reply OK = new Simple("OK");
    Reply NULL = new Null(false);

    /** A null array, which RESP2 distinguishes from a null bulk string. */
    Reply NULL_ARRAY = new Null(true);

    Reply EMPTY_ARRAY = new Array(List.of());
    Reply ZERO = new Number(0);
    Reply ONE = new Number(1);

    record Simple(String text) implements Reply {}

    /**
     * An error reply.
     *
     * @param text starts with an error code, such as {@code ERR}
     */
    record Error(String text) implements Reply {}

    record Number(long value) implements Reply {}

    record Bulk(Bytes value) implements Reply {}

    record Null(boolean isArray) implements Reply {}

    record Array(List<Reply> elements) implements Reply {}

    /**
     * A map.
     *
     * @param elements each key, followed by its value
     */
    record Map(List<Reply> elements) implements Reply {}

    record Set(List<Reply> elements) implements Reply {}

    /**
     * A list of pairs. RESP3 has an array of pairs and RESP2 a flat array; if {@code isMap}, RESP3 has a map and RESP2
     * an array of pairs.
     */
    record Pairs(List<Reply> elements, boolean isMap) implements Reply {}

    record Real(double value) implements Reply {}

    /** Human-readable text. */
    record Verbatim(String text) implements Reply {}

    /** An out-of-band message, such as a pub/sub message. */
    record Push(List<Reply> elements) implements Reply {}

    /** A reply that is already encoded for its client's protocol version. */
    record Encoded(Bytes bytes) implements Reply {}

    /**
     * The command blocks until one of {@code keys} changes; blocked clients are served in arrival order. Never sent to
     * a client.
     *
     * @param database the database of the keys
     * @param untilMillis the deadline in replicated time; {@code Keyspace.NEVER} for none
     * @param otherwise the reply where commands do not block, as in a transaction; a timeout gives {@link #NULL_ARRAY}
     * @param again the command to retry when a key changes, with arguments such as {@code $} resolved
     */
    record Waiting(int database, List<Bytes> keys, long untilMillis, Reply otherwise, List<Bytes> again)
            implements Reply {}

    static Reply of(long value) {
        return value == 0 ? ZERO : value == 1 ? ONE : new Number(value);
    }

    static Reply of(Bytes value) {
        return new Bulk(value);
    }

    static Reply of(String value) {
        return new Bulk(Bytes.of(value));
    }

    static Reply of(double value) {
        return new Real(value);
    }

    static Reply array(Reply... elements) {
        return new Array(List.of(elements));
    }

    static Reply array(List<Reply> elements) {
        return new Array(elements);
    }

    static Reply bulks(List<Bytes> values) {
        return new Array(values.stream().map(Reply::of).toList());
    }
}
