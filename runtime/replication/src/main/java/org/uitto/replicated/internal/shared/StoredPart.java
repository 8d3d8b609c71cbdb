package org.uitto.replicated.internal.shared;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.part.UnreadEvent;

/**
 * The data of one part in the replica's latest snapshot: a serialized state, and later events. It is read as a stream,
 * so it may have any size. Thread-safe; reading may block on the disk.
 */
final class StoredPart {
    private static final int BUFFER_BYTES = 64 << 10;

    /** A range of the bytes that {@link SharedStateCodec} has written. */
    record Range(long offset, long lengthBytes) {}

    /**
     * The serialized state.
     *
     * @param manifest that of its Kryo class; null if the events apply to the empty state
     * @param lengthBytes the size without the lengths of the chunks
     * @param chunks all but the empty one at the end
     */
    record State(@Nullable String manifest, ClassShapes schemas, long lengthBytes, Range chunks) {}

    /**
     * The serialized events.
     *
     * @param schemas those that the events refer to by number, and those of the records in the part's files
     * @param firstIndex the log index of the first; 0 without any
     */
    record Events(List<ClassShapes> schemas, int count, long firstIndex, Range range) {}

    /** The description of a part in the encoded state of a shared log. */
    record Section(State state, Events events) {}

    /** The offsets of the chunks and the events in a snapshot. */
    private record Location(SnapshotBytes snapshot, long stateOffset, long eventsOffset) {}

    final State state;
    final Events events;
    private volatile Location location;

    /** @param offset that of the log's state in {@code snapshot} */
    StoredPart(Section section, SnapshotBytes snapshot, long offset) {
        this.state = section.state();
        this.events = section.events();
        this.location = new Location(
                snapshot,
                offset + state.chunks().offset(),
                offset + events.range().offset());
    }

    /**
     * Reads from a later snapshot, because this one is going to be overwritten. Open streams continue there.
     *
     * @param copy has the same state, and starts with the same events
     */
    void moveTo(StoredPart copy) {
        location = copy.location;
    }

    /** Returns the chunks of the state as they are stored, each after its length. */
    InputStream chunks() {
        return new RangeStream(Location::stateOffset, state.chunks().lengthBytes());
    }

    /** Returns the events as they are stored. */
    InputStream eventBytes() {
        return new RangeStream(Location::eventsOffset, events.range().lengthBytes());
    }

    /** Returns the bytes of the state. Runs {@code beforeRead} before each read. */
    InputStream stateBytes(Runnable beforeRead) {
        Input input = new Input(chunks(), BUFFER_BYTES);
        return new BlockStream() {
            private int leftInChunk;

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                beforeRead.run();
                try {
                    if (leftInChunk == 0) {
                        if (input.end()) {
                            return -1;
                        }
                        leftInChunk = input.readVarInt(true);
                    }
                    int count = Math.min(length, leftInChunk);
                    input.readBytes(target, offset, count);
                    leftInChunk -= count;
                    return count;
                } catch (KryoException e) {
                    throw new IOException(e.getMessage(), e);
                }
            }
        };
    }

    /** Returns a source of the events, which reads some in each call, and none at the end. For one thread at a time. */
    Supplier<List<UnreadEvent>> eventReader(int maxCount, int maxBytes) {
        Input input = new Input(eventBytes(), BUFFER_BYTES);
        return () -> {
            List<UnreadEvent> read = new ArrayList<>();
            try {
                for (long end = input.total() + maxBytes;
                        read.size() < maxCount && input.total() < end && !input.end(); ) {
                    read.add(SharedStateCodec.readEvent(input, events.schemas()));
                }
            } catch (KryoException e) {
                throw new UncheckedIOException(new IOException(e.getMessage(), e));
            }
            return read;
        };
    }

    private abstract static class BlockStream extends InputStream {
        @Override
        public abstract int read(byte[] target, int offset, int length) throws IOException;

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
        }
    }

    private final class RangeStream extends BlockStream {
        private final ToLongFunction<Location> offsetIn;
        private final long lengthBytes;
        private long position;
        private @Nullable Location opened;
        private InputStream source = InputStream.nullInputStream();

        RangeStream(ToLongFunction<Location> offsetIn, long lengthBytes) {
            this.offsetIn = offsetIn;
            this.lengthBytes = lengthBytes;
        }

        @Override
        @SuppressWarnings("ReferenceEquality") // Comparing snapshots would read them.
        public int read(byte[] target, int offset, int length) throws IOException {
            if (length == 0 || position == lengthBytes) {
                return length == 0 ? 0 : -1;
            }
            Location latest = location;
            if (latest != opened) {
                opened = latest;
                source = latest.snapshot().from(offsetIn.applyAsLong(latest) + position);
            }
            int count = source.read(target, offset, (int) Math.min(length, lengthBytes - position));
            if (count < 0) {
                throw new EOFException("The snapshot ends " + (lengthBytes - position) + " bytes too early");
            }
            position += count;
            return count;
        }
    }
}
