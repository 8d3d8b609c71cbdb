package org.uitto.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.internal.state.SnapshotCodec;

/** Reads a replica's snapshot in chunks, and keeps the last chunk. Blocks its thread. */
final class RemoteSnapshot implements SnapshotBytes {
    /** Requests the chunk that starts at an offset. It has no bytes if the snapshot was replaced. */
    interface Chunks {
        byte[] read(long offset) throws IOException;
    }

    private final long lengthBytes;
    private final Chunks chunks;
    private byte[] chunk = new byte[0];
    private long chunkOffset;
    private boolean isReplaced;

    RemoteSnapshot(long lengthBytes, Chunks chunks) {
        this.lengthBytes = lengthBytes;
        this.chunks = chunks;
    }

    /** Returns the chunk that starts at {@code offset}; no bytes if the snapshot was replaced. */
    byte[] fetch(long offset) throws IOException {
        chunk = chunks.read(offset);
        chunkOffset = offset;
        isReplaced = chunk.length == 0;
        return chunk;
    }

    /** Returns the hashes of the removed fields, without reading the state; empty if the snapshot was replaced. */
    Optional<List<Integer>> removedFields() throws IOException {
        try {
            return Optional.of(SnapshotCodec.removedFieldHashes(this));
        } catch (UncheckedIOException e) {
            if (isReplaced) {
                return Optional.empty();
            }
            throw e.getCause();
        }
    }

    @Override
    public long lengthBytes() {
        return lengthBytes;
    }

    @Override
    @SuppressWarnings("InputStreamSlowMultibyteRead") // Only the header and the metadata are read.
    public InputStream from(long offset) {
        return new InputStream() {
            private long next = offset;

            @Override
            public int read() {
                return next < lengthBytes ? byteAt(next++) : -1;
            }
        };
    }

    /** The exception is unchecked, so that no decoder takes it for corrupt data. */
    private int byteAt(long offset) {
        try {
            if ((offset < chunkOffset || offset >= chunkOffset + chunk.length) && fetch(offset).length == 0) {
                throw new IOException("The snapshot was replaced while it was read");
            }
            return Byte.toUnsignedInt(chunk[(int) (offset - chunkOffset)]);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
