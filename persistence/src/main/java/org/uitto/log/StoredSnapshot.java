package org.uitto.log;

import org.apache.pekko.annotation.InternalApi;

/**
 * A snapshot as one node stores it. A node has two slots and alternates between them, so the current snapshot is never
 * overwritten.
 *
 * @param slot 0 or 1
 * @param partBytes the size of each stored part except the last; at least 1
 */
@InternalApi
public record StoredSnapshot(SnapshotInfo info, int slot, int partBytes) {
    public StoredSnapshot {
        if (slot < 0 || slot > 1 || partBytes < 1) {
            throw new IllegalArgumentException("Invalid snapshot slot " + slot + " or part size " + partBytes
                    + ": the slot must be 0 or 1, and the part size positive");
        }
    }

    /** The position of the last entry that the state includes. */
    public LogPosition position() {
        return info.position();
    }

    /** The number of its parts. */
    public int partCount() {
        return Math.toIntExact((info.lengthBytes() + partBytes - 1) / partBytes);
    }
}
