package org.uitto.journal.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Puts records into groups, writes each group with one write and one fsync, and only then lets its records be seen. For
 * the store's one writer. The first failure of a write latches it shut.
 */
final class GroupWriter {
    /** A group of this size is written before more is put to it; it bounds the buffer. */
    static final int FULL_GROUP_BYTES = 4 << 20;

    private static final int MOST_UTF8_BYTES = 3;

    private final Directory directory;
    private final UUID journalId;
    private final BackgroundTasks chores;
    private final SegmentSupply supply;
    private final SyncCheckpointFile markFile;
    private final TreeMap<Long, Segment> segments;
    private final GroupBuffer group = new GroupBuffer(this::writeAlone);
    private final List<Staged> staged = new ArrayList<>();
    private Segment active;
    private DataFile activeFile;
    private @Nullable Throwable failure;
    /** Whether it is worth while to open the journal again after the failure: nothing was said against the disk. */
    private boolean isReopenable;

    private boolean deadSpaceGrew = true;

    /** A record that becomes visible when its group is synced. What {@code a} and {@code b} are depends on the type. */
    private record Staged(RecordType type, SegmentSlice run, long a, long b, int offset, int length) {}

    GroupWriter(Directory directory, BackgroundTasks chores, SegmentSupply supply, RecoveredJournal recovered) {
        this.directory = directory;
        this.journalId = recovered.identity().journalId();
        this.chores = chores;
        this.supply = supply;
        this.markFile = recovered.markFile();
        this.segments = recovered.segments();
        this.active = recovered.active();
        this.activeFile = recovered.activeFile();
        group.begin(active.number, active.end, active.chain);
    }

    /** The segments that hold the journal, the one that is written to among them, as the last synced group left them. */
    NavigableMap<Long, Segment> segments() {
        return segments;
    }

    Segment active() {
        return active;
    }

    /** Throws if an earlier write failed. */
    void checkOpen() {
        if (failure != null) {
            throw new JournalLatchedException(directory.path(), failure);
        }
    }

    boolean isLatched() {
        return failure != null;
    }

    /** Whether a failure has latched it that opening the journal again may put right. */
    boolean isReopenable() {
        return failure != null && isReopenable;
    }

    /** Whether it is latched shut because another process has opened the journal. */
    boolean isTakenOver() {
        return failure instanceof TakenOverException;
    }

    /** Latches it after something else than a write has failed, with what is staged half done. */
    void abandon(Throwable cause) {
        if (failure == null) {
            failure = cause;
            isReopenable = true;
        }
    }

    /** Whether there may be more dead space in sealed segments than when this was last set to false. */
    boolean deadSpaceGrew() {
        return deadSpaceGrew;
    }

    void deadSpaceIsKnown() {
        deadSpaceGrew = false;
    }

    /** Stages an atomic write whose {@code payload} has {@code payloadBytes} bytes. */
    void putEvents(EventStream stream, long first, long last, Payload payload, int payloadBytes, boolean urgent) {
        int bodyBytes = RecordType.EVENTS.leastBodyBytes() + payloadBytes;
        SegmentSlice run = runFor(stream, bodyBytes, urgent);
        put(run, first, last, RecordType.EVENTS, bodyBytes, body -> {
            body.putLong(first).putInt((int) (last - first));
            payload.putInto(body);
        });
    }

    /** Stages what is to be kept of a stream whose events are deleted up to {@code deletedTo}. */
    void putState(EventStream stream, long highest, long deletedTo) {
        SegmentSlice run = runFor(stream, RecordType.STATE.leastBodyBytes(), true);
        put(
                run,
                highest,
                deletedTo,
                RecordType.STATE,
                RecordType.STATE.leastBodyBytes(),
                body -> body.putLong(highest).putLong(deletedTo));
        stream.stagedDeletedTo = deletedTo;
    }

    /** Stages that the journal no longer consists of {@code segment}. */
    void putRemoved(Segment segment) {
        ensureRoom(RecordFormat.OVERHEAD_BYTES + RecordType.REMOVED.leastBodyBytes(), 0, true);
        putRecord(RecordType.REMOVED, 0, RecordType.REMOVED.leastBodyBytes(), body -> body.putLong(segment.number));
        segment.isRemoved = true;
    }

    private void put(SegmentSlice run, long a, long b, RecordType type, int bodyBytes, Payload body) {
        int offset = putRecord(type, run.number, bodyBytes, body);
        staged.add(new Staged(type, run, a, b, offset, group.end() - offset));
    }

    /** Puts a record to the group, or none of it if that fails. */
    private int putRecord(RecordType type, int number, int bodyBytes, Payload body) {
        try {
            body.putInto(group.beginRecord(type, number, bodyBytes));
            return group.endRecord();
        } catch (IOException e) {
            throw latch(e, true);
        }
    }

    /** Writes a part of a group, unless somebody else writes to the journal. */
    private void writeAlone(ByteBuffer bytes, int offset) throws IOException {
        markFile.checkAlone();
        activeFile.write(bytes, offset);
    }

    /** The run of the stream in the segment that has room for a record of it, defined there if it is its first. */
    private SegmentSlice runFor(EventStream stream, int bodyBytes, boolean urgent) {
        int definitionBytes = RecordFormat.OVERHEAD_BYTES + MOST_UTF8_BYTES * stream.persistenceId.length();
        int recordBytes = RecordFormat.OVERHEAD_BYTES + bodyBytes;
        ensureRoom(recordBytes + (isInActive(stream.activeRun) ? 0 : definitionBytes), definitionBytes, urgent);
        SegmentSlice run = stream.activeRun;
        if (run != null && isInActive(run)) {
            return run;
        }
        byte[] name = stream.persistenceId.getBytes(StandardCharsets.UTF_8);
        run = active.newRun(stream);
        stream.activeRun = run;
        putRecord(RecordType.DEFINE, run.number, name.length, body -> body.put(name));
        active.overheadBytes += RecordFormat.OVERHEAD_BYTES + name.length;
        return run;
    }

    private boolean isInActive(@Nullable SegmentSlice run) {
        return run != null && run.segment == active;
    }

    /**
     * Sees to it that {@code bytes} can be put to the group, in the next segment if need be.
     *
     * @param definitionBytes what a definition of the persistence id takes, which a next segment needs
     */
    private void ensureRoom(int bytes, int definitionBytes, boolean urgent) {
        checkOpen();
        if (group.sizeBytes() > 0 && (long) group.sizeBytes() + bytes > FULL_GROUP_BYTES) {
            flush();
        }
        if ((long) group.end() + bytes > active.sizeBytes) {
            flush();
            beginSegment(Math.addExact(bytes, definitionBytes), urgent);
        }
    }

    /** Seals the active segment and begins the next one; its header goes to disk together with its first records. */
    private void beginSegment(int bytes, boolean urgent) {
        Segment sealed = active;
        long number = sealed.number + 1;
        List<Segment> members =
                segments.values().stream().filter(member -> !member.isRemoved).toList();
        int rosterBytes = members.size() * RecordFormat.ROSTER_ENTRY_BYTES;
        int overheadBytes = SegmentHeader.BYTES + RecordFormat.OVERHEAD_BYTES + rosterBytes;
        try {
            markFile.checkAlone(); // Another's file may have the name that the next one gets.
            DataFile file = supply.take(number, overheadBytes, bytes, urgent);
            int sizeBytes = Math.toIntExact(file.sizeBytes());
            closeSealed();
            activeFile = file;
            active = new Segment(number, sizeBytes);
        } catch (TakenOverException e) {
            throw latch(e, false);
        } catch (IOException e) {
            throw JournalLatchedException.forNow(directory.path(), e); // Nothing has changed.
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
        chores.add(
                "write the index of segment " + sealed.number, () -> SegmentIndex.write(directory, journalId, sealed));
        supply.order(number + 1);
    }

    private void closeSealed() {
        try {
            activeFile.close();
        } catch (IOException e) {
            // All that is in it was synced.
        }
    }

    /** Makes all that is staged durable and then visible. */
    void flush() {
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
            markFile.checkAlone(); // Before anything is acknowledged: whoever opened the journal until now has read it.
            active.end = group.end();
            active.chain = group.chain();
            publish();
            markFile.write(synced());
        } catch (IOException | RuntimeException e) {
            throw latch(e, !isForcing);
        }
        group.begin(active.number, active.end, active.chain);
    }

    private SyncCheckpoint synced() {
        return new SyncCheckpoint(active.number, active.end, active.chain);
    }

    private void publish() {
        for (Staged record : staged) {
            SegmentSlice run = record.run;
            EventStream stream = run.stream;
            if (record.type == RecordType.EVENTS) {
                long deletedTo = stream.deletedTo();
                long before = run.liveBytes(deletedTo);
                stream.add(run, record.a, record.b, record.offset, record.length);
                run.segment.liveBytes += run.liveBytes(deletedTo) - before;
            } else {
                publishState(run, record.a, record.b);
            }
        }
        staged.clear();
    }

    private void publishState(SegmentSlice run, long highest, long deletedTo) {
        deadSpaceGrew = true;
        EventStream stream = run.stream;
        long before = stream.deletedTo();
        run.stateHighest = highest;
        run.stateDeletedTo = deletedTo;
        for (SegmentSlice held : stream.liveRuns()) {
            held.segment.liveBytes += held.liveBytes(deletedTo) - held.liveBytes(before);
        }
        stream.raise(highest, deletedTo);
        stream.dropDeadRuns();
        if (stream.stateRun != null) {
            stream.stateRun.segment.liveBytes -= run.stateBytes();
        }
        stream.stateRun = run;
        run.segment.liveBytes += run.stateBytes();
    }

    private JournalLatchedException latch(Exception cause, boolean isWorthAnotherTry) {
        failure = cause;
        isReopenable = isWorthAnotherTry && !(cause instanceof TakenOverException);
        if (cause instanceof TakenOverException takenOver) {
            noteRival(takenOver);
        }
        return new JournalLatchedException(directory.path(), cause);
    }

    /** Events that were acknowledged may be lost if either has written where the other had. */
    private void noteRival(TakenOverException takenOver) {
        try {
            boolean isOtherIntact = !group.hasWritten()
                    || (takenOver.mark().isPresent()
                            && ConcurrentWriters.isIntact(
                                    activeFile, active.number, takenOver.mark().get()));
            if (!isOtherIntact || !ConcurrentWriters.isIntact(activeFile, active.number, synced())) {
                ConcurrentWriters.note(directory);
            }
        } catch (IOException e) {
            takenOver.addSuppressed(e);
        }
    }

    void close() throws IOException {
        try {
            if (failure == null) {
                flush();
            }
        } finally {
            try {
                if (failure == null) {
                    markFile.close(synced());
                } else {
                    markFile.abandon();
                }
            } finally {
                activeFile.close();
            }
        }
    }

    /** Puts the bytes of events where they are asked for. */
    @FunctionalInterface
    interface Payload {
        void putInto(GroupBuffer target) throws IOException;
    }
}
