package org.uitto.log;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Describes a snapshot of a replicated state (paper §7). Two snapshots of the same group at the same position hold the
 * same state, though not always the same bytes.
 *
 * @param position the last entry that the state includes, which is committed
 * @param configuration the newest configuration up to that position
 * @param lengthBytes the size of the serialized state
 * @param checksum the CRC-32C of its bytes
 */
@InternalApi
public record SnapshotInfo(LogPosition position, Configuration configuration, long lengthBytes, long checksum) {
    public SnapshotInfo {
        if (position.index() < 1 || lengthBytes < 0) {
            throw new IllegalArgumentException("Invalid snapshot of " + lengthBytes + " bytes at " + position
                    + ": the index must be at least 1, and the length must not be negative");
        }
    }

    /** Returns the description of the snapshot {@code bytes} of the state after {@code position}. */
    public static SnapshotInfo of(LogPosition position, Configuration configuration, byte[] bytes) {
        SnapshotChecksum sum = new SnapshotChecksum();
        sum.add(List.of(ByteBuffer.wrap(bytes)));
        return new SnapshotInfo(position, configuration, sum.lengthBytes(), sum.checksum());
    }

    /** Returns whether {@code sum} matches the length and checksum of this snapshot. */
    public boolean matches(SnapshotChecksum sum) {
        return sum.lengthBytes() == lengthBytes && sum.checksum() == checksum;
    }

    @Override
    public String toString() {
        return "snapshot " + position + " (" + lengthBytes + " bytes)";
    }
}
