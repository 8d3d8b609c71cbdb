package org.uitto.journal.segment.internal.write;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.uitto.journal.segment.RecordType;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.format.SegmentHeader;

/**
 * Assembles the records of a group commit for a single write. A record that exceeds the buffer is written in parts as
 * the buffer fills, so a write never needs more memory than is already allocated.
 */
public final class GroupBuffer {
    private static final int INITIAL_BYTES = 256 << 10;
    /** A full group plus some slack, for example for a segment header. */
    private static final int MAX_BYTES = GroupWriter.FULL_GROUP_BYTES + INITIAL_BYTES;

    /**
     * The number of attempts to grow that are skipped after an OutOfMemoryError, because each failure blocks for half a
     * second.
     */
    private static final int GROW_BACKOFF_ATTEMPTS = 1000;

    /** Writes a part of the group to the file. */
    @FunctionalInterface
    public interface Sink {
        void write(ByteBuffer bytes, int offset) throws IOException;
    }

    private final Sink sink;
    private final RecordFormat format = new RecordFormat();
    private ByteBuffer bytes = ByteBuffer.allocateDirect(INITIAL_BYTES);
    private long segment;
    private int start;
    private int chain;
    /** The segment offset of the buffer's first byte: {@code start}, unless part of the group has been written. */
    private int base;

    private int attemptsToSkip;
    private int recordOffset;
    /** The number of buffered bytes that the record's checksum already covers. */
    private int checksummedBytes;

    public GroupBuffer(Sink sink) {
        this.sink = sink;
    }

    /** Starts a group at {@code startOffset} of a segment, after the record whose checksum is {@code startChain}. */
    public void begin(long segmentNumber, int startOffset, int startChain) {
        segment = segmentNumber;
        start = startOffset;
        base = startOffset;
        chain = startChain;
        bytes.clear();
    }

    public void putHeader(SegmentHeader header) {
        chain = header.put(bytes);
    }

    /** Starts a record. Its body of {@code bodyBytes} bytes must be put before {@link #endRecord}. */
    public GroupBuffer beginRecord(RecordType type, int number, int bodyBytes) throws IOException {
        int length = RecordFormat.OVERHEAD_BYTES + bodyBytes;
        if (bytes.remaining() < length && bytes.capacity() < MAX_BYTES && attemptsToSkip-- <= 0) {
            grow(length);
        }
        recordOffset = end();
        checksummedBytes = bytes.position();
        format.beginChecksum(chain, segment, recordOffset);
        putInt(length);
        ensureRemaining(2).put(type.code()).put((byte) 0);
        return putInt(start).putInt(number);
    }

    private void grow(int length) {
        attemptsToSkip = 0;
        long wanted = Math.max(2L * bytes.capacity(), (long) bytes.position() + length);
        int capacity = (int) Math.min(wanted, MAX_BYTES);
        try {
            bytes = ByteBuffer.allocateDirect(capacity).put(bytes.flip());
        } catch (OutOfMemoryError _) {
            attemptsToSkip = GROW_BACKOFF_ATTEMPTS; // Keep the smaller buffer and write it more often.
        }
    }

    public GroupBuffer putInt(int value) throws IOException {
        ensureRemaining(Integer.BYTES).putInt(value);
        return this;
    }

    public GroupBuffer putLong(long value) throws IOException {
        ensureRemaining(Long.BYTES).putLong(value);
        return this;
    }

    public GroupBuffer put(byte[] chunk) throws IOException {
        int done = 0;
        while (done < chunk.length) {
            int count = Math.min(ensureRemaining(1).remaining(), chunk.length - done);
            bytes.put(chunk, done, count);
            done += count;
        }
        return this;
    }

    /** Puts the remaining bytes of {@code chunk} without changing its position. */
    public GroupBuffer put(ByteBuffer chunk) throws IOException {
        int done = chunk.position();
        while (done < chunk.limit()) {
            int count = Math.min(ensureRemaining(1).remaining(), chunk.limit() - done);
            bytes.put(chunk.slice(done, count));
            done += count;
        }
        return this;
    }

    private ByteBuffer ensureRemaining(int count) throws IOException {
        if (bytes.remaining() < count) {
            updateChecksum();
            writeOut();
        }
        return bytes;
    }

    private void updateChecksum() {
        format.addToChecksum(bytes.duplicate().flip().position(checksummedBytes));
        checksummedBytes = bytes.position();
    }

    /** Writes the buffer to the file, without syncing it. */
    public void writeOut() throws IOException {
        int length = bytes.position();
        sink.write(bytes.duplicate().flip(), base);
        base += length;
        bytes.clear();
        checksummedBytes = 0;
    }

    /** Ends the record and returns its offset in the segment. */
    public int endRecord() throws IOException {
        updateChecksum();
        chain = format.endChecksum();
        putInt(chain);
        return recordOffset;
    }

    /** The current size of the group. */
    public int sizeBytes() {
        return end() - start;
    }

    /** Whether part of the group has been written to the file. */
    boolean hasWritten() {
        return base > start;
    }

    /** The segment offset of the next record. */
    public int end() {
        return base + bytes.position();
    }

    /** The checksum of the last record. */
    public int chain() {
        return chain;
    }
}
