package org.uitto.replicated.internal.events;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.zip.CRC32C;
import org.uitto.history.EventPage;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.session.CommandEntry;

/** The index of a command with a CRC-32C of its data, by which a backup recognizes the command in a replica. */
public record CommandDigest(long index, int checksum) {
    private static final String ROWS_MANIFEST = Integer.toString(RowsChanged.KRYO_ID);

    /** Returns the last command in {@code batches}, with a checksum of its whole entry. */
    public static Optional<CommandDigest> ofLastEntry(List<EntryBatch> batches) {
        return last(batches, 1, (index, entry) -> Optional.of(of(index, 0, entry, entry.limit()))).stream()
                .findFirst();
    }

    /** Returns the last {@code count} commands with events, in order, with a checksum of their time and their first event. */
    public static List<CommandDigest> ofLastEvents(List<EntryBatch> batches, int count) {
        return last(batches, count, (index, entry) -> {
            try {
                return ofFirstEvent(index, CommandEntry.read(entry).timeMillis(), entry);
            } catch (CodecException | KryoException | IndexOutOfBoundsException _) {
                return Optional.empty(); // The format of another version. A missing digest only makes a backup larger.
            }
        });
    }

    /** Returns the commands of a page, each as {@link #ofLastEvents} returns it for its entry. */
    public static List<CommandDigest> ofEvents(EventPage page) {
        List<CommandDigest> digests = new ArrayList<>();
        for (Input input = new Input(page.events().toArrayUnsafe()); !input.end(); ) {
            input.skip(input.readVarInt(true)); // The schemas.
            for (int left = input.readVarInt(true); left > 0; left--) {
                long index = input.readVarLong(true);
                long timeMillis = input.readVarLong(true);
                ofFirstEvent(index, timeMillis, new Input(input.readBytes(input.readVarInt(true))))
                        .ifPresent(digests::add);
            }
        }
        return digests;
    }

    private static List<CommandDigest> last(
            List<EntryBatch> batches, int count, BiFunction<Long, Input, Optional<CommandDigest>> digest) {
        Deque<CommandDigest> found = new ArrayDeque<>();
        for (int at = batches.size() - 1; at >= 0 && found.size() < count; at--) {
            List<Optional<ByteBuffer>> commands = new ArrayList<>();
            batches.get(at)
                    .payloads()
                    .forEach((kind, array, offset, length) -> commands.add(
                            kind == EntryKind.EVENTS
                                    ? Optional.of(ByteBuffer.wrap(array, offset, length))
                                    : Optional.empty()));
            for (int i = commands.size() - 1; i >= 0 && found.size() < count; i--) {
                long index = batches.get(at).firstIndex() + i;
                commands.get(i)
                        .flatMap(body -> digest.apply(
                                index, new Input(body.array(), body.arrayOffset() + body.position(), body.remaining())))
                        .ifPresent(found::addFirst);
            }
        }
        return List.copyOf(found);
    }

    /** Row changes follow the events of an entry, and are not in pages. An empty frame is not in entries. */
    private static Optional<CommandDigest> ofFirstEvent(long index, long timeMillis, Input events) {
        if (events.end()) {
            return Optional.empty();
        }
        boolean isFrame = events.readInt() == PartFrame.SERIALIZER_ID;
        if (ROWS_MANIFEST.equals(events.readString())) {
            return Optional.empty();
        }
        int lengthBytes = events.readInt();
        return isFrame && lengthBytes == 0
                ? Optional.empty()
                : Optional.of(of(index, timeMillis, events, events.position() + lengthBytes));
    }

    private static CommandDigest of(long index, long timeMillis, Input data, int end) {
        CRC32C sum = new CRC32C();
        sum.update(ByteBuffer.allocate(Long.BYTES).putLong(timeMillis).array());
        sum.update(data.getBuffer(), data.position(), end - data.position());
        return new CommandDigest(index, (int) sum.getValue());
    }
}
