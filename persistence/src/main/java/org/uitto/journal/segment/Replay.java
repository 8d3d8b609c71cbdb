package org.uitto.journal.segment;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.segment.internal.format.FileLocation;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.index.RecordTable;
import org.uitto.journal.segment.internal.index.SegmentSlice;
import org.uitto.journal.segment.internal.index.SegmentSliceReader;

/**
 * Reads a range of one persistence id's events in sequence number order, concurrently with the writer. Not thread-safe.
 *
 * <p>The events are in several sorted slices, one per segment. Their ranges overlap where compaction has copied events,
 * so this is a merge; of two copies of a record, the newer is used.
 */
@InternalApi
public final class Replay implements Closeable {
    private final Directory directory;
    private final @Nullable EventStream stream;
    private final long to;
    /** The sequence number up to which events have been returned or skipped, inclusive. */
    private long done;

    private RecordLocation location = new RecordLocation(0, 0, 0);

    private final PriorityQueue<Cursor> cursors = new PriorityQueue<>(Comparator.comparingLong(Cursor::nextSequenceNr)
            .thenComparing(Cursor::segmentNumber, Comparator.reverseOrder()));

    Replay(Directory directory, @Nullable EventStream stream, long from, long to) {
        this.directory = directory;
        this.stream = stream;
        this.to = to;
        this.done = from - 1;
        createCursors();
    }

    /**
     * Returns the next atomic write that has events in the range. It may also contain deleted events and events outside
     * the range.
     *
     * @throws JournalDamagedException if the write is corrupt
     */
    public Optional<StoredEvents> next() throws IOException {
        while (true) {
            Cursor cursor = cursors.peek();
            if (cursor == null) {
                return Optional.empty();
            }
            try {
                cursor.open();
            } catch (NoSuchFileException _) {
                onSegmentRemoved(cursor);
                continue;
            }
            cursors.poll();
            cursor.skipTo(done + 1);
            if (cursor.isAtEnd()) {
                cursor.close();
            } else if (comesAfterNext(cursor)) {
                cursors.add(cursor);
            } else {
                StoredEvents events = cursor.take();
                done = events.lastSequenceNr();
                cursors.add(cursor);
                return Optional.of(events);
            }
        }
    }

    /** Returns the location of the write that {@link #next} returned last. */
    RecordLocation location() {
        return location;
    }

    /** Returns whether another cursor comes first, now that this one's exact position is known. */
    private boolean comesAfterNext(Cursor cursor) {
        Cursor other = cursors.peek();
        return other != null && cursors.comparator().compare(other, cursor) < 0;
    }

    private void createCursors() {
        if (stream == null) {
            return;
        }
        done = Math.max(done, stream.deletedTo());
        for (SegmentSlice slice : stream.liveSlices()) {
            Cursor cursor = new Cursor(slice);
            if (cursor.firstSequenceNr <= to && cursor.lastSequenceNr > done) {
                cursors.add(cursor);
            }
        }
    }

    /** Recreates the cursors after a segment was removed; its events were copied or deleted before that. */
    private void onSegmentRemoved(Cursor gone) throws IOException {
        EventStream owner = gone.slice.stream;
        if (owner.liveSlices().contains(gone.slice)) {
            throw new JournalDamagedException(
                    new FileLocation(
                            directory.path() + "/" + FileNames.segment(gone.segmentNumber()),
                            0,
                            owner.persistenceId,
                            Math.max(done + 1, gone.firstSequenceNr)),
                    "the segment is missing");
        }
        close();
        createCursors();
    }

    @Override
    public void close() throws IOException {
        for (Cursor cursor : cursors) {
            cursor.close();
        }
        cursors.clear();
    }

    /** A position in one slice. */
    private final class Cursor {
        private final SegmentSlice slice;
        private final long firstSequenceNr;
        private final long lastSequenceNr;
        private @Nullable SegmentSliceReader reader;
        private RecordTable table = new RecordTable();
        private int row;

        Cursor(SegmentSlice slice) {
            this.slice = slice;
            synchronized (slice.stream) {
                firstSequenceNr = slice.firstSequenceNr;
                lastSequenceNr = slice.lastSequenceNr;
            }
        }

        long segmentNumber() {
            return slice.segment.number;
        }

        long nextSequenceNr() {
            if (reader == null) {
                return firstSequenceNr;
            }
            return isAtEnd() ? Long.MAX_VALUE : table.first(row);
        }

        void open() throws IOException {
            if (reader == null) {
                SegmentSliceReader opened = new SegmentSliceReader(directory, slice);
                try {
                    table = opened.table(done + 1, to);
                } catch (IOException | RuntimeException e) {
                    opened.close();
                    throw e;
                }
                reader = opened;
            }
        }

        void skipTo(long sequenceNr) {
            while (!isAtEnd() && table.last(row) < sequenceNr) {
                row++;
            }
        }

        boolean isAtEnd() {
            return row >= table.count();
        }

        StoredEvents take() throws IOException {
            if (reader == null) {
                throw new IllegalStateException("Cannot replay events from journal segment " + slice.segment.number
                        + ": it has not been opened");
            }
            int taken = row++;
            location = new RecordLocation(segmentNumber(), table.offset(taken), table.length(taken));
            return new StoredEvents(table.first(taken), table.last(taken), reader.events(table, taken));
        }

        void close() throws IOException {
            if (reader != null) {
                reader.close();
                reader = null;
            }
        }
    }
}
