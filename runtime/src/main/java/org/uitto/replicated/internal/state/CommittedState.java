package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.Omission;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.EntryMetadata;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LineageFormat;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.Inside;
import org.uitto.replicated.internal.codec.PerTermEventSchemas;
import org.uitto.replicated.internal.codec.SchemaHistory;
import org.uitto.replicated.internal.codec.UnknownDataTracker;
import org.uitto.replicated.internal.codec.UnknownDataTracker.Extent;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.StateChecksum;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.SessionEntry;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.HandledCommand.Proposed;
import org.uitto.store.internal.snapshot.SnapshotFolders;
import org.uitto.store.internal.snapshot.SnapshotManifest;

/**
 * Applies committed entries to the state machine and the sessions of a replica. A snapshot contains both.
 */
public final class CommittedState<Event, State> {
    private static final byte[] NO_BYTES = {};

    private final StateMachine<?, Event, State> machine;
    private final EntityAddressing entities;
    private final ValueCodec codec;
    private final Consumer<Omission> omissionListener;
    private final Consumer<Omission> partSkipper = this::skipPart;
    private final Input entry = new Input();

    /** Events that are deserialized but not applied yet. Empty between calls. */
    private final List<Event> pendingEvents = new ArrayList<>();

    /** An event that is deserialized ahead of its turn, and the position after it in its entry. */
    private record Decoded<Event>(Optional<Event> event, int endPosition) {}

    private final Queue<Decoded<Event>> decoded = new ArrayDeque<>();
    private boolean isDiscarded;

    private Erasures erasures = Erasures.NONE;
    private NoOpObserver noOpObserver = (array, offset, length) -> {};
    private Runnable roomCheck = () -> {};
    private State state;
    private Sessions sessions = new Sessions();
    private PerTermEventSchemas schemas = PerTermEventSchemas.NONE;
    private final SchemaHistory earlierSchemas = new SchemaHistory();
    private UnknownDataTracker skipped = new UnknownDataTracker();
    private Lineage lineage = Lineage.UNKNOWN;
    private long index;
    private long replayEndsAtIndex;
    private long releaseIndex;
    private Optional<NodeId> leader = Optional.empty();

    /** Observes no-op entries, each after all preceding entries have been applied. */
    public interface NoOpObserver {
        /**
         * Receives the entry's body as {@code length} bytes of {@code array} from {@code offset}, valid only during the
         * call.
         */
        void applied(byte[] array, int offset, int length);
    }

    /**
     * Starts with the empty state.
     *
     * @param omissionListener called once for each field, constant or class that this node does not know
     */
    public CommittedState(
            StateMachine<?, Event, State> machine, ValueCodec codec, Consumer<Omission> omissionListener) {
        this.machine = machine;
        this.entities = machine.addressing();
        this.state = machine.emptyState();
        this.codec = codec;
        this.omissionListener = omissionListener;
    }

    /** Sets the observer of no-op entries. */
    public void observe(NoOpObserver observer) {
        noOpObserver = observer;
    }

    /** Sets the check that runs while the data from the disk or a leader's snapshot is loaded. It throws if the heap is exhausted. */
    public void checkRoomWith(Runnable check) {
        roomCheck = check;
    }

    /** Returns whether the entries that the log had at startup are still being applied. */
    public boolean isReplaying() {
        return index <= replayEndsAtIndex;
    }

    /** Releases the state, because it does not fit into memory or its store has failed. */
    public void discard() {
        state = machine.emptyState();
        isDiscarded = true;
        decoded.clear();
        passToStore();
    }

    public boolean isDiscarded() {
        return isDiscarded;
    }

    /** Lets the store write the changes of the state, and forgets those that it has written. */
    public void passToStore() {
        StateStore<State> store = machine.store();
        if (store != null) {
            state = store.onCommitted(state);
        }
    }

    /** Returns the store, if the state is on disk. */
    public Optional<StateStore<State>> diskStore() {
        return Optional.ofNullable(machine.store()).filter(store -> store.isOnDisk(state));
    }

    public FailedEntities failedEntities() {
        return machine.inspector().failures(state);
    }

    /** Returns whether the state can be compared with that of other replicas, which may run other code. */
    public boolean isComparable() {
        return !isDiscarded
                && skipped.isEmpty()
                && (!hasState() || machine.checksum(state).isPresent());
    }

    /** Returns the whole state; or, if that is on disk, the sample with this number. */
    public CompletionStage<StateStore.Sample<State>> sample(int number) {
        return diskStore()
                .map(store -> store.sample(state, number))
                .orElseGet(() -> CompletableFuture.completedFuture(new StateStore.Sample<>(state, true)));
    }

    /** Prepares a task for another thread that computes the checksum of the sessions and the state, which must be comparable and non-null. */
    public CompletionStage<Supplier<StateChecksum>> checksum(int sampleNumber) {
        byte[] sessionBytes = sessionBytes();
        return sample(sampleNumber).thenApply(sample -> {
            Optional<StateMachine.Checksum> checksum = machine.checksum(sample.state());
            return () -> {
                try {
                    StateChecksum sum = checksum.isEmpty()
                            ? new StateChecksum("", "unreadable")
                            : checksum.get().compute(sessionBytes);
                    return sample.isComplete() ? sum : new StateChecksum(sum.checksum(), sum.schema() + "-sample");
                } catch (KryoSerializationException e) {
                    throw new CompletionException(e);
                }
            };
        });
    }

    /** Returns what the digest in a status covers. */
    CompletionStage<SnapshotCodec.Content> sampledContent() {
        byte[] sessionBytes = sessionBytes();
        return sample(0)
                .thenApply(sample -> new SnapshotCodec.Content(
                        sessionBytes, machine.snapshot(sample.state()).orElseThrow()));
    }

    /** Returns whether only the log and the previous snapshot can keep the data of failed entities, so that no snapshot may be taken. */
    boolean needsLogForFailedEntities() {
        return hasState() && machine.snapshot(state).isEmpty();
    }

    public State state() {
        return state;
    }

    /** Returns whether the state is non-null. It may be null before the first event. */
    public boolean hasState() {
        return state != null;
    }

    public Sessions sessions() {
        return sessions;
    }

    /** Returns the entities that the applied entries have erased. */
    public Erasures erasures() {
        return erasures;
    }

    /**
     * Returns the entity of the serialized event at the position of {@code events}, and advances past the event. May be
     * called by any thread, with a codec of its own.
     */
    public Optional<String> entityOf(Input events, ClassShapes writtenAs, ValueCodec reader) {
        int start = events.position();
        Optional<Object> event;
        try {
            event = Optional.of(reader.read(events, writtenAs, omission -> {}));
        } catch (CodecException e) {
            event = placeholder(events, start, writtenAs);
        }
        return event.flatMap(entities::entityOf);
    }

    /** Returns the lineage of the applied entries. */
    public Lineage lineage() {
        return lineage;
    }

    /** Returns the data that was skipped and is missing from the state. */
    public UnknownDataTracker skipped() {
        return skipped;
    }

    /** Returns the index of the last applied entry; 0 before the first. */
    public long index() {
        return index;
    }

    /** Sets the remote leader whose classes write the next entries; empty if unknown. */
    public void setLeader(Optional<NodeId> newLeader) {
        leader = newLeader;
    }

    /**
     * Sets the last index of the log at startup. Entries up to it may have been written with other versions of the
     * classes.
     */
    public void setReplayEnd(long lastIndex) {
        replayEndsAtIndex = lastIndex;
    }

    /**
     * Applies committed entries.
     *
     * @param leadership this node's leadership, if any; it supplies the precomputed state after each command that it
     *     has handled
     */
    public void apply(EntryBatch batch, @Nullable LeaderTermState<?, Event, State> leadership) throws CodecException {
        if (batch.firstIndex() <= replayEndsAtIndex) {
            roomCheck.run();
        }
        codec.beginBatch();
        try {
            applyEach(batch, leadership);
            applyPending();
        } finally {
            pendingEvents.clear();
            codec.endBatch();
        }
    }

    private void applyEach(EntryBatch batch, @Nullable LeaderTermState<?, Event, State> leadership)
            throws CodecException {
        boolean handledHere = leadership != null && batch.term() == leadership.term();
        @Nullable LeaderTermState<?, Event, State> handler = handledHere ? leadership : null;
        index = batch.firstIndex() - 1;
        enterTerm(batch.term());
        batch.payloads().forEach((kind, array, offset, length) -> {
            index++;
            switch (kind) {
                case EVENTS -> {
                    if (handler != null) {
                        Proposed<Event, State> proposed = handler.committed();
                        record(proposed.entry);
                        state = proposed.stateAfter;
                        for (Event event : Inside.events(proposed.effect)) {
                            recordIfErasure(event);
                        }
                    } else {
                        entry.setBuffer(array, offset, length);
                        record(CommandEntry.read(entry));
                        readEvents();
                    }
                }
                case SESSION_OPENED -> {
                    sessions.open(index, SessionEntry.read(array, offset, length));
                    if (handler != null) {
                        handler.onSessionOpened(index);
                    }
                }
                case NO_OP -> {
                    applyPending();
                    schemas = schemas.and(schemasIn(array, offset, length));
                    if (length > 0) {
                        correctedTimeIn(metadata(array, offset, length)).ifPresent(sessions::setTimeBack);
                    }
                    lineage = lineageAfter(lineage, batch.term(), index, array, offset, length);
                    noOpObserver.applied(array, offset, length);
                }
                case CONFIGURATION -> {}
            }
        });
    }

    /**
     * Reads the events in the rest of {@link #entry}. Unless data was skipped, they are applied together with the rest
     * of the batch.
     */
    private void readEvents() throws CodecException {
        while (!entry.end()) {
            Optional<Event> event = event(schemas, index);
            if (event.isPresent()) {
                recordIfErasure(event.get());
            }
            if (event.isPresent() && skipped.isEmpty()) {
                pendingEvents.add(event.get());
            } else {
                applyPending();
                state = after(state, event);
            }
        }
    }

    /** Returns the index at which the state last dropped the entities of a split; 0 if it has not since the start. */
    long releaseIndex() {
        return releaseIndex;
    }

    private void recordIfErasure(Event event) {
        if (entities.impactOf(event) == EntityAddressing.Impact.DROPS_COPIES) {
            releaseIndex = index;
        }
        Erasures next = erasures.after(entities, event, index);
        if (!next.equals(erasures)) {
            erasures = next;
            sessions.excludeRepliesFromSnapshots();
        }
    }

    private void applyPending() {

        state = machine.apply(state, pendingEvents);
        pendingEvents.clear();
    }

    private void record(CommandEntry command) throws CodecException {
        sessions.record(command);
        schemas = schemas.and(command.schemasAfterReply(codec));
    }

    private void enterTerm(long term) {
        if (term != schemas.term()) {
            earlierSchemas.add(schemas);
        }
        schemas = schemas.at(term);
    }

    /** Returns the schemas of the events in the log, by term. */
    public Map<Long, ClassShapes> schemasByTerm() {
        return earlierSchemas.with(schemas);
    }

    /** Returns the schemas of the terms before that of {@link #schemas()}. */
    public SchemaHistory earlierSchemas() {
        return earlierSchemas;
    }

    /** Returns the schemas in the metadata of a no-op entry. */
    private ClassShapes schemasIn(byte[] array, int offset, int length) throws CodecException {
        byte[] schemaBytes = length == 0
                ? NO_BYTES
                : metadata(array, offset, length)
                        .get(EntryMetadata.CLASS_SCHEMAS)
                        .orElse(NO_BYTES);
        return codec.readSchemas(schemaBytes, 0, schemaBytes.length);
    }

    private static Lineage lineageAfter(Lineage before, long term, long atIndex, byte[] array, int offset, int length)
            throws CodecException {
        return length == 0
                ? before
                : LineageFormat.after(before, new LogPosition(term, atIndex), metadata(array, offset, length));
    }

    private static EntryMetadata metadata(byte[] array, int offset, int length) throws CodecException {
        try {
            return EntryMetadata.ofBytes(array, offset, length);
        } catch (IllegalArgumentException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Returns the state that results once {@code uncommitted}, the rest of the log, is committed too. */
    public SpeculativeState<State> speculate(List<EntryBatch> uncommitted) throws CodecException {
        Speculation speculation = new Speculation(false);
        speculation.run(uncommitted);
        return new SpeculativeState<>(
                speculation.speculativeState, speculation.timeMillis, speculation.speculativeLineage);
    }

    /** Returns the events of the entries that are applied or speculated on next, and keeps them for that. */
    public List<Event> decodeAhead(List<EntryBatch> next) {
        decoded.clear();
        codec.beginBatch();
        try {
            new Speculation(true).run(next);
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // The entry fails again when it is applied.
        } finally {
            codec.endBatch();
        }
        List<Event> events = new ArrayList<>(decoded.size());
        decoded.forEach(each -> each.event().ifPresent(events::add));
        return events;
    }

    /** Applies uncommitted entries speculatively, without changing the committed state. */
    private final class Speculation {

        private Lineage speculativeLineage = lineage;
        private State speculativeState = state;
        private PerTermEventSchemas speculativeSchemas = schemas;
        private long timeMillis = sessions.timeMillis();
        private long index;

        private final boolean onlyDecodes;

        Speculation(boolean onlyDecodes) {
            this.onlyDecodes = onlyDecodes;
        }

        void run(List<EntryBatch> batches) throws CodecException {
            for (EntryBatch batch : batches) {
                index = batch.firstIndex() - 1;
                speculativeSchemas = speculativeSchemas.at(batch.term());
                batch.payloads().forEach(this::apply);
            }
        }

        private void apply(EntryKind kind, byte[] array, int offset, int length) throws CodecException {
            index++;
            switch (kind) {
                case EVENTS -> {
                    entry.setBuffer(array, offset, length);
                    CommandEntry command = CommandEntry.read(entry);
                    speculativeSchemas = speculativeSchemas.and(command.schemasAfterReply(codec));
                    timeMillis = Math.max(timeMillis, command.timeMillis());
                    while (onlyDecodes && !entry.end()) {
                        decoded.add(new Decoded<>(decode(speculativeSchemas, index), entry.position()));
                    }
                    speculativeState = afterEvents(speculativeState, speculativeSchemas, index);
                }
                case SESSION_OPENED -> {
                    SessionEntry opening = SessionEntry.read(array, offset, length);
                    timeMillis = Math.max(timeMillis, opening.timeMillis());
                }
                case NO_OP -> {
                    speculativeSchemas = speculativeSchemas.and(schemasIn(array, offset, length));
                    speculativeLineage =
                            lineageAfter(speculativeLineage, speculativeSchemas.term(), index, array, offset, length);
                }
                case CONFIGURATION -> {}
            }
        }
    }

    /** Returns the state after applying the events in the rest of {@link #entry} to {@code before}. */
    private State afterEvents(State before, PerTermEventSchemas writtenAs, long atIndex) throws CodecException {
        State after = before;
        while (!entry.end()) {
            after = after(after, event(writtenAs, atIndex));
        }
        return after;
    }

    private Optional<Event> event(PerTermEventSchemas writtenAs, long atIndex) throws CodecException {
        Decoded<Event> ahead = decoded.poll();
        if (ahead == null) {
            return decode(writtenAs, atIndex);
        }
        entry.setPosition(ahead.endPosition());
        return ahead.event();
    }

    /** Reads the next event; empty if it comes from a newer version of the application. */
    @SuppressWarnings("unchecked")
    private Optional<Event> decode(PerTermEventSchemas writtenAs, long atIndex) throws CodecException {
        int start = entry.position();
        try {
            return Optional.of((Event) codec.read(entry, writtenAs.schemas(), partSkipper));
        } catch (CodecException e) {
            // A class that a running leader knows indicates a rolling update: then this node should not lead.
            boolean isFromNewerLeader = e.unknown().isPresent() && atIndex > replayEndsAtIndex;
            Optional<Object> placeholder =
                    isFromNewerLeader ? Optional.empty() : placeholder(entry, start, writtenAs.schemas());
            if (placeholder.isEmpty()) {
                skip(Extent.EVENTS, unknownIn(e, atIndex));
            }
            return (Optional<Event>) placeholder;
        }
    }

    /** Offers the state machine the unreadable value between {@code start} and the position of {@code from}; see {@link ValueCodec} for its layout. */
    private Optional<Object> placeholder(Input from, int start, ClassShapes writtenAs) {
        Input value = new Input(from.getBuffer(), start, from.position() - start);
        if (entities.equals(EntityAddressing.NONE) || value.readInt() != codec.kryoIdentifier()) {
            return Optional.empty();
        }
        String manifest = String.valueOf(value.readString());
        return value.readInt() == value.limit() - value.position()
                ? entities.placeholder(manifest, value, writtenAs)
                : Optional.empty();
    }

    /**
     * Returns what this node's classes lack to read a value, or rethrows the failure. A value that a running leader has
     * written is valid for its classes, so any rejection here counts as a version mismatch. A value from before this
     * node started was rejected by newer classes, which is an error.
     */
    private Omission unknownIn(CodecException failure, long atIndex) throws CodecException {
        Optional<Omission> unknown = failure.unknown();
        if (unknown.isEmpty() && failure.isRefusal() && atIndex > replayEndsAtIndex) {
            return Omission.ofAnything(String.valueOf(failure.getMessage()));
        }
        return unknown.orElseThrow(() -> failure);
    }

    private void skipPart(Omission omission) {
        skip(Extent.PARTS, omission);
    }

    private void skip(Extent extent, Omission omission) {
        if (skipped.record(extent, omission, leader)) {
            omissionListener.accept(omission);
        }
    }

    /**
     * Applies an event. After an event was skipped, later events that fail because they depend on it are skipped too.
     */
    private State after(State before, Optional<Event> event) {
        try {
            return event.isEmpty() || skipped.isStateless() ? before : machine.apply(before, List.of(event.get()));
        } catch (Throwable e) {
            if (!skipped.isBehind()) {
                throw e;
            }
            skip(
                    Extent.EVENTS,
                    Omission.ofAnything(
                            "events that depend on those (" + ApplicationExceptionPolicy.describe(e) + ")"));
            return before;
        }
    }

    /** Returns the content of a snapshot of the current state, which must be non-null. */
    CompletionStage<SnapshotCodec.Content> content(SnapshotFolders folders) {
        byte[] sessionBytes = sessionBytes();
        if (diskStore().isEmpty()) {
            return CompletableFuture.completedFuture(new SnapshotCodec.Content(
                    sessionBytes, machine.snapshot(state).orElseThrow()));
        }
        String folder = folders.reserve(index);
        return diskStore().orElseThrow().save(state, folders.path(folder)).thenApply(saved -> {
            SnapshotCodec.Content content = new SnapshotCodec.Content(sessionBytes, saved.value());
            return saved.folder().isEmpty()
                    ? content
                    : content.withManifest(new SnapshotManifest(folder, saved.files()));
        });
    }

    private byte[] sessionBytes() {
        Output output = new Output(256, -1);
        sessions.write(output);
        return output.toBytes();
    }

    /** Returns the schemas of the events in the term of {@link #index()}. */
    public PerTermEventSchemas schemas() {
        return schemas;
    }

    /** Replaces the empty state with one that the group has inherited. No entry may have been applied. */
    public void inherit(Object inherited) {
        state = machine.restore(inherited);
        passToStore();
    }

    /** Replaces the state and the sessions with those of a snapshot at {@code position}. */
    public void restore(LogPosition position, SnapshotBytes bytes) throws CodecException {
        SnapshotCodec layout = new SnapshotCodec(codec);
        SnapshotCodec.Opened snapshot = layout.open(bytes);
        restoreHeader(position, snapshot);
        state = machine.emptyState(); // Releases the old state first, because two may not fit into memory.
        try {
            state = machine.restore(layout.readState(snapshot.beforeEachRead(roomCheck), partSkipper));
        } catch (CodecException e) {
            skip(Extent.STATE, unknownIn(e, index));
        }
    }

    /** Like {@link #restore(LogPosition, SnapshotBytes)}, after the store has opened the snapshot. */
    public void restore(LogPosition position, OpenedSnapshot snapshot) throws CodecException {
        restoreHeader(position, snapshot.header);
        snapshot.omissions.forEach(partSkipper);
        state = machine.restore(snapshot.state);
    }

    private void restoreHeader(LogPosition position, SnapshotCodec.Opened snapshot) throws CodecException {
        isDiscarded = false;
        sessions = snapshot.sessions();
        EntryMetadata metadata = snapshot.metadata();
        metadata.get(EntryMetadata.SESSION_OWNERS).ifPresent(sessions::restoreOwners);
        // A snapshot from Uitto 0.2 has no lineage; the one that was applied here describes a prefix of it.
        lineage =
                metadata.get(EntryMetadata.LINEAGE).map(LineageFormat::ofBytes).orElse(lineage);
        erasures = metadata.get(EntryMetadata.ERASURES).map(Erasures::ofBytes).orElse(Erasures.NONE);
        Optional<byte[]> logSchemas = metadata.get(EntryMetadata.LOG_SCHEMAS);
        schemas = logSchemas.isEmpty()
                ? PerTermEventSchemas.unknown(position.term())
                : PerTermEventSchemas.ofBytes(logSchemas.get(), codec);
        earlierSchemas.restore(metadata.get(EntryMetadata.EARLIER_LOG_SCHEMAS), schemas, codec);
        skipped = new UnknownDataTracker();
        index = position.index();
        for (Omission omission : UnknownDataTracker.omissions(
                metadata.get(EntryMetadata.OMISSIONS).orElse(NO_BYTES))) {
            Extent missing = omission.part().isEmpty()
                    ? Extent.EVENTS
                    : Extent.PARTS; // An unknown class means that whole events are missing.
            skip(codec.canRepresent(omission) ? Extent.STATE : missing, omission);
        }
    }

    /** Returns the time to which an entry with this metadata sets the group's time back, if it does. */
    private static Optional<Long> correctedTimeIn(EntryMetadata metadata) {
        return metadata.get(EntryMetadata.TIME_SET_BACK)
                .map(bytes -> ByteBuffer.wrap(bytes).getLong());
    }
}
