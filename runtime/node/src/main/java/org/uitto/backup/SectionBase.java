package org.uitto.backup;

import java.nio.ByteBuffer;
import org.uitto.log.LogPosition;

/**
 * The extent of a group's sections in a chain of backups, which a further section need not repeat. Layout: five numbers of 8 bytes.
 *
 * @param last the last entry
 * @param snapshotIndex the index of the latest snapshot, or 0. The chain has all entries after it
 * @param historyIndex the index up to which the chain has pages of kept events; 0 if it has none
 * @param timeMillis the group's time of the latest command in these entries and pages; 0 if there is none
 */
record SectionBase(LogPosition last, long snapshotIndex, long historyIndex, long timeMillis) {
    static final SectionBase NONE = new SectionBase(LogPosition.ZERO, 0, 0, 0);

    boolean hasEntry(long index) {
        return index > snapshotIndex && index <= last.index();
    }

    SectionBase withLast(LogPosition position) {
        return new SectionBase(position, snapshotIndex, historyIndex, timeMillis);
    }

    SectionBase withSnapshot(LogPosition position) {
        return new SectionBase(
                position.index() > last.index() ? position : last, position.index(), historyIndex, timeMillis);
    }

    SectionBase withHistory(long index) {
        return new SectionBase(last, snapshotIndex, index, timeMillis);
    }

    SectionBase withTime(long millis) {
        return new SectionBase(last, snapshotIndex, historyIndex, millis);
    }

    byte[] toBytes() {
        return ByteBuffer.allocate(5 * Long.BYTES)
                .putLong(last.term())
                .putLong(last.index())
                .putLong(snapshotIndex)
                .putLong(historyIndex)
                .putLong(timeMillis)
                .array();
    }

    static SectionBase ofBytes(byte[] bytes) {
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        return new SectionBase(
                new LogPosition(buffer.getLong(), buffer.getLong()),
                buffer.getLong(),
                buffer.getLong(),
                buffer.getLong());
    }
}
