package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.io.Input;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryMetadata;
import org.uitto.log.Lineage;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.internal.codec.PerTermEventSchemas;
import org.uitto.replicated.internal.codec.SchemaHistory;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.machine.EntityAddressing;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.machine.RowsChanged;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.part.EventlessRanges;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.part.MoveBoundaries;
import org.uitto.replicated.internal.part.UnreadEvent;
import org.uitto.replicated.internal.release.AppliedState;
import org.uitto.replicated.internal.release.GroupClasses;
import org.uitto.replicated.internal.release.RemovedFields;
import org.uitto.replicated.internal.release.StateOrigin;
import org.uitto.replicated.internal.release.UnknownDataTracker;
import org.uitto.replicated.internal.release.VersionObserver;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.SessionEntry;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.HandledCommand.Proposed;

/**
 * Applies committed entries to the state machine and the sessions of a replica. A snapshot contains both. Only
 * {@link StateRestorer} uses the fields that are not private.
 */
public final class CommittedState<Event, State> implements AppliedState<State> {

    final StateMachine<?, Event, State> machine;
    private final EntityAddressing entities;
    private final ValueCodec codec;
    final LogEventReader<Event, State> reader;
    final GroupClasses classes;
    final RemovedFields removedFields;
    final Set<ClassSchema> restoredSchemas = new LinkedHashSet<>();

    /** Events that are deserialized but not applied yet. Empty between calls. */
    private final List<Event> pendingEvents = new ArrayList<>();

    boolean isDiscarded;
    boolean isOpening;

    final EventlessRanges eventless = new EventlessRanges();
    private final MoveBoundaries moves = new MoveBoundaries();
    Erasures erasures = Erasures.NONE;
    private NoOpObserver noOpObserver = (_, _, _) -> {};
    Runnable roomCheck = () -> {};
    State state;
    Sessions sessions = new Sessions();
    PerTermEventSchemas schemas = PerTermEventSchemas.NONE;
    final SchemaHistory earlierSchemas = new SchemaHistory();
    Lineage lineage = Lineage.UNKNOWN;
    long index;
    private long releaseIndex;

    /** The term of the last entry that the log had at startup; valid once that is applied. */
    private long termAtStart;

    long origin = StateOrigin.INITIAL;
    private int lastChangedSlice;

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
            StateMachine<?, Event, State> machine,
            EntityAddressing entities,
            ValueCodec codec,
            Consumer<Omission> omissionListener) {
        this.machine = machine;
        this.entities = entities;
        this.state = machine.emptyState();
        this.codec = codec;
        this.classes = new GroupClasses(codec.system());
        this.removedFields = new RemovedFields(codec, classes);
        this.reader = new LogEventReader<>(machine, entities, codec, omissionListener);
    }

    /** Sets the observer of no-op entries. */
    public void observe(NoOpObserver observer) {
        noOpObserver = observer;
    }

    @Override
    public void observeVersions(VersionObserver observer) {
        reader.versions = observer;
    }

    @Override
    public StateStore.Versions storeVersions() {
        StateStore<State> store = machine.store();
        if (store == null) {
            return StateStore.Versions.NONE;
        }
        StateStore.Versions versions = store.versions();
        if (!isOpening) {
            versions.differences().drainTo(reader.stateListener);
        }
        return versions;
    }

    @Override
    public ValueCodec codec() {
        return codec;
    }

    @Override
    public EntityAddressing entities() {
        return entities;
    }

    @Override
    public long replayEnd() {
        return reader.replayEndsAtIndex;
    }

    /**
     * Sets the check that runs while the data from the disk or a leader's snapshot is loaded. It throws if the heap is
     * exhausted.
     */
    public void checkRoomWith(Runnable check) {
        roomCheck = check;
    }

    @Override
    public boolean isReplaying() {
        return index <= reader.replayEndsAtIndex;
    }

    /** Releases the state, because it does not fit into memory or its store has failed. */
    public void discard() {
        state = machine.emptyState();
        isDiscarded = true;
        reader.forgetDecoded();
        passToStore();
    }

    @Override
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

    public Optional<StateStore<State>> store() {
        return Optional.ofNullable(machine.store());
    }

    /** Returns the store, if the state is on disk. */
    public Optional<StateStore<State>> diskStore() {
        return store().filter(StateStore::usesDisk);
    }

    /** See {@link StateMachine#parts}. */
    public @Nullable Parts<State> parts() {
        return machine.parts();
    }

    @Override
    public List<PartStatus> partStatuses() {
        Parts<State> parts = parts();
        return parts == null ? List.of() : parts.statuses(state);
    }

    public boolean runsPart(String part) {
        return machine.runsPart(part);
    }

    @Override
    public Map<String, @Nullable Object> partStates() {
        Parts<State> parts = parts();
        return parts == null ? Collections.singletonMap("", state) : parts.states(state);
    }

    /** Deserializes an event that was applied while its part of a shared log was suspended. */
    public Object decode(String part, UnreadEvent event) throws CodecException {
        return reader.decode(part, event);
    }

    /** Returns the listener for the differences between the stored state of a part of a shared log and the classes. */
    public VersionListener stateListener() {
        return reader.stateListener;
    }

    /** Returns whether the state can be compared with that of other replicas, which may run other code. */
    public boolean isComparable() {
        return !isDiscarded
                && !reader.skipped.isBehind()
                && (!hasState() || machine.checksum(state).isPresent());
    }

    /** Returns the present state and sessions, to be sampled, compared or stored. */
    public StateVersion<State> version() {
        return new StateVersion<>(machine, diskStore(), state, sessions, index, origin);
    }

    @Override
    public State state() {
        return state;
    }

    /** Returns whether the state is non-null. It may be null before the first event. */
    public boolean hasState() {
        return state != null;
    }

    @Override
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
    public Optional<String> entityOf(Input events, ClassShapes writtenAs, ValueCodec own) {
        return reader.entityOf(events, writtenAs, own);
    }

    /** Returns where the group, or each part of a shared log, has no events. Any thread may use the result. */
    public EventlessRanges eventless() {
        return eventless;
    }

    /** Returns where moves have filled or vacated this group or its parts. Any thread may use the result. */
    public MoveBoundaries moves() {
        return moves;
    }

    /** Returns the lineage of the applied entries. */
    public Lineage lineage() {
        return lineage;
    }

    @Override
    public UnknownDataTracker skipped() {
        return reader.skipped;
    }

    @Override
    public long index() {
        return index;
    }

    /**
     * Sets the last index of the log at startup. Entries up to it may have been written with other versions of the
     * classes.
     */
    public void setReplayEnd(long lastIndex) {
        reader.replayEndsAtIndex = lastIndex;
    }

    /**
     * Applies committed entries.
     *
     * @param leadership this node's leadership, if any; it supplies the precomputed state after each command that it
     *     has handled
     */
    public void apply(EntryBatch batch, @Nullable LeaderTermState<?, Event, State> leadership) throws CodecException {
        if (batch.firstIndex() <= reader.replayEndsAtIndex) {
            roomCheck.run();
        }
        codec.beginBatch();
        try {
            applyEach(batch, leadership);
            applyPending();
            eventless.onApplied(index);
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
                        state = proposed.decision.state();
                        for (Event event : proposed.decision.events()) {
                            recordImpact(event);
                        }
                    } else {
                        record(reader.open(array, offset, length));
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
                    schemas = schemas.and(reader.schemasIn(array, offset, length));
                    if (length > 0) {
                        codec.restoreVersions(LogEventReader.metadata(array, offset, length), true);
                        correctedTimeIn(LogEventReader.metadata(array, offset, length))
                                .ifPresent(sessions::setTimeBack);
                    }
                    lineage = LogEventReader.lineageAfter(lineage, batch.term(), index, array, offset, length);
                    noOpObserver.applied(array, offset, length);
                }
                case CONFIGURATION -> {}
            }
        });
    }

    /**
     * Reads the events of the open entry. Unless data was skipped, they are applied together with the rest
     * of the batch.
     */
    private void readEvents() throws CodecException {
        while (reader.hasNext()) {
            Optional<Event> event = reader.next(schemas, index);
            if (event.isPresent()) {
                recordImpact(event.get());
            } else {
                eventless.forgetUpTo(index);
            }
            if (event.isPresent() && !reader.skipped.isBehind()) {
                pendingEvents.add(event.get());
            } else {
                applyPending();
                state = reader.after(state, event);
            }
        }
    }

    /** Returns the index at which the state last dropped the entities of a split; 0 if it has not since the start. */
    long releaseIndex() {
        return releaseIndex;
    }

    /** Returns the slice of the last event of the application. */
    public int lastChangedSlice() {
        return lastChangedSlice;
    }

    /** @param part null if the event is not in a part of a shared log */
    private void recordForReaders(@Nullable String part, Object content) throws CodecException {
        EntityAddressing.MoveRole role = entities.moveRoleOf(content);
        if (role == EntityAddressing.MoveRole.COPY) {
            moves.onCopy(part == null ? MoveBoundaries.WHOLE_GROUP : part, index);
        } else if (role != EntityAddressing.MoveRole.BOOKKEEPING && !(content instanceof RowsChanged)) {
            String name = part == null ? EventlessRanges.OWN_LOG : part;
            if (role == EntityAddressing.MoveRole.CUT) {
                byte[] event = codec.copy().write(List.of(part == null ? content : new InPart(part, content)));
                moves.onCut(
                        name,
                        new MoveBoundaries.Cut(eventless.lastIndexOf(name), index, ByteString.fromArrayUnsafe(event)));
            }
            eventless.onEvent(name, index); // Readers get no changes of rows.
        }
    }

    private void recordImpact(Event event) throws CodecException {
        EntityAddressing.Subject subject = entities.subjectInPart(event);
        recordForReaders(event instanceof InPart inPart ? inPart.part() : null, subject.content());
        lastChangedSlice = subject.isOfApplication() ? subject.slice() : lastChangedSlice;
        if (subject.impact() == EntityAddressing.Impact.DROPS_COPIES) {
            releaseIndex = index;
        }
        Erasures next = subject.impact() == EntityAddressing.Impact.NONE
                ? erasures
                : erasures.after(entities.subjectOf(event), index);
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
        if (index <= replayEnd()) {
            termAtStart = index < replayEnd() ? term : schemas.term();
        }
        if (term != schemas.term()) {
            earlierSchemas.add(schemas);
        }
        schemas = schemas.at(term);
    }

    @Override
    public ClassShapes recentSchemas() {
        long firstTerm = replayEnd() == 0 || index <= replayEnd() ? schemas.term() : termAtStart;
        return schemasByTerm().entrySet().stream()
                .filter(term -> term.getKey() >= firstTerm && !term.getValue().isEmpty())
                .max(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .orElse(ClassShapes.NONE);
    }

    /** Returns the schemas of the events in the log, by term. */
    public Map<Long, ClassShapes> schemasByTerm() {
        return earlierSchemas.with(schemas);
    }

    @Override
    public Set<ClassSchema> storedSchemas() {
        Set<ClassSchema> all = new LinkedHashSet<>(restoredSchemas);
        new TreeMap<>(schemasByTerm()).values().forEach(ofTerm -> all.addAll(ofTerm.all()));
        return all;
    }

    @Override
    public RemovedFields removedFields() {
        return removedFields;
    }

    @Override
    public GroupClasses classes() {
        return classes;
    }

    @Override
    public long origin() {
        return origin;
    }

    /** Returns the schemas of the terms before that of {@link #schemas()}. */
    public SchemaHistory earlierSchemas() {
        return earlierSchemas;
    }

    /**
     * Reads {@code uncommitted}, the rest of the log, for a new leader. That shows whether this node has the classes of
     * its events.
     */
    public SpeculativeState<State> readUncommitted(List<EntryBatch> uncommitted) throws CodecException {
        return readAhead(false).run(uncommitted);
    }

    private ReadAhead<Event, State> readAhead(boolean keepsEvents) {
        return new ReadAhead<>(
                reader, new SpeculativeState<>(state, sessions.timeMillis(), lineage), schemas, keepsEvents);
    }

    /** Returns the events of the entries that are applied next, and keeps them for that. */
    public List<Event> decodeAhead(List<EntryBatch> next) {
        reader.forgetDecoded();
        codec.beginBatch();
        try {
            readAhead(true).run(next);
        } catch (Throwable e) {
            ApplicationExceptionPolicy.contain(e); // The entry fails again when it is applied.
        } finally {
            codec.endBatch();
        }
        return reader.decodedEvents();
    }

    @Override
    public PerTermEventSchemas schemas() {
        return schemas;
    }

    /** Returns the time to which an entry with this metadata sets the group's time back, if it does. */
    private static Optional<Long> correctedTimeIn(EntryMetadata metadata) {
        return metadata.get(EntryMetadata.TIME_SET_BACK)
                .map(bytes -> ByteBuffer.wrap(bytes).getLong());
    }
}
