package org.uitto.journal.segment;

import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.uitto.journal.segment.internal.format.FileNames;
import org.uitto.journal.segment.internal.format.RecordFormat;
import org.uitto.journal.segment.internal.index.EventStream;
import org.uitto.journal.segment.internal.recovery.JournalInitializer;
import org.uitto.journal.segment.internal.recovery.Recovery;
import org.uitto.journal.segment.internal.repair.LostEvents;
import org.uitto.journal.segment.internal.write.BackgroundTasks;
import org.uitto.journal.segment.internal.write.Cleaner;
import org.uitto.journal.segment.internal.write.GroupWriter;
import org.uitto.journal.segment.internal.write.RecoveredJournal;
import org.uitto.journal.segment.internal.write.SegmentAllocator;
import org.uitto.journal.segment.internal.write.WriterConflictMarker;

/**
 * A journal of events in the segment files of one directory. All operations are synchronous. {@link #append},
 * {@link #delete}, {@link #commit}, {@link #clean} and {@link #close} must be called by a single writer thread;
 * {@link #highestSequenceNr} and {@link #replay} may be called by any thread and see committed data.
 *
 * <p>Appends and deletions are durable when {@link #commit} returns, and possibly earlier.
 */
@InternalApi
public final class SegmentStore implements Closeable {
    private final Directory directory;
    private final ConcurrentHashMap<String, EventStream> streams;
    private final BackgroundTasks background;
    private final SegmentAllocator allocator;
    private final GroupWriter writer;
    private final Cleaner cleaner;
    private LostEvents lost = LostEvents.NONE;

    private SegmentStore(
            Directory directory,
            StoreSettings settings,
            BackgroundTasks background,
            Consumer<String> warnings,
            RecoveredJournal recovered) {
        this.directory = directory;
        this.streams = recovered.streams();
        this.background = background;
        this.allocator = new SegmentAllocator(directory, settings, background, warnings);
        this.writer = new GroupWriter(directory, background, allocator, recovered);
        this.cleaner = new Cleaner(directory, writer, background, allocator, warnings, settings.segmentSizeBytes());
        recovered
                .spare()
                .ifPresentOrElse(allocator::useSpare, () -> allocator.preallocate(recovered.active().number + 1));
    }

    /**
     * Opens the journal in {@code directory}, or creates one. Truncates a torn tail, which was never acknowledged.
     *
     * @param background runs the tasks that no write waits for; it is given one task at a time
     * @param warnings receives messages about recovery, and about the disk becoming full or having space again
     * @throws JournalRefusedException if the directory is in use, belongs to another owner or has a newer format
     * @throws JournalDamagedException if acknowledged data is corrupt or missing
     */
    public static SegmentStore open(
            Directory directory, StoreSettings settings, Executor background, Consumer<String> warnings)
            throws IOException {
        directory.lock();
        try {
            BackgroundTasks queue = new BackgroundTasks(background, warnings);
            RecoveredJournal recovered = new Recovery(directory, settings, queue, warnings).run();
            SegmentStore store = new SegmentStore(directory, settings, queue, warnings, recovered);
            store.readLost();
            return store;
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    /**
     * Locks the directory and checks that it can hold a journal, without reading events. The caller must close the
     * directory.
     *
     * @throws JournalRefusedException if the directory is in use, or holds something else or a journal of a newer
     *     format
     * @throws JournalDamagedException if corruption is evident without reading events
     */
    public static void check(Directory directory) throws IOException {
        directory.lock();
        try {
            List<String> names = directory.list();
            FileNames.failIfRepairInterrupted(directory, names);
            WriterConflictMarker.failIfMarked(directory, names);
            JournalInitializer.readIdentity(directory);
        } catch (IOException | RuntimeException e) {
            directory.close();
            throw e;
        }
    }

    private void readLost() throws IOException {
        try (Replay replay = new Replay(directory, streams.get(LostEvents.PERSISTENCE_ID), 1, Long.MAX_VALUE)) {
            Optional<StoredEvents> recorded = replay.next();
            lost = recorded.isPresent() ? LostEvents.fromBytes(recorded.get().payload()) : LostEvents.NONE;
        }
    }

    /**
     * Stages an atomic write for the next {@link #commit}.
     *
     * @return the reason if the write is refused; otherwise empty
     * @throws JournalLatchedException if this or an earlier write to the disk failed
     */
    public Optional<JournalException> append(EventWrite write) {
        if (write.persistenceId().equals(LostEvents.PERSISTENCE_ID)) {
            return Optional.of(new JournalRefusedException("A persistence id must not begin with a NUL character"));
        }
        Optional<JournalException> refusal = refusal(write.persistenceId());
        return refusal.isPresent() ? refusal : stage(write);
    }

    private Optional<JournalException> refusal(String persistenceId) {
        if (!streams.containsKey(persistenceId)
                && !StandardCharsets.UTF_8.newEncoder().canEncode(persistenceId)) {
            return Optional.of(
                    new JournalRefusedException("Persistence id \"" + persistenceId + "\" contains an unpaired"
                            + " surrogate, as String.substring can leave one, so its events would not be found after"
                            + " a restart. Give the actor an id that is valid Unicode."));
        }
        return lost.isNone() ? Optional.empty() : lost.refusal(directory, persistenceId, deletedTo(persistenceId));
    }

    /** Stages the record of lost events. Called once, when a repair creates this journal. */
    void recordLost(LostEvents recorded) throws IOException {
        stage(new EventWrite(LostEvents.PERSISTENCE_ID, 1, 1, List.of(recorded.toBytes())));
    }

    /** Stages events that a repair copies, even if their persistence id is refused. */
    void copyIn(EventWrite write) {
        Optional<JournalException> refused = stage(write);
        if (refused.isPresent()) {
            throw refused.get();
        }
    }

    /** Stages the sequence numbers of a persistence id when a repair creates this journal. */
    void restore(String persistenceId, long highest, long deletedTo) {
        writer.putState(streams.computeIfAbsent(persistenceId, EventStream::new), highest, deletedTo);
    }

    private Optional<JournalException> stage(EventWrite write) {
        writer.checkOpen();
        long payloadBytes = write.payloadBytes();
        if (payloadBytes > RecordFormat.MAX_RECORD_BYTES - RecordFormat.EVENTS_PAYLOAD - RecordFormat.CHAIN_BYTES) {
            return Optional.of(new RecordTooLargeException(write.persistenceId(), payloadBytes));
        }
        EventStream stream = streams.computeIfAbsent(write.persistenceId(), EventStream::new);
        Optional<JournalException> conflict = conflict(stream, write);
        if (conflict.isPresent()) {
            return conflict;
        }
        try {
            writer.putEvents(
                    stream,
                    write.firstSequenceNr(),
                    write.lastSequenceNr(),
                    target -> {
                        for (byte[] chunk : write.payload()) {
                            target.put(chunk);
                        }
                    },
                    (int) payloadBytes,
                    false);
        } catch (JournalFullException e) {
            stream.refusedFrom = write.firstSequenceNr();
            return Optional.of(e);
        }
        stream.stagedHighest = write.lastSequenceNr();
        stream.refusedFrom = 0;
        return Optional.empty();
    }

    private Optional<JournalException> conflict(EventStream stream, EventWrite write) {
        if (write.firstSequenceNr() <= stream.stagedHighest) {
            return Optional.of(new SequenceConflictException("Sequence number " + write.firstSequenceNr()
                    + " of persistence id \"" + stream.persistenceId + "\" was written before; its highest is "
                    + stream.stagedHighest + ". Two actors use this persistence id at once: the later one must stop."));
        }
        if (stream.refusedFrom > 0 && write.firstSequenceNr() > stream.refusedFrom) {
            return Optional.of(new SequenceConflictException("Sequence number " + write.firstSequenceNr()
                    + " of persistence id \"" + stream.persistenceId + "\" would leave a gap, because "
                    + stream.refusedFrom + " was refused. The actor must recover before it persists again."));
        }
        return Optional.empty();
    }

    /**
     * Stages the deletion of a persistence id's events up to {@code toSequenceNr}, inclusive, or of all if that is
     * beyond the highest. The highest sequence number is kept.
     *
     * @return the reason if the deletion is refused; otherwise empty
     * @throws JournalLatchedException if this or an earlier write to the disk failed
     */
    public Optional<JournalException> delete(String persistenceId, long toSequenceNr) {
        writer.checkOpen();
        EventStream stream = streams.get(persistenceId);
        if (stream == null) {
            return Optional.empty();
        }
        long deletedTo = Math.min(toSequenceNr, stream.stagedHighest);
        if (deletedTo <= stream.stagedDeletedTo) {
            return Optional.empty();
        }
        try {
            writer.putState(stream, stream.stagedHighest, deletedTo);
            return Optional.empty();
        } catch (JournalFullException e) {
            return Optional.of(e);
        }
    }

    /**
     * Makes the staged operations durable and visible, with one write and one fsync if they fit into one group.
     * Includes a step of compaction when there is much dead space.
     *
     * @throws JournalLatchedException if this or an earlier write to the disk failed; it is then unknown which staged
     *     operations are stored
     */
    public void commit() {
        try {
            cleaner.stageStep();
            writer.flush();
            cleaner.afterFlush();
        } catch (RuntimeException e) {
            cleaner.failScrub(e);
            throw e;
        }
    }

    /**
     * Starts to remove the bytes of all deleted events from the files, by copying the live records to new ones, a few
     * with each {@link #commit}. An atomic write that is only partly deleted is kept whole.
     *
     * @param done completes when the old files are deleted; fails if the disk is full or fails, or the store is closed
     */
    public void scrub(CompletableFuture<Void> done) {
        cleaner.scrub(done);
    }

    /**
     * Returns whether the journal has stopped writing for a reason that casts no doubt on the disk's contents, such as
     * a write that failed before its fsync. After reopening, it continues from the durable state.
     */
    public boolean isReopenable() {
        return writer.isReopenable();
    }

    /**
     * Returns whether the journal is read-only until the process is restarted, because a write or an fsync failed
     * (fail-stop). False if another process has taken it over: if both were restarted for that, they would take it from
     * each other in turn.
     */
    public boolean isShut() {
        return writer.hasFailed() && !writer.isReopenable() && !writer.isTakenOver();
    }

    /** Stops writing after a failure, such as an OutOfMemoryError, that left a group partly staged. */
    public void abandon(Throwable cause) {
        writer.abandon(cause);
    }

    /** Returns whether {@link #clean} would reclaim disk space. */
    public boolean isCleaningDue() {
        return !writer.hasFailed() && cleaner.isDue();
    }

    /** Performs one bounded step of compaction, and commits the staged operations. */
    public void clean() {
        commit();
    }

    /**
     * Returns the highest sequence number ever stored for a persistence id; 0 if there is none.
     *
     * @throws JournalRefusedException if the persistence id contains an unpaired surrogate
     * @throws JournalDamagedException if it lost acknowledged events before the journal was repaired
     */
    public long highestSequenceNr(String persistenceId) {
        failIfRefused(persistenceId);
        return storedSequenceNr(persistenceId);
    }

    /** The sequence number up to which the events of a persistence id are deleted, inclusive; 0 if none are. */
    public long deletedTo(String persistenceId) {
        EventStream stream = streams.get(persistenceId);
        return stream == null ? 0 : stream.deletedTo();
    }

    private void failIfRefused(String persistenceId) {
        Optional<JournalException> refusal = refusal(persistenceId);
        if (refusal.isPresent()) {
            throw refusal.get();
        }
    }

    /**
     * Reads the events {@code from} to {@code to}, both inclusive, that are not deleted.
     *
     * @throws JournalDamagedException if the persistence id lost acknowledged events before the journal was repaired
     */
    public Replay replay(String persistenceId, long from, long to) {
        failIfRefused(persistenceId);
        @Nullable EventStream stream = streams.get(persistenceId);
        return new Replay(directory, stream, Math.max(1, from), to);
    }

    /**
     * Reads the events of several persistence ids in the order in which they were written; see {@link WriteOrderScan}.
     *
     * @param ranges the sequence numbers to read, by persistence id
     * @throws JournalDamagedException if a record is corrupt, or one of the ids lost events before a repair
     */
    public void scan(Map<String, WriteOrderScan.Range> ranges, WriteOrderScan.Visitor visitor) throws IOException {
        ranges.keySet().forEach(this::failIfRefused);
        new WriteOrderScan(directory, streams, visitor).run(ranges);
    }

    /** Returns a reader for the records at {@code locations}, which an earlier {@link #scan} has reported. */
    public RecordReader reader(List<RecordLocation> locations) {
        return new RecordReader(directory, streams, locations);
    }

    /** Like {@link #highestSequenceNr}, but also for a persistence id that is refused. */
    public long storedSequenceNr(String persistenceId) {
        EventStream stream = streams.get(persistenceId);
        return stream == null ? 0 : stream.highest();
    }

    /** Like {@link #storedSequenceNr}, but includes staged writes. Must be called by the writer thread. */
    public long stagedSequenceNr(String persistenceId) {
        EventStream stream = streams.get(persistenceId);
        return stream == null ? 0 : stream.stagedHighest;
    }

    /** Passes each persistence id that was ever written, and its highest sequence number, in no particular order. */
    public void forEachPersistenceId(ObjLongConsumer<String> consumer) {
        streams.forEach((persistenceId, stream) -> {
            long highest = stream.highest();
            if (highest > 0 && !persistenceId.equals(LostEvents.PERSISTENCE_ID)) {
                consumer.accept(persistenceId, highest);
            }
        });
    }

    /** Returns all persistence ids that were ever written, sorted. */
    public List<String> persistenceIds() {
        List<String> ids = new ArrayList<>();
        forEachPersistenceId((persistenceId, _) -> ids.add(persistenceId));
        return ids.stream().sorted().toList();
    }

    /** Returns the used bytes of all segments. Must be called by the writer thread. */
    public long sizeBytes() {
        return writer.segments().values().stream()
                .mapToLong(segment -> segment.end)
                .sum();
    }

    /** Writes the staged operations and unlocks the directory. */
    @Override
    public void close() throws IOException {
        cleaner.failScrub(new IllegalStateException(
                "The journal was closed before the deleted events were removed from its files"));
        try (directory;
                allocator) {
            background.await();
            writer.close();
        }
    }
}
