package org.uitto.log.store;

import java.util.Optional;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.uitto.log.SnapshotChecksum;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.internal.ManifestPrefix;

/**
 * A snapshot that is being loaded from disk or received from another node. Verifies all bytes, and keeps them in memory
 * if the snapshot is small. Used by one actor.
 */
final class IncomingSnapshot {
    private final SnapshotInfo info;
    private final boolean isHeld;
    private final SnapshotChecksum sum = new SnapshotChecksum();
    private final ManifestPrefix prefix = new ManifestPrefix();
    private final ByteStringBuilder held = ByteString.createBuilder();

    /** @param bufferBytes the maximum size of a snapshot that is kept in memory */
    IncomingSnapshot(SnapshotInfo info, int bufferBytes) {
        this.info = info;
        this.isHeld = info.lengthBytes() <= bufferBytes;
    }

    void add(ByteString bytes) {
        sum.add(bytes.getByteBuffers());
        prefix.add(bytes);
        if (isHeld) {
            held.append(bytes);
        }
    }

    /** Returns the number of bytes received. */
    long receivedBytes() {
        return sum.lengthBytes();
    }

    /** Returns the number of bytes outstanding. */
    long remainingBytes() {
        return info.lengthBytes() - receivedBytes();
    }

    /** Returns whether the snapshot is complete and its checksum matches. */
    boolean isValid() {
        return info.matches(sum);
    }

    /** Returns the complete snapshot, which {@code storage} must have on disk by now. */
    SnapshotBytes contents(ActorRef storage) {
        return isHeld ? new SnapshotBytes.Held(held.result()) : new DiskBackedSnapshot(info, storage);
    }

    /** Returns the manifest of the files that the complete snapshot owns. */
    Optional<ByteString> manifest() {
        return prefix.manifest();
    }
}
