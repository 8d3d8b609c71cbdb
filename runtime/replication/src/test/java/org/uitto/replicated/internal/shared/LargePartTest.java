package org.uitto.replicated.internal.shared;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.esotericsoftware.kryo.io.Output;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.kryo.ClassShapes;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.codec.StateCodec;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.protocol.TaggedFields;

/** Reads and carries a part of more than 2 GiB, whose bytes are generated. */
@Tag("thorough")
class LargePartTest {
    private static final int CHUNK_BYTES = 1_100 << 20;
    private static final byte[] EVENT = {1, 2, 3};

    private final ActorTestKit kit = ActorTestKit.create();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    /** Has each piece after the one before it, and a chunk of arbitrary bytes between them. */
    private record Generated(List<byte[]> pieces) implements SnapshotBytes {
        @Override
        public long lengthBytes() {
            return pieces.stream().mapToLong(piece -> piece.length).sum() + (pieces.size() - 1L) * CHUNK_BYTES;
        }

        @Override
        public InputStream from(long start) {
            return new InputStream() {
                private long position = start;

                @Override
                public int read() {
                    throw new UnsupportedOperationException("Too slow");
                }

                @Override
                public int read(byte[] target, int offset, int length) {
                    long at = position;
                    for (byte[] piece : pieces) {
                        if (at < piece.length + (long) CHUNK_BYTES && position < lengthBytes()) {
                            boolean isInPiece = at < piece.length;
                            int count = (int) Math.min(length, piece.length - at + (isInPiece ? 0 : CHUNK_BYTES));
                            if (isInPiece) {
                                System.arraycopy(piece, (int) at, target, offset, count);
                            }
                            position += count;
                            return count;
                        }
                        at -= piece.length + (long) CHUNK_BYTES;
                    }
                    return -1;
                }
            };
        }
    }

    private static byte[] bytes(Consumer<Output> content) {
        Output output = new Output(64, -1);
        content.accept(output);
        return output.toBytes();
    }

    private static void writeWithLength(Output output, byte[] bytes) {
        output.writeVarInt(bytes.length, true);
        output.writeBytes(bytes);
    }

    private static SnapshotBytes snapshot() {
        TaggedFields row = new TaggedFields()
                .addText(1, "large")
                .addNumber(2, 1)
                .addFlag(8, false)
                .addText(3, "manifest");
        return new Generated(List.of(
                bytes(output -> {
                    output.writeVarInt(1, true);
                    writeWithLength(output, bytes(row::write));
                    output.writeVarInt(CHUNK_BYTES, true);
                }),
                bytes(output -> output.writeVarInt(CHUNK_BYTES, true)),
                bytes(output -> {
                    output.writeVarInt(0, true);
                    writeWithLength(output, ClassShapes.NONE.toBytes());
                    output.writeVarInt(1, true);
                    writeWithLength(output, ClassShapes.NONE.toBytes());
                    output.writeVarInt(1, true);
                    output.writeVarLong(77, true);
                    output.writeVarInt(0, true);
                    writeWithLength(output, EVENT);
                })));
    }

    @Test
    void aPartAboveTwoGibibytesIsReadAndCarriedAsAStream() throws Exception {
        ValueCodec codec = new ValueCodec(kit.system());
        SnapshotBytes snapshot = snapshot();

        SharedState state = SharedStateCodec.read(snapshot, 0, codec);

        StoredPart part = Objects.requireNonNull(
                ((SuspendedPart) state.contentOf(state.catalog.rows().getFirst())).stored);
        assertEquals(2L * CHUNK_BYTES, part.state.lengthBytes());
        assertEquals(2L * CHUNK_BYTES, part.stateBytes(() -> {}).transferTo(OutputStream.nullOutputStream()));
        UnreadEvent event = part.eventReader(10, 1_000).get().getFirst();
        assertEquals(77, event.index());
        assertArrayEquals(EVENT, event.bytes());
        AtomicLong written = new AtomicLong();
        Map<Catalog.Row, StoredPart.Section> sections = new HashMap<>();
        SharedStateCodec.write(state, new StateCodec(codec), chunk -> written.addAndGet(chunk.length()), sections);
        assertEquals(snapshot.lengthBytes(), written.get());
        assertEquals(List.of(new StoredPart.Section(part.state, part.events)), List.copyOf(sections.values()));
    }
}
