package org.uitto.history;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.List;
import org.apache.pekko.util.ByteString;

/**
 * All events of a stretch of a log. Where a page was asked for, one that begins later says that there is nothing older.
 *
 * <p>Layout: version (1 byte), first index, last index less the first plus 1, time, length of the events (varints), events.
 *
 * @param firstIndex the first entry that it covers
 * @param lastIndex the last entry that it covers, inclusive; one less than {@code firstIndex} if it covers none
 * @param timeMillis when the last of the events happened, in milliseconds since 1970; if there are none, 0 or when the one before did
 * @param events may be joined with those of the next page
 */
public record EventPage(long firstIndex, long lastIndex, long timeMillis, ByteString events) {
    private static final byte VERSION = 1;
    private static final int MAX_HEAD_BYTES = 1 + 3 * 9 + 5;

    /** Refuses, with an {@link IllegalArgumentException}, what is no stretch of a log. */
    public EventPage {
        if (firstIndex < 1 || lastIndex < firstIndex - 1) {
            throw new IllegalArgumentException("No page goes from index " + firstIndex + " to " + lastIndex);
        }
    }

    /** One without anything, at which the log goes on with {@code index}. */
    public static EventPage empty(long index) {
        return new EventPage(index, index - 1, 0, ByteString.emptyByteString());
    }

    /** This and the pages that follow, without a gap, as one. */
    static EventPage joined(List<EventPage> pages) {
        EventPage last = pages.get(pages.size() - 1);
        ByteString events = ByteString.emptyByteString();
        for (EventPage page : pages) {
            events = events.concat(page.events);
        }
        return new EventPage(pages.get(0).firstIndex, last.lastIndex, last.timeMillis, events);
    }

    /** The same with {@code index} as the first that it covers: there are no events from there to where it began. */
    public EventPage from(long index) {
        return new EventPage(index, lastIndex, timeMillis, events);
    }

    /**
     * Returns this page without the events after {@code index}, which is not before its first index. The events are in sections: the length of the
     * class schemas, the schemas, the number of commands, then each command's index, time, length and events (all numbers are varints).
     */
    public EventPage upTo(long index) {
        if (lastIndex <= index) {
            return this;
        }
        Input input = new Input(events.toArrayUnsafe());
        Output output = new Output(events.length() + 1, -1);
        long lastMillis = 0;
        while (!input.end()) {
            int shapesStart = input.position();
            input.skip(input.readVarInt(true));
            int shapesEnd = input.position();
            int total = input.readVarInt(true);
            int start = input.position();
            int end = start;
            int count = 0;
            for (int seen = 1; seen <= total; seen++) {
                long commandIndex = input.readVarLong(true);
                long commandMillis = input.readVarLong(true);
                input.skip(input.readVarInt(true));
                if (commandIndex <= index) {
                    count = seen;
                    end = input.position();
                    lastMillis = commandMillis;
                }
            }
            if (count > 0) {
                output.writeBytes(input.getBuffer(), shapesStart, shapesEnd - shapesStart);
                output.writeVarInt(count, true);
                output.writeBytes(input.getBuffer(), start, end - start);
            }
        }
        return new EventPage(firstIndex, index, lastMillis, ByteString.fromArrayUnsafe(output.toBytes()));
    }

    /** The same, with a time that is {@code millis} at least. */
    EventPage notBefore(long millis) {
        return millis <= timeMillis ? this : new EventPage(firstIndex, lastIndex, millis, events);
    }

    /** Writes it. */
    public void write(Output output) {
        output.writeByte(VERSION);
        output.writeVarLong(firstIndex, true);
        output.writeVarLong(lastIndex - firstIndex + 1, true);
        output.writeVarLong(timeMillis, true);
        output.writeVarInt(events.length(), true);
        output.writeBytes(events.toArrayUnsafe());
    }

    /** Reads what {@link #write} has written. */
    public static EventPage read(Input input) {
        byte version = input.readByte();
        if (version != VERSION) {
            throw new KryoException("A page of events has layout " + version + "; this version of Uitto reads "
                    + VERSION + ". A newer one has written it: update this node.");
        }
        long firstIndex = input.readVarLong(true);
        long lastIndex = firstIndex + input.readVarLong(true) - 1;
        long timeMillis = input.readVarLong(true);
        int lengthBytes = input.readVarInt(true);
        if (lengthBytes < 0 || lengthBytes > input.limit() - input.position()) {
            throw new KryoException(
                    "A page of events claims " + lengthBytes + " bytes, of " + (input.limit() - input.position()));
        }
        ByteString events = ByteString.fromArrayUnsafe(input.readBytes(lengthBytes));
        try {
            return new EventPage(firstIndex, lastIndex, timeMillis, events);
        } catch (IllegalArgumentException e) {
            throw new KryoException("A page of events is damaged: " + e.getMessage(), e);
        }
    }

    /** Returns the page as {@link #write} writes it. */
    public byte[] toBytes() {
        Output output = new Output(events.length() + MAX_HEAD_BYTES);
        write(output);
        return output.toBytes();
    }

    /** Reads the result of {@link #toBytes}. */
    public static EventPage ofBytes(byte[] bytes) {
        return read(new Input(bytes));
    }
}
