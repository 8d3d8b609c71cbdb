package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.index.RecordTable;
import org.uitto.journal.segment.internal.index.SegmentSlice;
import org.uitto.journal.segment.internal.index.SegmentSliceReader;

/**
 * Reads the atomic writes of several persistence ids in the order of their locations, concurrently with the writer. That
 * is the order in which they were written, except for those that compaction has moved. The writes of one persistence id
 * are always visited in sequence number order, each once. Holds the locations of one segment in memory.
 */
@InternalApi
public final class WriteOrderScan {
    private final Directory directory;
    private final Map<String, EventStream> streams;
    private final Visitor visitor;

    /** The sequence numbers from {@code first} to {@code last}, both inclusive. */
    public record Range(long first, long last) {}

    /** Receives the writes. */
    @FunctionalInterface
    public interface Visitor {
        /** Receives a write, which may also contain deleted events. Its payload is valid during the call. */
        void visit(String persistenceId, StoredEvents events, RecordLocation location);
    }

    /** The progress of one persistence id. */
    private static final class Progress {
        final EventStream stream;
        final long last;
        /** The sequence number up to which events have been visited or skipped, inclusive. */
        long done;

        Progress(EventStream stream, Range range) {
            this.stream = stream;
            this.last = range.last();
            this.done = Math.max(range.first() - 1, stream.deletedTo());
        }
    }

    private record Part(Progress progress, SegmentSlice slice) {}

    private record Row(Progress progress, long first, RecordLocation location) {}

    WriteOrderScan(Directory directory, Map<String, EventStream> streams, Visitor visitor) {
        this.directory = directory;
        this.streams = streams;
        this.visitor = visitor;
    }

    void run(Map<String, Range> ranges) throws IOException {
        List<Progress> all = new ArrayList<>();
        Map<Long, List<Part>> bySegment = new TreeMap<>();
        ranges.forEach((persistenceId, range) -> {
            EventStream stream = streams.get(persistenceId);
            if (stream == null) {
                return;
            }
            Progress progress = new Progress(stream, range);
            all.add(progress);
            synchronized (stream) {
                for (SegmentSlice slice : stream.liveSlices()) {
                    if (slice.lastSequenceNr > progress.done && slice.firstSequenceNr <= progress.last) {
                        bySegment
                                .computeIfAbsent(slice.segment.number, _ -> new ArrayList<>())
                                .add(new Part(progress, slice));
                    }
                }
            }
        });
        for (List<Part> parts : bySegment.values()) {
            visit(rows(parts));
        }
        for (Progress progress : all) {
            replayTo(progress, progress.last);
        }
    }

    private List<Row> rows(List<Part> parts) throws IOException {
        List<Row> rows = new ArrayList<>();
        for (Part part : parts) {
            RecordTable table = table(part.slice, part.progress.done + 1, part.progress.last);
            for (int row = 0; row < table.count(); row++) {
                RecordLocation location =
                        new RecordLocation(part.slice.segment.number, table.offset(row), table.length(row));
                rows.add(new Row(part.progress, table.first(row), location));
            }
        }
        rows.sort(Comparator.comparingInt(row -> row.location.offset()));
        return rows;
    }

    private RecordTable table(SegmentSlice slice, long from, long to) throws IOException {
        RecordTable inMemory = slice.stream.tablePart(slice, from, to);
        if (inMemory != null) {
            return inMemory;
        }
        try (SegmentSliceReader reader = new SegmentSliceReader(directory, slice)) {
            return reader.table(from, to);
        } catch (NoSuchFileException _) {
            return new RecordTable(); // Compacted meanwhile; replayTo finds the copies.
        }
    }

    private void visit(List<Row> rows) throws IOException {
        try (RecordReader reader = new RecordReader(
                directory, streams, rows.stream().map(Row::location).toList())) {
            for (int index = 0; index < rows.size(); index++) {
                Row row = rows.get(index);
                replayTo(row.progress, row.first - 1);
                Optional<StoredEvents> events = reader.read(index, row.progress.stream.persistenceId);
                if (events.isPresent() && events.get().lastSequenceNr() > row.progress.done) {
                    visit(row.progress, events.get(), row.location);
                }
            }
        }
    }

    /** Visits the remaining writes up to {@code to}, inclusive, wherever they are. */
    private void replayTo(Progress progress, long to) throws IOException {
        if (progress.done >= to) {
            return;
        }
        try (Replay replay = new Replay(directory, progress.stream, progress.done + 1, to)) {
            for (Optional<StoredEvents> next = replay.next(); next.isPresent(); next = replay.next()) {
                visit(progress, next.get(), replay.location());
            }
        }
    }

    private void visit(Progress progress, StoredEvents events, RecordLocation location) {
        progress.done = events.lastSequenceNr();
        visitor.visit(progress.stream.persistenceId, events, location);
    }
}
