package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.util.function.LongPredicate;
import java.util.zip.CRC32C;
import org.apache.pekko.util.ByteString;
import org.uitto.history.EventPage;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.session.CommandEntry;

/**
 * Encodes a page of kept events without those that a chain of backups already has in log entries. The outline still says which commands the page has,
 * and with which class schemas, so a restore needs none of the application's classes.
 *
 * <p>An outline is stored like an {@link EventPage}. In place of the events it has their CRC-32C (4 bytes), and then their sections, in which a
 * command is: twice the distance from the previous index, plus 1 if its events are omitted; their length; and, unless they are omitted, its
 * time and the events. These numbers are varints.
 */
public final class PageOutline {
    /** Reads the log entries of a chain. */
    public interface Log {
        /** Returns the body of the entry at {@code index}. */
        Input entry(long index) throws IOException;
    }

    private PageOutline() {}

    /** Returns the outline of {@code page}, without the events at the indexes that {@code hasEntry} accepts. */
    public static EventPage of(EventPage page, LongPredicate hasEntry) {
        Input input = new Input(page.events().toArrayUnsafe());
        Output output = new Output(1024, -1);
        output.writeInt(checksum(page));
        long previous = 0;
        while (!input.end()) {
            for (int left = copySectionHeader(input, output); left > 0; left--) {
                long index = input.readVarLong(true);
                long timeMillis = input.readVarLong(true);
                int lengthBytes = input.readVarInt(true);
                boolean isOmitted =
                        hasEntry.test(index) && !PartPages.areChanged(input, input.position() + lengthBytes);
                output.writeVarLong(2 * (index - previous) + (isOmitted ? 1 : 0), true);
                output.writeVarInt(lengthBytes, true);
                if (isOmitted) {
                    input.skip(lengthBytes);
                } else {
                    output.writeVarLong(timeMillis, true);
                    copy(input, lengthBytes, output);
                }
                previous = index;
            }
        }
        return withEvents(page, output);
    }

    /**
     * Returns the page that {@code outline} was made from.
     *
     * @throws IllegalArgumentException if the entries have other events
     */
    public static EventPage fill(EventPage outline, Log log) throws IOException {
        Input input = new Input(outline.events().toArrayUnsafe());
        Output output = new Output(1024, -1);
        int expectedChecksum = input.readInt();
        long index = 0;
        while (!input.end()) {
            for (int left = copySectionHeader(input, output); left > 0; left--) {
                long step = input.readVarLong(true);
                int lengthBytes = input.readVarInt(true);
                index += step >> 1;
                boolean isOmitted = (step & 1) == 1;
                Input events = isOmitted ? log.entry(index) : input;
                output.writeVarLong(index, true);
                output.writeVarLong(isOmitted ? readHeader(events).timeMillis() : events.readVarLong(true), true);
                output.writeVarInt(lengthBytes, true);
                copy(events, lengthBytes, output);
            }
        }
        EventPage page = withEvents(outline, output);
        if (checksum(page) != expectedChecksum) {
            throw new IllegalArgumentException(
                    "the events from index " + outline.firstIndex() + " differ from the entries of the base backups.");
        }
        return page;
    }

    private static CommandEntry readHeader(Input entry) {
        try {
            return CommandEntry.read(entry);
        } catch (CodecException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /** Copies the schemas and the number of commands, and returns that number. */
    private static int copySectionHeader(Input input, Output output) {
        int schemaBytes = input.readVarInt(true);
        output.writeVarInt(schemaBytes, true);
        copy(input, schemaBytes, output);
        int count = input.readVarInt(true);
        output.writeVarInt(count, true);
        return count;
    }

    private static void copy(Input input, int lengthBytes, Output output) {
        if (lengthBytes < 0 || lengthBytes > input.limit() - input.position()) {
            throw new IllegalArgumentException("a page of events has the invalid length " + lengthBytes + ".");
        }
        output.writeBytes(input.getBuffer(), input.position(), lengthBytes);
        input.skip(lengthBytes);
    }

    private static EventPage withEvents(EventPage page, Output events) {
        return new EventPage(
                page.firstIndex(), page.lastIndex(), page.timeMillis(), ByteString.fromArrayUnsafe(events.toBytes()));
    }

    private static int checksum(EventPage page) {
        CRC32C sum = new CRC32C();
        sum.update(page.events().toArrayUnsafe());
        return (int) sum.getValue();
    }
}
