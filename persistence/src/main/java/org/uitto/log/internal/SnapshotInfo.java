package org.uitto.log.internal;

import java.nio.ByteBuffer;
import java.util.List;
import org.uitto.log.Configuration;
import org.uitto.log.LogPosition;

/**
 * Names one snapshot of a replicated state (paper §7). Two snapshots of the same group at the same position hold the same
 * state, though not always the same bytes.
 *
 * @param position of the last entry that the state includes; all that was committed up to it, and nothing else
 * @param configuration the newest up to the position
 * @param lengthBytes how large the serialized state is
 * @param checksum CRC-32C of its bytes
 */
public record SnapshotInfo(LogPosition position, Configuration configuration, long lengthBytes, long checksum) {
    public SnapshotInfo {
        if (position.index() < 1 || lengthBytes < 0) {
            throw new IllegalArgumentException(
                    "No snapshot of " + lengthBytes + " bytes can be at " + position + ": the first entry is 1/1");
        }
    }

    /** Names the snapshot of the state after {@code position} that is made of {@code bytes}. */
    public static SnapshotInfo of(LogPosition position, Configuration configuration, byte[] bytes) {
        SnapshotSum sum = new SnapshotSum();
        sum.add(List.of(ByteBuffer.wrap(bytes)));
        return new SnapshotInfo(position, configuration, sum.lengthBytes(), sum.checksum());
    }

    /** Whether the bytes that {@code sum} has seen are those of this snapshot. */
    public boolean isOf(SnapshotSum sum) {
        return sum.lengthBytes() == lengthBytes && sum.checksum() == checksum;
    }

    @Override
    public String toString() {
        return "snapshot " + position + " (" + lengthBytes + " bytes)";
    }
}
