package org.uitto.samples.redis.types;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.RedisError;
import org.uitto.samples.redis.protocol.Reply;

/** A stream entry id: a time in milliseconds and a sequence number, both unsigned 64-bit. */
public record StreamId(long millis, long sequence) implements Comparable<StreamId> {
    public static final StreamId MIN = new StreamId(0, 0);
    public static final StreamId MAX = new StreamId(-1, -1);

    private static final int MAX_LENGTH = 127;

    /**
     * Parses an id whose sequence number is optional, or {@code -} or {@code +} for the minimum or maximum id.
     *
     * @param missing the default sequence number
     * @throws RedisError if the id is invalid
     */
    public static StreamId of(Bytes text, long missing) {
        if (text.is("-")) {
            return MIN;
        }
        return text.is("+") ? MAX : exactly(text, missing);
    }

    /** Parses an id, without accepting {@code -} and {@code +}. */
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

    public static StreamId exactly(Bytes text) {
        return exactly(text, 0);
    }

    /** Parses the start of a range; a leading parenthesis makes it exclusive. */
    public static StreamId start(Bytes text) {
        if (!isExclusive(text)) {
            return of(text, 0);
        }
        StreamId id = exactly(text.slice(1, text.length()));
        if (id.equals(MAX)) {
            throw new RedisError("ERR invalid start ID for the interval");
        }
        return id.next();
    }

    /** Parses the end of a range and returns it as an inclusive bound; a leading parenthesis makes it exclusive. */
    public static StreamId end(Bytes text) {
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
        } catch (NumberFormatException _) {
            throw invalid();
        }
    }

    static RedisError invalid() {
        return new RedisError("ERR Invalid stream ID specified as stream command argument");
    }

    /** Returns the next id; {@link #MAX} wraps to {@link #MIN}. */
    public StreamId next() {
        return sequence == -1 ? new StreamId(millis + 1, 0) : new StreamId(millis, sequence + 1);
    }

    public boolean isBefore(StreamId other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(StreamId other) {
        int byTime = Long.compareUnsigned(millis, other.millis);
        return byTime == 0 ? Long.compareUnsigned(sequence, other.sequence) : byTime;
    }

    public Reply reply() {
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
