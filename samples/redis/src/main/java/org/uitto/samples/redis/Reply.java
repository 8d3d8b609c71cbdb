package org.uitto.samples.redis;

import java.util.List;

/** What a command answers, as RESP3 has it. {@link ReplyWriter} has the form for clients that speak RESP2. */
@SuppressWarnings("JavaLangClash") // They are called so in the protocol.
sealed interface Reply {
    Reply OK = new Simple("OK");
    Reply NULL = new Null(false);

    /** Nothing where there would have been an array: RESP2 tells the two apart. */
    Reply NULL_ARRAY = new Null(true);

    Reply EMPTY_ARRAY = new Array(List.of());
    Reply ZERO = new Number(0);
    Reply ONE = new Number(1);

    record Simple(String text) implements Reply {}

    /**
     * A refusal.
     *
     * @param text begins with a code, such as {@code ERR}
     */
    record Error(String text) implements Reply {}

    record Number(long value) implements Reply {}

    record Bulk(Bytes value) implements Reply {}

    record Null(boolean isArray) implements Reply {}

    record Array(List<Reply> elements) implements Reply {}

    /**
     * Keys with their values.
     *
     * @param elements each key, followed by its value
     */
    record Map(List<Reply> elements) implements Reply {}

    record Set(List<Reply> elements) implements Reply {}

    /**
     * Each two elements belong together. RESP3 has an array of pairs and RESP2 all in a row; or, if it {@code isMap}, RESP3 has a map and
     * RESP2 an array of pairs.
     */
    record Pairs(List<Reply> elements, boolean isMap) implements Reply {}

    record Real(double value) implements Reply {}

    /** Text for people. */
    record Verbatim(String text) implements Reply {}

    /** What nobody has asked for: a message of a channel, for one. */
    record Push(List<Reply> elements) implements Reply {}

    /** What has been written already, for the protocol that its client speaks. */
    record Encoded(Bytes bytes) implements Reply {}

    /**
     * There is nothing yet: whoever asked waits for one of {@code keys} to change, and is served in the order in which they came. Never
     * sent to anybody.
     *
     * @param untilMillis the replicated time at which it is over; {@link Keyspace#NEVER} for no end
     * @param otherwise the answer then, and at once in a transaction
     * @param again what to run when one of the keys has changed: the command itself, with such as {@code $} replaced by what it meant
     */
    record Waiting(List<Bytes> keys, long untilMillis, Reply otherwise, List<Bytes> again) implements Reply {}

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
