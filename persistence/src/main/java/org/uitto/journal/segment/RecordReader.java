package org.uitto.journal.segment;

import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.segment.internal.format.ReadBuffer;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.index.Segment;
import org.uitto.journal.segment.internal.index.SegmentSlice;
import org.uitto.journal.segment.internal.index.SegmentSliceReader;

/**
 * Reads atomic writes at known locations, concurrently with the writer. Records that are close together are read with
 * one call. Not thread-safe.
 */
@InternalApi
public final class RecordReader implements Closeable {
    private final Directory directory;
    private final Map<String, EventStream> streams;
    private final List<RecordLocation> locations;
    private final RecordFormat format = new RecordFormat();
    private @Nullable OpenSegment open;

    /** The bounds of the records in the read buffer. */
    private int windowStart;

    private int windowEnd;

    private record OpenSegment(Segment segment, DataFile file, ReadBuffer buffer) {}

    RecordReader(Directory directory, Map<String, EventStream> streams, List<RecordLocation> locations) {
        this.directory = directory;
        this.streams = streams;
        this.locations = locations;
    }

    /**
     * Reads the write at the location with the given 0-based index. The result is valid until the next call.
     *
     * @return empty if no intact write of {@code persistenceId} is there. A {@link Replay} then finds the events, or
     *     reports the corruption
     */
    public Optional<StoredEvents> read(int index, String persistenceId) throws IOException {
        RecordLocation location = locations.get(index);
        EventStream stream = streams.get(persistenceId);
        SegmentSlice slice = stream == null ? null : stream.sliceIn(location.segment());
        if (slice == null) {
            return Optional.empty();
        }
        try {
            ReadBuffer buffer = bufferOf(slice.segment);
            if (location.offset() < windowStart || location.end() > windowEnd) {
                moveWindow(index);
            }
            int start = location.offset() - RecordFormat.CHAIN_BYTES;
            return verify(buffer.at(start, location.end() - start, windowEnd), location, slice);
        } catch (NoSuchFileException | EOFException _) {
            return Optional.empty();
        }
    }

    /** @param bytes the checksum of the previous record, followed by the record */
    private Optional<StoredEvents> verify(ByteBuffer bytes, RecordLocation location, SegmentSlice slice) {
        int length = location.length();
        int chain = length - RecordFormat.CHAIN_BYTES;
        ByteBuffer record = bytes.slice(RecordFormat.CHAIN_BYTES, length);
        if (record.getInt(RecordFormat.LENGTH) != length
                || record.get(RecordFormat.TYPE) != RecordType.EVENTS.code()
                || record.getInt(RecordFormat.NUMBER) != slice.number
                || record.getInt(chain)
                        != format.checksum(bytes.getInt(0), location.segment(), location.offset(), record, length)) {
            return Optional.empty();
        }
        long first = record.getLong(RecordFormat.BODY);
        return Optional.of(new StoredEvents(
                first,
                first + record.getInt(RecordFormat.BODY + Long.BYTES),
                record.slice(RecordFormat.EVENTS_PAYLOAD, chain - RecordFormat.EVENTS_PAYLOAD)));
    }

    private ReadBuffer bufferOf(Segment segment) throws IOException {
        if (open == null || open.segment != segment) {
            close();
            DataFile file = SegmentSliceReader.open(directory, segment);
            open = new OpenSegment(segment, file, new ReadBuffer(file, SegmentSliceReader.READ_AHEAD_BYTES));
            windowEnd = 0;
        }
        return open.buffer;
    }

    private void moveWindow(int index) {
        RecordLocation first = locations.get(index);
        windowStart = first.offset();
        windowEnd = first.end();
        for (RecordLocation next : locations.subList(index + 1, locations.size())) {
            if (next.segment() != first.segment()
                    || next.offset() < windowStart
                    || next.offset() - windowEnd > SegmentSliceReader.GAP_BYTES
                    || next.end() - windowStart > SegmentSliceReader.READ_AHEAD_BYTES - RecordFormat.CHAIN_BYTES) {
                return;
            }
            windowEnd = Math.max(windowEnd, next.end());
        }
    }

    @Override
    public void close() throws IOException {
        OpenSegment closed = open;
        open = null;
        if (closed != null) {
            try {
                closed.file.close();
            } finally {
                closed.segment.endReading();
            }
        }
    }
}
