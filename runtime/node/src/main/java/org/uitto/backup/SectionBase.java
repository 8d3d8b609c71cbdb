package org.uitto.backup;

import java.nio.ByteBuffer;
import org.uitto.log.LogPosition;

/**
 * The extent of a group's sections in a chain of backups, which a further section need not repeat. Layout: four numbers of 8 bytes.
 *
 * @param last the last entry
 * @param snapshotIndex the index of the latest snapshot, or 0. The chain has all entries after it
 * @param historyIndex the index up to which the chain has pages of kept events; 0 if it has none
 */
record SectionBase(LogPosition last, long snapshotIndex, long historyIndex) {
    static final SectionBase NONE = new SectionBase(LogPosition.ZERO, 0, 0);

    boolean hasEntry(long index) {
        return index > snapshotIndex && index <= last.index();
    }

    SectionBase withLast(LogPosition position) {
        return new SectionBase(position, snapshotIndex, historyIndex);
    }

    SectionBase withSnapshot(LogPosition position) {
        return new SectionBase(position.index() > last.index() ? position : last, position.index(), historyIndex);
    }

    SectionBase withHistory(long index) {
        return new SectionBase(last, snapshotIndex, index);
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(4 * Long.BYTES)
                .putLong(last.term())
                .putLong(last.index())
                .putLong(snapshotIndex)
                .putLong(historyIndex)
                .array();
    }

    static SectionBase ofBytes(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new SectionBase(new LogPosition(buffer.getLong(), buffer.getLong()), buffer.getLong(), buffer.getLong());
    }
}
