package org.uitto.journal.segment.internal.index;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalDamagedException;
import org.uitto.journal.segment.RecordType;
import org.uitto.journal.segment.internal.format.FileLocation;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.format.ReadBuffer;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.format.RecordScanner;
import org.uitto.journal.segment.internal.format.SegmentHeader;

/** Reads and verifies the records of one slice. */
public final class SegmentSliceReader implements Closeable {
    public static final int READ_AHEAD_BYTES = 256 << 10;
    /** The largest gap that is cheaper to read through than to skip with another read. */
    public static final int GAP_BYTES = 8 << 10;

    private final Directory directory;
    private final SegmentSlice slice;
    private final DataFile file;
    private final ReadBuffer buffer;
    private final RecordFormat format = new RecordFormat();

    /**
     * Opens the segment of the slice.
     *
     * @throws NoSuchFileException if it is no longer part of the journal
     */
    public SegmentSliceReader(Directory directory, SegmentSlice slice) throws IOException {
        this.directory = directory;
        this.slice = slice;
        this.file = open(directory, slice.segment);
        this.buffer = new ReadBuffer(file, READ_AHEAD_BYTES);
    }

    /** Opens the file of a segment. The caller must close it and call {@link Segment#endReading}. */
    public static DataFile open(Directory directory, Segment segment) throws IOException {
        String name = FileNames.segment(segment.number);
        if (!segment.beginReading()) {
            throw new NoSuchFileException(name);
        }
        try {
            return directory.open(name);
        } catch (IOException | RuntimeException e) {
            segment.endReading();
            throw e;
        }
    }

    /** Returns the locations of the records that overlap {@code from} to {@code to}, both inclusive. */
    public RecordTable table(long from, long to) throws IOException {
        RecordTable inMemory = slice.stream.tablePart(slice, from, to);
        if (inMemory != null) {
            return inMemory;
        }
        Optional<RecordTable> indexed = SegmentIndex.readTable(directory, slice);
        return (indexed.isPresent() ? indexed.get() : scanTable()).part(from, to);
    }

    /** Rebuilds the table from the segment, for when the index is unusable. */
    private RecordTable scanTable() throws IOException {
        ByteBuffer header = buffer.at(0, SegmentHeader.BYTES, (int) file.sizeBytes());
        RecordTable table = new RecordTable();
        if (SegmentHeader.read(header) instanceof SegmentHeader.Valid begun) {
            int end = slice.segment.end;
            RecordScanner scanner = new RecordScanner(file, slice.segment.number, end, begun.checksum());
            while (scanner.next()) {
                if (scanner.type() == RecordType.EVENTS && scanner.number() == slice.number) {
                    table.add(scanner.firstSequenceNr(), scanner.lastSequenceNr(), scanner.offset(), scanner.length());
                }
            }
            if (scanner.end() == end) {
                return table;
            }
            throw corruption(scanner.end(), 0, "both the segment and its index are corrupt");
        }
        throw corruption(0, 0, "the header of the segment is corrupt");
    }

    /**
     * Reads and verifies the events of record {@code row} of {@code table}. The result is valid until the next call.
     */
    public ByteBuffer events(RecordTable table, int row) throws IOException {
        int offset = table.offset(row);
        int length = table.length(row);
        ByteBuffer bytes;
        try {
            bytes = buffer.at(
                    offset - RecordFormat.CHAIN_BYTES, length + RecordFormat.CHAIN_BYTES, readAheadLimit(table, row));
        } catch (EOFException _) {
            throw corruption(offset, table.first(row), "the file ends before the record");
        }
        int previous = bytes.getInt(0);
        ByteBuffer record = bytes.slice(RecordFormat.CHAIN_BYTES, length);
        long first = record.getLong(RecordFormat.BODY);
        boolean isIntact = record.getInt(RecordFormat.LENGTH) == length
                && record.getInt(length - RecordFormat.CHAIN_BYTES)
                        == format.checksum(previous, slice.segment.number, offset, record, length);
        boolean expected = record.get(RecordFormat.TYPE) == RecordType.EVENTS.code()
                && record.getInt(RecordFormat.NUMBER) == slice.number
                && first == table.first(row)
                && first + record.getInt(RecordFormat.BODY + Long.BYTES) == table.last(row);
        if (!isIntact || !expected) {
            throw corruption(
                    offset,
                    table.first(row),
                    isIntact ? "another record is in its place" : "the checksum of the record does not match");
        }
        return record.slice(
                RecordFormat.EVENTS_PAYLOAD, length - RecordFormat.EVENTS_PAYLOAD - RecordFormat.CHAIN_BYTES);
    }

    /** Returns the end of the following records that are close enough together for a single read. */
    private int readAheadLimit(RecordTable table, int row) {
        int end = table.offset(row) + table.length(row);
        for (int next = row + 1; next < table.count(); next++) {
            int offset = table.offset(next);
            if (offset < end || offset > end + GAP_BYTES || offset > table.offset(row) + READ_AHEAD_BYTES) {
                break;
            }
            end = offset + table.length(next);
        }
        return end;
    }

    private JournalDamagedException corruption(long offset, long sequenceNr, String what) {
        return new JournalDamagedException(
                new FileLocation(directory.path() + "/" + file.name(), offset, slice.stream.persistenceId, sequenceNr),
                what);
    }

    @Override
    public void close() throws IOException {
        try {
            file.close();
        } finally {
            slice.segment.endReading();
        }
    }
}
