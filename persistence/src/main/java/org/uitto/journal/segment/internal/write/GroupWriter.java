package org.uitto.journal.segment.internal.write;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.segment.DataFile;
import org.uitto.journal.segment.Directory;
import org.uitto.journal.segment.JournalLatchedException;
import org.uitto.journal.segment.RecordType;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.format.SegmentHeader;
import org.uitto.journal.segment.internal.format.SyncCheckpoint;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.index.Segment;
import org.uitto.journal.segment.internal.index.SegmentIndex;
import org.uitto.journal.segment.internal.index.SegmentSlice;

/**
 * Collects records into groups, writes each group with one write and one fsync, and only then makes its records
 * visible. After the first failed write it refuses all others (fail-stop). Used only by the writer thread.
 */
public final class GroupWriter {
    /** The size at which a group is written before more is added; it bounds the buffer. */
    public static final int FULL_GROUP_BYTES = 4 << 20;

    private static final int MAX_UTF8_BYTES_PER_CHAR = 3;

    private final Directory directory;
    private final UUID journalId;
    private final BackgroundTasks background;
    private final SegmentAllocator allocator;
    private final SyncCheckpointFile checkpointFile;
    private final TreeMap<Long, Segment> segments;
    private final GroupBuffer group = new GroupBuffer(this::writeIfOwner);
    private final List<Staged> staged = new ArrayList<>();
    private Segment active;
    private DataFile activeFile;
    private @Nullable Throwable failure;
    /** Whether reopening the journal may resolve the failure, because nothing indicates a faulty disk. */
    private boolean isReopenable;

    private boolean deadSpaceGrew = true;

    /**
     * A record that becomes visible when its group is synced. {@code a} and {@code b} are the first and last sequence
     * number of EVENTS, or the highest and deleted-to sequence number of STATE.
     */
    private record Staged(RecordType type, SegmentSlice slice, long a, long b, int offset, int length) {}

    public GroupWriter(
            Directory directory, BackgroundTasks background, SegmentAllocator allocator, RecoveredJournal recovered) {
        this.directory = directory;
        this.journalId = recovered.identity().id();
        this.background = background;
        this.allocator = allocator;
        this.checkpointFile = recovered.checkpointFile();
        this.segments = recovered.segments();
        this.active = recovered.active();
        this.activeFile = recovered.activeFile();
        group.begin(active.number, active.end, active.chain);
    }

    /** The segments of the journal, including the active one, as of the last synced group. */
    public NavigableMap<Long, Segment> segments() {
        return segments;
    }

    public Segment active() {
        return active;
    }

    /** Throws if an earlier write failed. */
    public void checkOpen() {
        if (failure != null) {
            throw new JournalLatchedException(directory.path(), failure);
        }
    }

    public boolean hasFailed() {
        return failure != null;
    }

    /** Returns whether the writer has failed in a way that reopening the journal may resolve. */
    public boolean isReopenable() {
        return failure != null && isReopenable;
    }

    /** Returns whether the writer has stopped because another process has opened the journal. */
    public boolean isTakenOver() {
        return failure instanceof JournalTakenOverException;
    }

    /** Stops the writer after a failure other than a write, which has left the staged records incomplete. */
    public void abandon(Throwable cause) {
        if (failure == null) {
            failure = cause;
            isReopenable = true;
        }
    }

    /** Returns whether the dead space in sealed segments may have grown since {@link #clearDeadSpaceGrew}. */
    boolean deadSpaceGrew() {
        return deadSpaceGrew;
    }

    void clearDeadSpaceGrew() {
        deadSpaceGrew = false;
    }

    /** Stages an atomic write whose {@code payload} has {@code payloadBytes} bytes. */
    public void putEvents(
            EventStream stream, long first, long last, Payload payload, int payloadBytes, boolean urgent) {
        int bodyBytes = RecordType.EVENTS.minBodyBytes() + payloadBytes;
        SegmentSlice slice = sliceFor(stream, bodyBytes, urgent);
        put(slice, first, last, RecordType.EVENTS, bodyBytes, body -> {
            body.putLong(first).putInt((int) (last - first));
            payload.putInto(body);
        });
    }

    /** Stages the STATE record of a stream whose events are deleted up to {@code deletedTo}. */
    public void putState(EventStream stream, long highest, long deletedTo) {
        SegmentSlice slice = sliceFor(stream, RecordType.STATE.minBodyBytes(), true);
        put(
                slice,
                highest,
                deletedTo,
                RecordType.STATE,
                RecordType.STATE.minBodyBytes(),
                body -> body.putLong(highest).putLong(deletedTo));
        stream.stagedDeletedTo = deletedTo;
    }

    /** Stages the removal of {@code segment} from the journal. */
    void putRemoved(Segment segment) {
        ensureSpace(RecordFormat.OVERHEAD_BYTES + RecordType.REMOVED.minBodyBytes(), 0, true);
        putRecord(RecordType.REMOVED, 0, RecordType.REMOVED.minBodyBytes(), body -> body.putLong(segment.number));
        segment.isRemoved = true;
    }

    private void put(SegmentSlice slice, long a, long b, RecordType type, int bodyBytes, Payload body) {
        int offset = putRecord(type, slice.number, bodyBytes, body);
        staged.add(new Staged(type, slice, a, b, offset, group.end() - offset));
    }

    /** Adds a record to the group. A failure stops the writer. */
    private int putRecord(RecordType type, int number, int bodyBytes, Payload body) {
        try {
            body.putInto(group.beginRecord(type, number, bodyBytes));
            return group.endRecord();
        } catch (IOException e) {
            throw failStop(e, true);
        }
    }

    /** Writes a part of a group, unless another process has taken over the journal. */
    private void writeIfOwner(ByteBuffer bytes, int offset) throws IOException {
        checkpointFile.checkNotTakenOver();
        activeFile.write(bytes, offset);
    }

    /** Returns the stream's slice in a segment with space for the record, and defines the slice if it is new. */
    private SegmentSlice sliceFor(EventStream stream, int bodyBytes, boolean urgent) {
        int definitionBytes = RecordFormat.OVERHEAD_BYTES + MAX_UTF8_BYTES_PER_CHAR * stream.persistenceId.length();
        int recordBytes = RecordFormat.OVERHEAD_BYTES + bodyBytes;
        ensureSpace(recordBytes + (isInActive(stream.activeSlice) ? 0 : definitionBytes), definitionBytes, urgent);
        SegmentSlice slice = stream.activeSlice;
        if (slice != null && isInActive(slice)) {
            return slice;
        }
        byte[] name = stream.persistenceId.getBytes(StandardCharsets.UTF_8);
        slice = active.newSlice(stream);
        stream.activeSlice = slice;
        putRecord(RecordType.DEFINE, slice.number, name.length, body -> body.put(name));
        active.overheadBytes += RecordFormat.OVERHEAD_BYTES + name.length;
        return slice;
    }

    private boolean isInActive(@Nullable SegmentSlice slice) {
        return slice != null && slice.segment == active;
    }

    /**
     * Ensures that {@code bytes} fit into the group, starting the next segment if necessary.
     *
     * @param definitionBytes the size of the persistence id's DEFINE record, which a new segment needs
     */
    private void ensureSpace(int bytes, int definitionBytes, boolean urgent) {
        checkOpen();
        if (group.sizeBytes() > 0 && (long) group.sizeBytes() + bytes > FULL_GROUP_BYTES) {
            flush();
        }
        if ((long) group.end() + bytes > active.sizeBytes) {
            flush();
            beginSegment(Math.addExact(bytes, definitionBytes), urgent);
        }
    }

    /** Makes the staged records durable and starts the next segment, although the active one is not full. */
    void sealActive() {
        flush();
        beginSegment(0, true);
    }

    /** Seals the active segment and starts the next one, whose header is written together with its first records. */
    private void beginSegment(int bytes, boolean urgent) {
        Segment sealed = active;
        long number = sealed.number + 1;
        List<Segment> members =
                segments.values().stream().filter(member -> !member.isRemoved).toList();
        int rosterBytes = members.size() * RecordFormat.ROSTER_ENTRY_BYTES;
        int overheadBytes = SegmentHeader.BYTES + RecordFormat.OVERHEAD_BYTES + rosterBytes;
        try {
            checkpointFile.checkNotTakenOver(); // The next file name may already belong to another process.
            DataFile file = allocator.take(number, overheadBytes, bytes, urgent);
            int sizeBytes = Math.toIntExact(file.sizeBytes());
            closeSealed();
            activeFile = file;
            active = new Segment(number, sizeBytes);
        } catch (JournalTakenOverException e) {
            throw failStop(e, false);
        } catch (IOException e) {
            throw JournalLatchedException.temporary(directory.path(), e); // Nothing has changed.
        }
        group.begin(number, 0, 0);
        group.putHeader(new SegmentHeader(number, active.sizeBytes, journalId, sealed.chain));
        putRecord(RecordType.ROSTER, 0, rosterBytes, roster -> {
            for (Segment segment : members) {
                roster.putLong(segment.number).putInt(segment.end).putInt(segment.chain);
            }
        });
        active.overheadBytes = group.end();
        segments.put(number, active);
        deadSpaceGrew = true;
        background.add(
                "write the index of segment " + sealed.number, () -> SegmentIndex.write(directory, journalId, sealed));
        allocator.preallocate(number + 1);
    }

    private void closeSealed() {
        try {
            activeFile.close();
        } catch (IOException _) {
            // Its contents are already synced.
        }
    }

    /** Makes all staged records durable, and then visible. */
    public void flush() {
        checkOpen();
        if (group.sizeBytes() == 0) {
            return;
        }
        boolean isForcing = false;
        try {
            group.writeOut();
            isForcing = true;
            activeFile.force();
            isForcing = false;
            checkpointFile
                    .checkNotTakenOver(); // Checked before acknowledging: a process that opens the journal after this
            // point
            // reads the group.
            active.end = group.end();
            active.chain = group.chain();
            publish();
            checkpointFile.write(checkpoint());
        } catch (IOException | RuntimeException e) {
            throw failStop(e, !isForcing);
        }
        group.begin(active.number, active.end, active.chain);
    }

    private SyncCheckpoint checkpoint() {
        return new SyncCheckpoint(active.number, active.end, active.chain);
    }

    private void publish() {
        for (Staged record : staged) {
            SegmentSlice slice = record.slice;
            EventStream stream = slice.stream;
            if (record.type == RecordType.EVENTS) {
                long deletedTo = stream.deletedTo();
                long before = slice.liveBytes(deletedTo);
                stream.add(slice, record.a, record.b, record.offset, record.length);
                slice.segment.liveBytes += slice.liveBytes(deletedTo) - before;
            } else {
                publishState(slice, record.a, record.b);
            }
        }
        staged.clear();
    }

    private void publishState(SegmentSlice slice, long highest, long deletedTo) {
        deadSpaceGrew = true;
        EventStream stream = slice.stream;
        long before = stream.deletedTo();
        slice.stateHighest = highest;
        slice.stateDeletedTo = deletedTo;
        for (SegmentSlice held : stream.liveSlices()) {
            held.segment.liveBytes += held.liveBytes(deletedTo) - held.liveBytes(before);
        }
        stream.raise(highest, deletedTo);
        stream.dropDeadSlices();
        if (stream.stateSlice != null) {
            stream.stateSlice.segment.liveBytes -= slice.stateBytes();
        }
        stream.stateSlice = slice;
        slice.segment.liveBytes += slice.stateBytes();
    }

    private JournalLatchedException failStop(Exception cause, boolean canReopen) {
        failure = cause;
        isReopenable = canReopen && !(cause instanceof JournalTakenOverException);
        if (cause instanceof JournalTakenOverException takenOver) {
            checkForOverwrites(takenOver);
        }
        return new JournalLatchedException(directory.path(), cause);
    }

    /** Creates the two-writers marker if either process may have overwritten the other's acknowledged records. */
    private void checkForOverwrites(JournalTakenOverException takenOver) {
        try {
            boolean isOtherIntact = !group.hasWritten()
                    || (takenOver.checkpoint().isPresent()
                            && WriterConflictMarker.isIntact(
                                    activeFile,
                                    active.number,
                                    takenOver.checkpoint().get()));
            if (!isOtherIntact || !WriterConflictMarker.isIntact(activeFile, active.number, checkpoint())) {
                WriterConflictMarker.createMarker(directory);
            }
        } catch (IOException e) {
            takenOver.addSuppressed(e);
        }
    }

    public void close() throws IOException {
        try {
            if (failure == null) {
                flush();
            }
        } finally {
            try {
                if (failure == null) {
                    checkpointFile.close(checkpoint());
                } else {
                    checkpointFile.abandon();
                }
            } finally {
                activeFile.close();
            }
        }
    }

    /** Puts the bytes of events where they are asked for. */
    @FunctionalInterface
    public interface Payload {
        void putInto(GroupBuffer target) throws IOException;
    }
}
