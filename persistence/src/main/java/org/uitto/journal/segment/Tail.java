package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;
import org.uitto.journal.segment.JournalDamagedException.Location;

/**
 * What is behind the last whole record of the last segment. That is zeros, or what is left of another segment that the
 * file once held, and then means nothing; or a group that was being written when the process or the machine stopped. It is
 * damage if there is evidence that the place had been acknowledged: a record that is whole and says that at the time it was
 * written, this place was synced.
 *
 * <p>Records of other segments are never whole here, for the segment's number is in their checksums.
 */
final class Tail {
    private static final int READ_BYTES = 1 << 20;
    /**
     * How far it is looked behind the end. All records of a group begin within half of it, and so does the next group, unless
     * that one is a single larger record.
     */
    private static final int REACH_BYTES = 2 * GroupWriter.FULL_GROUP_BYTES;
    /** Leftovers can look like the heads of long records again and again; so many bytes are verified, and no more. */
    private static final long MOST_VERIFIED_BYTES = 1L << 30;

    private final Directory directory;
    private final DataFile file;
    private final long segment;
    private final int sizeBytes;
    private final ReadBuffer window;
    private final RecordFormat format = new RecordFormat();

    Tail(Directory directory, DataFile file, long segment) throws IOException {
        this.directory = directory;
        this.file = file;
        this.segment = segment;
        this.sizeBytes = Math.toIntExact(file.sizeBytes());
        this.window = new ReadBuffer(file, READ_BYTES);
    }

    /**
     * Puts zeros, durably, in place of all that a torn group can have left from {@code end} on: whatever is within reach.
     *
     * @param end behind the last whole record; 0 if there is no whole header
     * @param group where the group of that record begins
     * @throws JournalDamagedException if what is there had been acknowledged
     */
    void cut(int end, int group, Optional<SyncCheckpoint> mark, Consumer<String> warnings) throws IOException {
        if (end == 0 && mark.isPresent() && mark.get().segment() >= segment) {
            throw damaged(end, "the header of the segment is damaged, and events in it were acknowledged");
        }
        int used = endOfUse(end);
        if (used == end) {
            return;
        }
        OptionalInt later = laterGroup(end);
        if (later.isPresent()) {
            throw damaged(end, "no whole record is there, and a whole one of a later group is at " + later.getAsInt());
        }
        boolean isTorn = isTorn(end, group);
        Zeros.put(file, end, used);
        file.force();
        if (isTorn) {
            warnings.accept("Cut a torn tail off " + directory.path() + "/" + file.name() + " at offset " + end
                    + ": up to " + (used - end) + " bytes of a group of writes that was never acknowledged.");
        }
    }

    /** The offset behind the last byte within reach of {@code from} that is not zero, or {@code from}. */
    int endOfUse(int from) throws IOException {
        int used = from;
        int end = reach(from);
        for (int offset = from; offset < end; offset += READ_BYTES) {
            int bytes = Math.min(READ_BYTES, end - offset);
            used = offset + lengthWithoutZeros(window.at(offset, bytes, offset + bytes), used - offset);
        }
        return used;
    }

    private static int lengthWithoutZeros(ByteBuffer bytes, int least) {
        int length = bytes.limit();
        while (length > 0 && bytes.get(length - 1) == 0) {
            length--;
        }
        return length > 0 ? length : least;
    }

    private int reach(int from) {
        return from + Math.min(REACH_BYTES, sizeBytes - from);
    }

    /**
     * Whether it looks as if more had begun to be written at {@code end}: the head of a record is there, though one of its
     * fields may be damaged, or whole records are behind it.
     *
     * @param group where the group of the last whole record begins, for what is torn may be the rest of it
     */
    boolean isTorn(int end, int group) throws IOException {
        boolean isHead = false;
        if (end == 0) {
            ByteBuffer header = window.at(0, SegmentHeader.BYTES, sizeBytes);
            isHead = !(SegmentHeader.read(header) instanceof SegmentHeader.Unused);
        } else if (sizeBytes - end >= RecordFormat.OVERHEAD_BYTES) {
            ByteBuffer head = window.at(end, RecordFormat.BODY, sizeBytes);
            int synced = head.getInt(RecordFormat.SYNCED);
            isHead = synced == end || synced == group || RecordFormat.isPlausible(head, 0, sizeBytes - end);
        }
        return isHead || nextWhole(end + 1, reach(end)).isPresent();
    }

    /** Where a whole record is that was written when more than all up to {@code from} had been synced. */
    OptionalInt laterGroup(int from) throws IOException {
        return nextWhole(from + 1, reach(from), from + 1);
    }

    /** The first offset from {@code from} on, and before {@code to}, where a whole record is. */
    OptionalInt nextWhole(int from, int to) throws IOException {
        return nextWhole(from, to, 0);
    }

    private OptionalInt nextWhole(int from, int to, int leastSynced) throws IOException {
        long verifiedBytes = 0;
        int last = Math.min(to - 1, sizeBytes - RecordFormat.OVERHEAD_BYTES);
        for (int offset = Math.max(from, SegmentHeader.BYTES); offset <= last; offset++) {
            ByteBuffer head = window.at(offset, RecordFormat.BODY, sizeBytes);
            int synced = head.getInt(RecordFormat.SYNCED);
            if (synced >= leastSynced && synced <= offset && RecordFormat.isPlausible(head, 0, sizeBytes - offset)) {
                int length = head.getInt(RecordFormat.LENGTH);
                if (isWhole(offset, length)) {
                    return OptionalInt.of(offset);
                }
                verifiedBytes += length;
                if (verifiedBytes > MOST_VERIFIED_BYTES) {
                    return OptionalInt.empty();
                }
            }
        }
        return OptionalInt.empty();
    }

    private boolean isWhole(int offset, int length) throws IOException {
        int previous = window.at(offset - RecordFormat.CHAIN_BYTES, RecordFormat.CHAIN_BYTES, sizeBytes)
                .getInt(0);
        int expected = window.checksum(format, previous, segment, offset, length, sizeBytes);
        return window.at(offset + length - RecordFormat.CHAIN_BYTES, RecordFormat.CHAIN_BYTES, sizeBytes)
                        .getInt(0)
                == expected;
    }

    private JournalDamagedException damaged(int offset, String what) {
        return new JournalDamagedException(new Location(directory.path() + "/" + file.name(), offset), what);
    }
}
