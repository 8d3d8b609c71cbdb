package org.uitto.journal.segment.internal.format;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.uitto.journal.segment.RecordType;

/**
 * The layout of a record: total length (4 bytes), {@link RecordType#code()} (1), zero (1), the offset up to which the
 * segment was synced before the record was written (4), number of the persistence id within the segment (4), body,
 * checksum (4). Big endian.
 *
 * <p>The checksum is the CRC-32C of the four bytes before the record (the checksum of the previous record or of the
 * segment header), the segment number, the record's offset and the record itself. So a record is valid only at its own
 * position, and any record can be verified with just the four bytes before it.
 *
 * <p>A stale record directly after the last new one passes as valid with a probability of one in four billion per
 * restart.
 */
public final class RecordFormat {
    public static final int LENGTH = 0;
    public static final int TYPE = 4;
    static final int ZERO = 5;
    public static final int SYNCED = 6;
    public static final int NUMBER = 10;
    public static final int BODY = 14;
    public static final int CHAIN_BYTES = Integer.BYTES;
    public static final int OVERHEAD_BYTES = BODY + CHAIN_BYTES;
    public static final int EVENTS_PAYLOAD = BODY + Long.BYTES + Integer.BYTES;
    public static final int MAX_RECORD_BYTES = 512 << 20;
    public static final int ROSTER_ENTRY_BYTES = Long.BYTES + 2 * Integer.BYTES;

    private final CRC32C crc = new CRC32C();
    private final ByteBuffer position = ByteBuffer.allocate(2 * Integer.BYTES + Long.BYTES);

    /**
     * Computes the expected checksum of {@code record}.
     *
     * @param previous the checksum before the record
     * @param segment the number of its segment
     * @param offset its offset in the segment
     * @param record the record's {@code length} bytes from the buffer's position, including the checksum; not modified
     */
    public int checksum(int previous, long segment, int offset, ByteBuffer record, int length) {
        beginChecksum(previous, segment, offset);
        addToChecksum(record.slice(record.position(), length - CHAIN_BYTES));
        return endChecksum();
    }

    /** Starts the checksum of a record that is passed in chunks. */
    public void beginChecksum(int previous, long segment, int offset) {
        crc.reset();
        crc.update(position.clear()
                .putInt(previous)
                .putLong(segment)
                .putInt(offset)
                .flip());
    }

    /** Adds the remaining bytes of {@code chunk}. Together, the chunks must be the record without its checksum. */
    public void addToChecksum(ByteBuffer chunk) {
        crc.update(chunk);
    }

    public int endChecksum() {
        return (int) crc.getValue();
    }

    /** Returns the CRC-32C of the remaining bytes, without changing the position. */
    public static int crc32c(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    /**
     * Returns whether the type and length at {@code at} could be those of a record with {@code available} bytes left in
     * the segment. A cheap check that every valid record passes.
     */
    public static boolean isPlausible(ByteBuffer bytes, int at, int available) {
        RecordType type = RecordType.of(bytes.get(at + TYPE));
        if (type == null || bytes.get(at + ZERO) != 0) {
            return false;
        }
        int length = bytes.getInt(at + LENGTH);
        return length >= OVERHEAD_BYTES + type.minBodyBytes() && length <= Math.min(available, MAX_RECORD_BYTES);
    }
}
