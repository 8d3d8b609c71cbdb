package org.uitto.log.store;

import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.util.ByteString;
import org.apache.pekko.util.ByteStringBuilder;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.internal.SnapshotSum;

/** The bytes of a snapshot as they come from the disk or from another node: all are checked, and kept if they are few. Used by one actor. */
final class IncomingSnapshot {
    private final SnapshotInfo info;
    private final boolean isHeld;
    private final SnapshotSum sum = new SnapshotSum();
    private final ByteStringBuilder held = ByteString.createBuilder();

    /** @param bufferBytes more are not kept */
    IncomingSnapshot(SnapshotInfo info, int bufferBytes) {
        this.info = info;
        this.isHeld = info.lengthBytes() <= bufferBytes;
    }

    void add(ByteString bytes) {
        sum.add(bytes.getByteBuffers());
        if (isHeld) {
            held.append(bytes);
        }
    }

    /** How many have come. */
    long count() {
        return sum.lengthBytes();
    }

    /** How many are yet to come. */
    long missing() {
        return info.lengthBytes() - count();
    }

    /** Whether all have come, and are those of the snapshot. */
    boolean areRight() {
        return info.isOf(sum);
    }

    /** All of them, which {@code storage} has on its disk by now. */
    SnapshotBytes keptBy(ActorRef storage) {
        return isHeld ? new SnapshotBytes.Held(held.result()) : new DiskBackedSnapshot(info, storage);
    }
}
