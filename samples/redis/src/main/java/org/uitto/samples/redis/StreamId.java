package org.uitto.samples.redis;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;

/** Where an entry is in a stream: a time in milliseconds and a number for those of one millisecond, both of 64 bits without a sign. */
record StreamId(long millis, long sequence) implements Comparable<StreamId> {
    static final StreamId MIN = new StreamId(0, 0);
    static final StreamId MAX = new StreamId(-1, -1);

    private static final int MAX_LENGTH = 127;

    /**
     * Reads an id whose second part may be missing, or {@code -} and {@code +} for the first and the last there can be.
     *
     * @param missing what the second part is then
     * @throws RedisError if it is none
     */
    static StreamId of(Bytes text, long missing) {
        if (text.is("-")) {
            return MIN;
        }
        return text.is("+") ? MAX : exactly(text, missing);
    }

    /** The same without {@code -} and {@code +}. */
    static StreamId exactly(Bytes text, long missing) {
        String word = text.toString();
        int dash = word.indexOf('-');
        if (word.length() > MAX_LENGTH) {
            throw invalid();
        }
        return dash < 0
                ? new StreamId(number(word), missing)
                : new StreamId(number(word.substring(0, dash)), number(word.substring(dash + 1)));
    }

    static StreamId exactly(Bytes text) {
        return exactly(text, 0);
    }

    /** Where a range begins: behind the id if there is a bracket before it. */
    static StreamId start(Bytes text) {
        if (!isExclusive(text)) {
            return of(text, 0);
        }
        StreamId id = exactly(text.slice(1, text.length()));
        if (id.equals(MAX)) {
            throw new RedisError("ERR invalid start ID for the interval");
        }
        return id.next();
    }

    /** Where a range ends, inclusive: before the id if there is a bracket before it. */
    static StreamId end(Bytes text) {
        if (!isExclusive(text)) {
            return of(text, -1);
        }
        StreamId id = exactly(text.slice(1, text.length()), -1);
        if (id.equals(MIN)) {
            throw new RedisError("ERR invalid end ID for the interval");
        }
        return id.sequence == 0 ? new StreamId(id.millis - 1, -1) : new StreamId(id.millis, id.sequence - 1);
    }

    private static boolean isExclusive(Bytes text) {
        return text.length() > 1 && text.at(0) == '(';
    }

    private static long number(String digits) {
        try {
            return Long.parseUnsignedLong(digits);
        } catch (NumberFormatException e) {
            throw invalid();
        }
    }

    static RedisError invalid() {
        return new RedisError("ERR Invalid stream ID specified as stream command argument");
    }

    /** The one that follows; {@link #MIN} behind {@link #MAX}. */
    StreamId next() {
        return sequence == -1 ? new StreamId(millis + 1, 0) : new StreamId(millis, sequence + 1);
    }

    boolean isBefore(StreamId other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(StreamId other) {
        int byTime = Long.compareUnsigned(millis, other.millis);
        return byTime == 0 ? Long.compareUnsigned(sequence, other.sequence) : byTime;
    }

    Reply reply() {
        return Reply.of(toString());
    }

    void write(Output output) {
        output.writeVarLong(millis, true);
        output.writeVarLong(sequence, true);
    }

    static StreamId read(Input input) {
        return new StreamId(input.readVarLong(true), input.readVarLong(true));
    }

    @Override
    public String toString() {
        return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
    }
}
