package org.uitto.journal.segment.internal.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalDamagedException;
import org.uitto.journal.segment.internal.format.FileLocation;
import org.uitto.journal.segment.internal.format.ReadBuffer;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.format.SegmentHeader;
import org.uitto.journal.segment.internal.format.SyncCheckpoint;
import org.uitto.journal.segment.internal.write.GroupWriter;
import org.uitto.journal.segment.internal.write.ZeroFiller;

/**
 * The bytes after the last intact record of the last segment. They are zeros, leftovers of a segment that the file once
 * held, or a torn group that was being written when the process or the machine stopped. They count as corruption if
 * there is evidence that the position had been acknowledged: an intact record that was written after that position had
 * been synced.
 *
 * <p>Leftover records of other segments are never valid here, because the checksum covers the segment number.
 */
public final class SegmentTail {
    private static final int READ_BYTES = 1 << 20;
    /**
     * The distance to search after the end. All records of a group start within half of it, and so does the next group,
     * unless that is a single larger record.
     */
    private static final int SEARCH_BYTES = 2 * GroupWriter.FULL_GROUP_BYTES;
    /** Limits the verification work, since leftovers can look like many headers of long records. */
    private static final long MAX_VERIFIED_BYTES = 1L << 30;

    private final Directory directory;
    private final DataFile file;
    private final long segment;
    private final int sizeBytes;
    private final ReadBuffer buffer;
    private final RecordFormat format = new RecordFormat();

    public SegmentTail(Directory directory, DataFile file, long segment) throws IOException {
        this.directory = directory;
        this.file = file;
        this.segment = segment;
        this.sizeBytes = Math.toIntExact(file.sizeBytes());
        this.buffer = new ReadBuffer(file, READ_BYTES);
    }

    /**
     * Durably overwrites with zeros everything that a torn group can have left from {@code end} on.
     *
     * @param end the offset after the last intact record; 0 if there is no valid header
     * @param group the offset of that record's group
     * @throws JournalDamagedException if the data there had been acknowledged
     */
    void truncate(int end, int group, Optional<SyncCheckpoint> checkpoint, Consumer<String> warnings)
            throws IOException {
        if (end == 0 && checkpoint.isPresent() && checkpoint.get().segment() >= segment) {
            throw corruption(end, "the header of the segment is corrupt, and events in it were acknowledged");
        }
        int used = endOfData(end);
        if (used == end) {
            return;
        }
        OptionalInt later = laterGroup(end);
        if (later.isPresent()) {
            throw corruption(end, "no complete record is there, but one of a later group is at " + later.getAsInt());
        }
        boolean isTorn = isTorn(end, group);
        ZeroFiller.put(file, end, used);
        file.force();
        if (isTorn) {
            warnings.accept("Truncated a torn tail of " + directory.path() + "/" + file.name() + " at offset " + end
                    + ": up to " + (used - end) + " bytes of a group of writes that was never acknowledged.");
        }
    }

    /**
     * Returns the offset after the last non-zero byte within the search distance of {@code from}; {@code from} if there
     * is none.
     */
    public int endOfData(int from) throws IOException {
        int used = from;
        int end = searchEnd(from);
        for (int offset = from; offset < end; offset += READ_BYTES) {
            int bytes = Math.min(READ_BYTES, end - offset);
            used = offset + lengthWithoutZeros(buffer.at(offset, bytes, offset + bytes), used - offset);
        }
        return used;
    }

    private static int lengthWithoutZeros(ByteBuffer bytes, int fallback) {
        int length = bytes.mismatch(ZeroFiller.chunk(bytes.limit())) < 0 ? 0 : bytes.limit();
        while (length > 0 && bytes.get(length - 1) == 0) {
            length--;
        }
        return length > 0 ? length : fallback;
    }

    private int searchEnd(int from) {
        return from + Math.min(SEARCH_BYTES, sizeBytes - from);
    }

    /**
     * Returns whether a write seems to have started at {@code end}: there is a record header, possibly with one corrupt
     * field, or intact records follow.
     *
     * @param group the offset of the last intact record's group, since the torn data may be the rest of it
     */
    public boolean isTorn(int end, int group) throws IOException {
        boolean isHead = false;
        if (end == 0) {
            ByteBuffer header = buffer.at(0, SegmentHeader.BYTES, sizeBytes);
            isHead = !(SegmentHeader.read(header) instanceof SegmentHeader.Unused);
        } else if (sizeBytes - end >= RecordFormat.OVERHEAD_BYTES) {
            ByteBuffer head = buffer.at(end, RecordFormat.BODY, sizeBytes);
            int synced = head.getInt(RecordFormat.SYNCED);
            isHead = synced == end || synced == group || RecordFormat.isPlausible(head, 0, sizeBytes - end);
        }
        return isHead || nextIntact(end + 1, searchEnd(end)).isPresent();
    }

    /** Returns the offset of an intact record that was written after data beyond {@code from} had been synced. */
    public OptionalInt laterGroup(int from) throws IOException {
        return nextIntact(from + 1, searchEnd(from), from + 1);
    }

    /** Returns the first offset from {@code from} inclusive to {@code to} exclusive that has an intact record. */
    public OptionalInt nextIntact(int from, int to) throws IOException {
        return nextIntact(from, to, 0);
    }

    private OptionalInt nextIntact(int from, int to, int minSynced) throws IOException {
        long verifiedBytes = 0;
        int last = Math.min(to - 1, sizeBytes - RecordFormat.OVERHEAD_BYTES);
        for (int offset = Math.max(from, SegmentHeader.BYTES); offset <= last; offset++) {
            ByteBuffer head = buffer.at(offset, RecordFormat.BODY, sizeBytes);
            int synced = head.getInt(RecordFormat.SYNCED);
            if (synced >= minSynced && synced <= offset && RecordFormat.isPlausible(head, 0, sizeBytes - offset)) {
                int length = head.getInt(RecordFormat.LENGTH);
                if (isIntact(offset, length)) {
                    return OptionalInt.of(offset);
                }
                verifiedBytes += length;
                if (verifiedBytes > MAX_VERIFIED_BYTES) {
                    return OptionalInt.empty();
                }
            }
        }
        return OptionalInt.empty();
    }

    private boolean isIntact(int offset, int length) throws IOException {
        int previous = buffer.at(offset - RecordFormat.CHAIN_BYTES, RecordFormat.CHAIN_BYTES, sizeBytes)
                .getInt(0);
        int expected = buffer.checksum(format, previous, segment, offset, length, sizeBytes);
        return buffer.at(offset + length - RecordFormat.CHAIN_BYTES, RecordFormat.CHAIN_BYTES, sizeBytes)
                        .getInt(0)
                == expected;
    }

    private JournalDamagedException corruption(int offset, String what) {
        return new JournalDamagedException(new FileLocation(directory.path() + "/" + file.name(), offset), what);
    }
}
