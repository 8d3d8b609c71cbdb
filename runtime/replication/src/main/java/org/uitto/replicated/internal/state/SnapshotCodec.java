package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.CanonicalForm;
import org.uitto.kryo.internal.release.ClassVersions;
import org.uitto.kryo.internal.release.ReadMode;
import org.uitto.log.EntryMetadata;
import org.uitto.log.SnapshotChecksum;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.log.store.SnapshotDraft;
import org.uitto.log.store.internal.ManifestPrefix;
import org.uitto.replicated.internal.codec.PartFrame;
import org.uitto.replicated.internal.codec.StateCodec;
import org.uitto.replicated.internal.codec.StateCodec.WrittenBy;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.release.RemovedFields;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.replicated.internal.shared.SharedStateCodec;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/**
 * Encodes and decodes a snapshot. Layout: a {@link ManifestPrefix} if it owns files; the {@link Sessions}; the state as
 * {@link ValueCodec} writes any value, preceded by serializer id, manifest and length (4 bytes); the
 * {@link EntryMetadata}. A state of 2 GiB or more has the length -1, and its real length (8 bytes) follows the
 * metadata. Not thread-safe.
 */
public final class SnapshotCodec {
    private static final int LENGTH_AT_THE_END = -1;
    private static final int HEADER_BUFFER_BYTES = 4 << 10;

    private final ValueCodec codec;
    private final StateCodec states;

    SnapshotCodec(ValueCodec codec) {
        this.codec = codec;
        this.states = new StateCodec(codec);
    }

    /** The content of a snapshot. It never changes, so another thread can write it. */
    @SuppressWarnings("ArrayRecordComponent")
    // Never compared.
    record Content(byte[] sessions, Object state, Optional<SnapshotManifest> manifest, byte[] rewriteProgress) {
        Content(byte[] sessions, Object state) {
            this(sessions, state, Optional.empty(), new byte[0]);
        }

        /** Returns the content of a snapshot that owns files. They must be durable. */
        Content withManifest(SnapshotManifest files, byte[] progress) {
            return new Content(sessions, state, Optional.of(files), progress);
        }
    }

    /**
     * Writes the whole snapshot to {@code draft}, blocking at the speed of the disk.
     *
     * @param metadata creates the metadata from the schemas of the state's classes
     */
    void write(Content content, Function<ClassShapes, EntryMetadata> metadata, SnapshotDraft draft)
            throws CodecException {
        int headerBytes = header(content, 0).length;
        draft.leaveRoom(headerBytes);
        ClassShapes schemas = states.writeChunked(content.state(), draft::add);
        codec.requireStorable(schemas);
        for (ClassShapes stored : schemasOnDisk(content.state())) {
            codec.requireStorable(stored);
        }
        long stateBytes = draft.lengthBytes() - headerBytes;
        EntryMetadata all = with(metadata.apply(schemas), EntryMetadata.REWRITE_PROGRESS, content.rewriteProgress());
        draft.add(ByteString.fromArrayUnsafe(
                with(all, EntryMetadata.CLASS_VERSIONS, versions().toBytes()).toBytes()));
        if (stateBytes > Integer.MAX_VALUE) {
            draft.add(ByteString.fromArrayUnsafe(
                    ByteBuffer.allocate(Long.BYTES).putLong(stateBytes).array()));
        }
        draft.finish(header(content, stateBytes));
    }

    /**
     * Returns the hexadecimal checksum of everything before the metadata, which is the same on all replicas. The bytes
     * are discarded.
     */
    String checksum(Content content) throws CodecException {
        SnapshotChecksum sum = new SnapshotChecksum();
        CanonicalForm.of(() -> states.writeChunked(content.state(), chunk -> sum.add(chunk.getByteBuffers())));
        return String.format(Locale.ROOT, "%08x", sum.checksumWithPrefix(header(content, sum.lengthBytes())));
    }

    /** Returns the schemas of the records in the files of a snapshot with this value. */
    static List<ClassShapes> schemasOnDisk(Object state) {
        return state instanceof StateStore.Checkpoint checkpoint ? checkpoint.schemas() : List.of();
    }

    /** Adds {@code content}, unless it is empty. */
    static EntryMetadata with(EntryMetadata metadata, int tag, byte[] content) {
        return content.length == 0 ? metadata : metadata.with(tag, content);
    }

    /**
     * See {@link RemovedFields#hashesIn}.
     *
     * @throws java.io.UncheckedIOException if the bytes cannot be fetched
     */
    public static List<Integer> removedFieldHashes(SnapshotBytes snapshot) {
        try {
            return RemovedFields.hashesIn(open(snapshot).metadata());
        } catch (CodecException | KryoException _) {
            return List.of(); // The snapshot of another kind of state machine. Corruption is found by its checksum.
        }
    }

    private ClassVersions versions() {
        return KryoCodec.get(codec.system()).versions();
    }

    private byte[] header(Content content, long stateBytes) throws CodecException {
        WrittenBy writer = states.writerOf(content.state());
        Output header = new Output(content.sessions().length + 64, -1);
        content.manifest().ifPresent(manifest -> header.writeBytes(manifest.toPrefix()));
        header.writeBytes(content.sessions());
        header.writeInt(writer.serializerId());
        header.writeString(writer.manifest());
        header.writeInt(stateBytes > Integer.MAX_VALUE ? LENGTH_AT_THE_END : (int) stateBytes);
        return header.toBytes();
    }

    /**
     * Reads everything except the state.
     *
     * @throws UncheckedIOException if the disk fails
     */
    static Opened open(SnapshotBytes bytes) throws CodecException {
        ManifestPrefix prefix = readPrefix(bytes);
        Input header = new Input(bytes.from(prefix.lengthBytes()), HEADER_BUFFER_BYTES);
        Sessions sessions = Sessions.read(header);
        int serializerId = header.readInt();
        String manifest = header.readString();
        WrittenBy writer = new WrittenBy(serializerId, manifest == null ? "" : manifest);
        long stateBytes = header.readInt();
        long begin = prefix.lengthBytes() + header.total();
        long end = bytes.lengthBytes();
        if (stateBytes == LENGTH_AT_THE_END && end - begin > Integer.MAX_VALUE) {
            end -= Long.BYTES;
            stateBytes = ByteBuffer.wrap(read(bytes, end, Long.BYTES)).getLong();
        }
        long metadataBytes = end - begin - stateBytes;
        if (stateBytes < 0 || metadataBytes < 0 || metadataBytes > Integer.MAX_VALUE) {
            throw new CodecException("The snapshot is corrupt: its state has length " + stateBytes + ", but "
                    + (end - begin) + " bytes remain");
        }
        byte[] metadata = read(bytes, begin + stateBytes, (int) metadataBytes);
        try {
            return new Opened(
                    sessions,
                    EntryMetadata.ofBytes(metadata, 0, metadata.length),
                    writer,
                    bytes,
                    begin,
                    stateBytes,
                    prefix.manifest().map(SnapshotManifest::ofBytes));
        } catch (IllegalArgumentException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }

    private static ManifestPrefix readPrefix(SnapshotBytes bytes) {
        ManifestPrefix prefix = new ManifestPrefix();
        byte[] header = read(bytes, 0, prefix.missingBytes());
        prefix.add(ByteString.fromArrayUnsafe(header));
        return prefix.add(ByteString.fromArrayUnsafe(read(bytes, header.length, prefix.missingBytes())));
    }

    private static byte[] read(SnapshotBytes bytes, long offset, int count) {
        try {
            return bytes.from(offset).readNBytes(count);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A snapshot whose state has not been read yet. */
    record Opened(
            Sessions sessions,
            EntryMetadata metadata,
            WrittenBy writer,
            SnapshotBytes bytes,
            long stateOffset,
            long stateBytes,
            Optional<SnapshotManifest> manifest) {
        /** Returns the bytes from the state on, and runs {@code action} before each read of a block. */
        InputStream state(Runnable action) {
            return new FilterInputStream(bytes.from(stateOffset)) {
                @Override
                public int read(byte[] array, int offset, int length) throws IOException {
                    action.run();
                    return super.read(array, offset, length);
                }
            };
        }
    }

    /**
     * Reads the state.
     *
     * @param roomCheck throws if the heap is exhausted
     *
     * @throws UncheckedIOException if the disk fails
     */
    Object readState(Opened opened, Runnable roomCheck, ReadMode mode) throws CodecException {
        opened.metadata().get(EntryMetadata.CLASS_VERSIONS).ifPresent(versions()::restore);
        if (opened.writer().serializerId() == PartFrame.SERIALIZER_ID) {
            return SharedStateCodec.read(opened.bytes(), opened.stateOffset(), codec);
        }
        byte[] schemas = opened.metadata().get(EntryMetadata.CLASS_SCHEMAS).orElse(new byte[0]);
        ClassShapes writtenAs = codec.readSchemas(schemas, 0, schemas.length);
        return states.readChunked(opened.writer(), opened.state(roomCheck), opened.stateBytes(), writtenAs, mode);
    }
}
