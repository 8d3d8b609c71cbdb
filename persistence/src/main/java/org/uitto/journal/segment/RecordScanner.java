package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the records of a segment from first to last, and stops at the first that is none. */
final class RecordScanner {
    private static final int READ_AHEAD_BYTES = 1 << 20;

    private final ReadBuffer window;
    private final long segment;
    private final int sizeBytes;
    private final RecordFormat format = new RecordFormat();
    /** What the current record begins with: all that is of use if it holds events. */
    private final ByteBuffer head = ByteBuffer.allocate(RecordFormat.EVENTS_PAYLOAD);

    private @Nullable RecordType type;
    private int offset;
    private int end;
    private int chain;
    private int group;

    /**
     * Begins behind the header.
     *
     * @param sizeBytes how much of the file is to be read
     * @param chain the checksum of the header
     */
    RecordScanner(DataFile file, long segment, int sizeBytes, int chain) {
        this(file, segment, sizeBytes, SegmentHeader.BYTES, chain);
    }

    /** Begins at {@code offset}, where {@code chain} is the checksum that stands before it. */
    RecordScanner(DataFile file, long segment, int sizeBytes, int offset, int chain) {
        this.window = new ReadBuffer(file, READ_AHEAD_BYTES);
        this.segment = segment;
        this.sizeBytes = sizeBytes;
        this.chain = chain;
        this.end = offset;
    }

    /** Goes to the next record; false if there is no valid one at {@link #end()}. */
    boolean next() throws IOException {
        int room = sizeBytes - end;
        if (room < RecordFormat.OVERHEAD_BYTES) {
            return false;
        }
        ByteBuffer candidate = window.at(end, Math.min(room, RecordFormat.EVENTS_PAYLOAD), sizeBytes);
        if (!RecordFormat.plausible(candidate, 0, room)) {
            return false;
        }
        head.clear().put(candidate).flip();
        int length = head.getInt(RecordFormat.LENGTH);
        int expected = window.checksum(format, chain, segment, end, length, sizeBytes);
        int chainOffset = end + length - RecordFormat.CHAIN_BYTES;
        if (expected
                != window.at(chainOffset, RecordFormat.CHAIN_BYTES, sizeBytes).getInt(0)) {
            return false;
        }
        type = RecordType.of(head.get(RecordFormat.TYPE));
        group = head.getInt(RecordFormat.SYNCED);
        offset = end;
        end += length;
        chain = expected;
        return true;
    }

    /** The type of the current record. */
    RecordType type() {
        if (type == null) {
            throw new IllegalStateException("No record was read yet");
        }
        return type;
    }

    /** The number by which the current record names a persistence id. */
    int number() {
        return head.getInt(RecordFormat.NUMBER);
    }

    /** The offset of the group that the last whole record belongs to; 0 if there was none. */
    int group() {
        return group;
    }

    /** Where the current record begins. */
    int offset() {
        return offset;
    }

    /** The size of the current record in bytes, with everything. */
    int length() {
        return end - offset;
    }

    /** The body of the current record, valid until the next is read. */
    ByteBuffer body() throws IOException {
        return window.at(offset + RecordFormat.BODY, length() - RecordFormat.OVERHEAD_BYTES, sizeBytes);
    }

    /** The sequence number of the first event in the current record, which holds events. */
    long firstSequenceNr() {
        return head.getLong(RecordFormat.BODY);
    }

    /** The sequence number of the last event in the current record, which holds events. */
    long lastSequenceNr() {
        return firstSequenceNr() + head.getInt(RecordFormat.BODY + Long.BYTES);
    }

    /** Where the next record begins. */
    int end() {
        return end;
    }

    /** The checksum that ends the current record. */
    int chain() {
        return chain;
    }
}
