package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.Omission;
import org.uitto.log.internal.EntryMetadata;
import org.uitto.log.internal.SnapshotSum;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.log.store.SnapshotDraft;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.codec.ValueCodec.WrittenBy;
import org.uitto.replicated.internal.session.Sessions;

/**
 * What is applied as the bytes of a snapshot: the {@link Sessions}; the state as any value is written by {@link ValueCodec}, with serializer,
 * manifest and length (4 bytes) before it; {@link EntryMetadata}. A state from 2 GiB on has the length -1, and its real one (8 bytes) behind the
 * remarks. Not thread-safe.
 */
public final class SnapshotLayout {
    private static final int LENGTH_AT_THE_END = -1;
    private static final int FRONT_BUFFER_BYTES = 4 << 10;

    private final ValueCodec codec;

    SnapshotLayout(ValueCodec codec) {
        this.codec = codec;
    }

    /** What a snapshot is made of. It does not change, so that it can be written aside. */
    @SuppressWarnings("ArrayRecordComponent")
    public // Never compared.
    record Content(byte[] sessions, Object state) {}

    /**
     * Writes all of {@code draft}, which takes as long as the disk does.
     *
     * @param isOfAnySize whether the state may be larger than a message
     * @param remarks what is to be noted, given the shapes of the state's classes
     */
    void write(Content content, boolean isOfAnySize, Function<ClassShapes, EntryMetadata> remarks, SnapshotDraft draft)
            throws CodecException {
        int frontBytes = front(content, 0).length;
        draft.leaveRoom(frontBytes);
        ClassShapes shapes = codec.writeInPieces(content.state(), isOfAnySize, draft::add);
        long stateBytes = draft.lengthBytes() - frontBytes;
        draft.add(ByteString.fromArrayUnsafe(remarks.apply(shapes).toBytes()));
        if (stateBytes > Integer.MAX_VALUE) {
            draft.add(ByteString.fromArrayUnsafe(
                    ByteBuffer.allocate(Long.BYTES).putLong(stateBytes).array()));
        }
        draft.finish(front(content, stateBytes));
    }

    /** Of all that stands before the remarks, in hexadecimal: the same on all replicas. None of it is kept. */
    String checksum(Content content) throws CodecException {
        SnapshotSum sum = new SnapshotSum();
        codec.writeInPieces(content.state(), true, piece -> sum.add(piece.getByteBuffers()));
        return String.format(Locale.ROOT, "%08x", sum.checksumBehind(front(content, sum.lengthBytes())));
    }

    private byte[] front(Content content, long stateBytes) throws CodecException {
        WrittenBy writer = codec.writerOf(content.state());
        Output front = new Output(content.sessions().length + 64, -1);
        front.writeBytes(content.sessions());
        front.writeInt(writer.serializerId());
        front.writeString(writer.manifest());
        front.writeInt(stateBytes > Integer.MAX_VALUE ? LENGTH_AT_THE_END : (int) stateBytes);
        return front.toBytes();
    }

    /**
     * Reads all but the state.
     *
     * @throws UncheckedIOException if the disk fails
     */
    Opened open(SnapshotBytes bytes) throws CodecException {
        Input front = new Input(bytes.from(0), FRONT_BUFFER_BYTES);
        Sessions sessions = Sessions.read(front);
        int serializerId = front.readInt();
        String manifest = front.readString();
        WrittenBy writer = new WrittenBy(serializerId, manifest == null ? "" : manifest);
        long stateBytes = front.readInt();
        long begin = front.total();
        long end = bytes.lengthBytes();
        if (stateBytes == LENGTH_AT_THE_END && end - begin > Integer.MAX_VALUE) {
            end -= Long.BYTES;
            stateBytes = ByteBuffer.wrap(read(bytes, end, Long.BYTES)).getLong();
        }
        long remarksBytes = end - begin - stateBytes;
        if (stateBytes < 0 || remarksBytes < 0 || remarksBytes > Integer.MAX_VALUE) {
            throw new CodecException("A state claims " + stateBytes + " bytes, of " + (end - begin));
        }
        byte[] remarks = read(bytes, begin + stateBytes, (int) remarksBytes);
        try {
            return new Opened(
                    sessions, EntryMetadata.ofBytes(remarks, 0, remarks.length), writer, bytes.from(begin), stateBytes);
        } catch (IllegalArgumentException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }

    private static byte[] read(SnapshotBytes bytes, long offset, int count) {
        try {
            return bytes.from(offset).readNBytes(count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A snapshot of which only the state is yet to be read. */
    record Opened(Sessions sessions, EntryMetadata remarks, WrittenBy writer, InputStream state, long stateBytes) {}

    /**
     * Reads the state, once.
     *
     * @param omissions is told what there is no place for here
     * @throws UncheckedIOException if the disk fails
     */
    Object stateOf(Opened opened, Consumer<Omission> omissions) throws CodecException {
        byte[] shapes = opened.remarks().get(EntryMetadata.CLASS_SCHEMAS).orElse(new byte[0]);
        ClassShapes writtenAs = codec.shapes(shapes, 0, shapes.length);
        return codec.readInPieces(opened.writer(), opened.state(), opened.stateBytes(), writtenAs, omissions);
    }
}
