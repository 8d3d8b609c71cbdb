package org.uitto.log.store;

import java.io.InputStream;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.util.ByteString;

/**
 * The contents of a snapshot, for restoring a state: in memory if the snapshot is small, otherwise read from disk on
 * demand.
 */
@InternalApi
public interface SnapshotBytes {
    /** Returns the size of the snapshot. */
    long lengthBytes();

    /**
     * Returns the bytes from {@code offset} on. Reading may block on the disk, and fails if the snapshot has been
     * replaced.
     */
    InputStream from(long offset);

    /** A snapshot that is held in memory. */
    record Held(ByteString bytes) implements SnapshotBytes {
        @Override
        public long lengthBytes() {
            return bytes.length();
        }

        @Override
        public InputStream from(long offset) {
            return bytes.drop(Math.toIntExact(offset)).asInputStream();
        }
    }
}
