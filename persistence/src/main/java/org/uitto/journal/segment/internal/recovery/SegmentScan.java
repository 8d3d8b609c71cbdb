package org.uitto.journal.segment.internal.recovery;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalDamagedException;
import org.uitto.journal.segment.RecordType;
import org.uitto.journal.segment.internal.format.FileLocation;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.format.RecordScanner;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.index.Segment;
import org.uitto.journal.segment.internal.index.SegmentSlice;

/** Reconstructs the contents of a segment from its records. Nothing is visible before {@link #publish}. */
final class SegmentScan {
    private final Segment segment;
    private final Map<String, EventStream> streams;
    private final List<EventsRecord> events = new ArrayList<>();
    private final List<Long> removed = new ArrayList<>();
    private final List<Segment> roster = new ArrayList<>();

    private record EventsRecord(SegmentSlice slice, long first, long last, int offset, int length) {}

    SegmentScan(Segment segment, Map<String, EventStream> streams) {
        this.segment = segment;
        this.streams = streams;
    }

    /** Processes the next record. Returns false if there is none. */
    public boolean step(RecordScanner scanner) throws IOException {
        if (!scanner.next()) {
            return false;
        }
        switch (scanner.type()) {
            case DEFINE -> {
                segment.overheadBytes += scanner.length();
                segment.newSlice(streams.computeIfAbsent(
                        StandardCharsets.UTF_8.decode(scanner.body()).toString(), EventStream::new));
            }
            case EVENTS ->
                events.add(new EventsRecord(
                        segment.slices.get(scanner.number()),
                        scanner.firstSequenceNr(),
                        scanner.lastSequenceNr(),
                        scanner.offset(),
                        scanner.length()));
            case STATE -> {
                ByteBuffer body = scanner.body();
                SegmentSlice slice = segment.slices.get(scanner.number());
                slice.stateHighest = Math.max(slice.stateHighest, body.getLong());
                slice.stateDeletedTo = Math.max(slice.stateDeletedTo, body.getLong());
            }
            case ROSTER -> {
                segment.overheadBytes += scanner.end();
                ByteBuffer body = scanner.body();
                while (body.hasRemaining()) {
                    Segment sealed = new Segment(body.getLong(), 0);
                    sealed.end = body.getInt();
                    sealed.chain = body.getInt();
                    roster.add(sealed);
                }
            }
            case REMOVED -> removed.add(scanner.body().getLong());
        }
        return true;
    }

    /** Processes all records up to the first invalid one. */
    public void run(RecordScanner scanner) throws IOException {
        boolean more = true;
        while (more) {
            more = step(scanner);
        }
    }

    /** Adds the events and deletions that were found to the streams. */
    void publish() {
        for (EventsRecord found : events) {
            found.slice.stream.add(found.slice, found.first, found.last, found.offset, found.length);
        }
        for (SegmentSlice slice : segment.slices) {
            slice.stream.raise(slice.stateHighest, slice.stateDeletedTo);
        }
    }

    /** Returns whether the segment has only a roster. */
    public boolean isEmpty() {
        return segment.slices.isEmpty();
    }

    /** Returns the sealed segments of the journal, ordered by number. */
    List<Segment> roster() {
        return roster.stream().filter(older -> !removed.contains(older.number)).toList();
    }

    /**
     * Creates the exception for an invalid record at {@code offset}, with the details that its header and its
     * predecessor provide.
     */
    JournalDamagedException corruption(Directory directory, DataFile file, int offset, String what) throws IOException {
        String path = directory.path() + "/" + file.name();
        String persistenceId = null;
        long sequenceNr = 0;
        if (file.sizeBytes() >= offset + RecordFormat.EVENTS_PAYLOAD) {
            ByteBuffer head = ByteBuffer.allocate(RecordFormat.EVENTS_PAYLOAD);
            file.read(head, offset);
            int number = head.getInt(RecordFormat.NUMBER);
            if (head.get(RecordFormat.TYPE) == RecordType.EVENTS.code()
                    && number >= 0
                    && number < segment.slices.size()) {
                persistenceId = segment.slices.get(number).stream.persistenceId;
                sequenceNr = head.getLong(RecordFormat.BODY);
            }
        }
        return new JournalDamagedException(
                new FileLocation(path, offset, persistenceId, sequenceNr), what + describePredecessor());
    }

    private String describePredecessor() {
        @Nullable EventsRecord last = events.isEmpty() ? null : events.getLast();
        return last == null
                ? ""
                : "; the last intact record before it is sequence number " + last.last + " of \""
                        + last.slice.stream.persistenceId + "\"";
    }
}
