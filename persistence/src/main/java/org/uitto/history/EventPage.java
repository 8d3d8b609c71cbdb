package org.uitto.history;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.util.ByteString;

/**
 * All events of a range of log entries. If a returned page starts later than requested, there are no older events.
 *
 * <p>Layout: version (1 byte); first index, number of entries, time and length of the events (varints); events.
 *
 * @param firstIndex the first entry of the range
 * @param lastIndex the last entry of the range, inclusive; {@code firstIndex - 1} if the range is empty
 * @param timeMillis the time of the last event, in milliseconds since the epoch; without events, 0 or the time of the
 *     previous event
 * @param events the serialized events, which may be concatenated with those of the next page
 */
@InternalApi
public record EventPage(long firstIndex, long lastIndex, long timeMillis, ByteString events) {
    private static final byte VERSION = 1;
    private static final int MAX_HEADER_BYTES = 1 + 3 * 9 + 5;

    /** Throws an {@link IllegalArgumentException} if the range is invalid. */
    public EventPage {
        if (firstIndex < 1 || lastIndex < firstIndex - 1) {
            throw new IllegalArgumentException(
                    "Invalid range for a page of events: from log index " + firstIndex + " to " + lastIndex);
        }
    }

    /** Returns an empty page after which the log continues at {@code index}. */
    public static EventPage empty(long index) {
        return new EventPage(index, index - 1, 0, ByteString.emptyByteString());
    }

    /** Concatenates contiguous pages. */
    static EventPage joined(List<EventPage> pages) {
        EventPage last = pages.getLast();
        ByteString events = ByteString.emptyByteString();
        for (EventPage page : pages) {
            events = events.concat(page.events);
        }
        return new EventPage(pages.getFirst().firstIndex, last.lastIndex, last.timeMillis, events);
    }

    /**
     * Returns a copy that starts at {@code index}. There must be no events between that and the current first index.
     */
    public EventPage from(long index) {
        return new EventPage(index, lastIndex, timeMillis, events);
    }

    /**
     * Returns this page without the events after {@code index}, which is not before its first index. The events are in sections: the length of the
     * class schemas, the schemas, the number of commands, then each command's index, time, length and events (all numbers are varints).
     */
    public EventPage upTo(long index) {
        return lastIndex <= index ? this : between(firstIndex, index);
    }

    /** Returns this page without the events before {@code index}, which is not after its last index. */
    public EventPage withoutBefore(long index) {
        return firstIndex >= index ? this : between(index, lastIndex).notBefore(timeMillis);
    }

    private EventPage between(long first, long last) {
        Input input = new Input(events.toArrayUnsafe());
        Output output = new Output(events.length() + 1, -1);
        long lastMillis = 0;
        while (!input.end()) {
            int schemasStart = input.position();
            input.skip(input.readVarInt(true));
            int schemasEnd = input.position();
            int total = input.readVarInt(true);
            int start = input.position();
            int end = start;
            int count = 0;
            for (int seen = 1; seen <= total; seen++) {
                long commandIndex = input.readVarLong(true);
                long commandMillis = input.readVarLong(true);
                input.skip(input.readVarInt(true));
                if (commandIndex < first) {
                    start = input.position();
                } else if (commandIndex <= last) {
                    count++;
                    end = input.position();
                    lastMillis = commandMillis;
                }
            }
            if (count > 0) {
                output.writeBytes(input.getBuffer(), schemasStart, schemasEnd - schemasStart);
                output.writeVarInt(count, true);
                output.writeBytes(input.getBuffer(), start, end - start);
            }
        }
        return new EventPage(first, last, lastMillis, ByteString.fromArrayUnsafe(output.toBytes()));
    }

    /** Returns a copy whose time is at least {@code millis}. */
    EventPage notBefore(long millis) {
        return millis <= timeMillis ? this : new EventPage(firstIndex, lastIndex, millis, events);
    }

    /** Writes this page to {@code output}. */
    public void write(Output output) {
        output.writeByte(VERSION);
        output.writeVarLong(firstIndex, true);
        output.writeVarLong(lastIndex - firstIndex + 1, true);
        output.writeVarLong(timeMillis, true);
        output.writeVarInt(events.length(), true);
        output.writeBytes(events.toArrayUnsafe());
    }

    /** Reads a page that {@link #write} has written. */
    public static EventPage read(Input input) {
        byte version = input.readByte();
        if (version != VERSION) {
            throw new KryoException(
                    "A page of events has format " + version + ", but this version of Uitto reads format " + VERSION
                            + ". A newer version wrote it: update this node.");
        }
        long firstIndex = input.readVarLong(true);
        long lastIndex = firstIndex + input.readVarLong(true) - 1;
        long timeMillis = input.readVarLong(true);
        int lengthBytes = input.readVarInt(true);
        if (lengthBytes < 0 || lengthBytes > input.limit() - input.position()) {
            throw new KryoException("A page of events declares " + lengthBytes + " bytes, but only has "
                    + (input.limit() - input.position()));
        }
        ByteString events = ByteString.fromArrayUnsafe(input.readBytes(lengthBytes));
        try {
            return new EventPage(firstIndex, lastIndex, timeMillis, events);
        } catch (IllegalArgumentException e) {
            throw new KryoException("A page of events is corrupt: " + e.getMessage(), e);
        }
    }

    /** Returns the page as {@link #write} writes it. */
    public byte[] toBytes() {
        Output output = new Output(events.length() + MAX_HEADER_BYTES);
        write(output);
        return output.toBytes();
    }

    /** Reads the result of {@link #toBytes}. */
    public static EventPage ofBytes(byte[] bytes) {
        return read(new Input(bytes));
    }
}
