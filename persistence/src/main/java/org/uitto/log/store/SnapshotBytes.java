package org.uitto.log.store;

import java.io.InputStream;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.util.ByteString;

/** The bytes of a snapshot, for whoever makes a state of them: in memory if they are few, and else read from the disk as they are needed. */
@InternalApi
public interface SnapshotBytes {
    /** How many there are. */
    long lengthBytes();

    /** Those from {@code offset} on. To read them may wait for the disk, and fails if they are not there any more. */
    InputStream from(long offset);

    /** All of them, in memory. */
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
