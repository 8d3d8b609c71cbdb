package org.uitto.replicated.internal.state;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.Omission;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.EntryKind;
import org.uitto.log.internal.EntryMetadata;
import org.uitto.log.internal.LineageFormat;
import org.uitto.log.internal.ProtocolVersion;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.internal.behavior.GuardedBehavior;
import org.uitto.replicated.internal.behavior.HostingBehavior;
import org.uitto.replicated.internal.codec.SchemaHistory;
import org.uitto.replicated.internal.codec.SkippedData;
import org.uitto.replicated.internal.codec.SkippedData.Extent;
import org.uitto.replicated.internal.codec.TermSchemas;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandKey;
import org.uitto.replicated.internal.session.SessionOpening;
import org.uitto.replicated.internal.session.Sessions;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.HandledCommand.Proposed;
import org.uitto.role.internal.AgreedVersion;

/** What a replica has applied of its log: the committed state, and with it the sessions. Snapshots hold both. */
public final class CommittedState<Event, State> {
    private static final byte[] NOTHING = {};

    private final EventHandler<State, Event> eventHandler;
    private final State emptyState;
    private final ValueCodec codec;
    private final Consumer<Omission> toldFirstOmissions;
    private final Consumer<Omission> leavesOutParts = this::leaveOutPart;
    private final Input entry = new Input();

    /** Events that were read and are still to be applied; none between two calls. */
    private final List<Event> due = new ArrayList<>();

    private @Nullable HostingBehavior host;
    private HostingBehavior.@Nullable Failures failures;
    private AgreedVersion version = new AgreedVersion();
    private NoOps noOps = (array, offset, length) -> {};
    private State state;
    private Sessions sessions = new Sessions();
    private TermSchemas shapes = TermSchemas.NONE;
    private final SchemaHistory earlierShapes = new SchemaHistory();
    private SkippedData gaps = new SkippedData();
    private Lineage lineage = Lineage.UNKNOWN;
    private long index;
    private boolean isBroken;
    private long replayEndsAtIndex;
    private Optional<NodeId> leader = Optional.empty();

    /** Looks at entries that change no state, each when the state is that after it. */
    public interface NoOps {
        /** The entry's body is {@code length} bytes of {@code array} from {@code offset}, valid during the call. */
        void applied(byte[] array, int offset, int length);
    }

    /** Nothing yet. Nobody is told what is left out. */
    public CommittedState(State emptyState, EventHandler<State, Event> eventHandler, ValueCodec codec) {
        this(emptyState, eventHandler, codec, omission -> {});
    }

    /**
     * Nothing yet.
     *
     * @param toldOmissions is told each thing that this node's classes have no place for, once
     */
    public CommittedState(
            State emptyState,
            EventHandler<State, Event> eventHandler,
            ValueCodec codec,
            Consumer<Omission> toldOmissions) {
        this.emptyState = emptyState;
        this.state = emptyState;
        this.eventHandler = eventHandler;
        this.codec = codec;
        this.toldFirstOmissions = toldOmissions;
    }

    /** Has {@code observer} look at the entries that change no state from now on. */
    public void observe(NoOps observer) {
        noOps = observer;
    }

    /** Has {@code hosting} told from now on which events it is about to be given. */
    public void announceTo(HostingBehavior hosting, AgreedVersion agreed) {
        host = hosting;
        failures = hosting.failures().orElse(null);
        version = agreed;
    }

    public FailedEntities failedEntities() {
        return failures == null ? FailedEntities.NONE : failures.in(state);
    }

    /** Returns whether the state can be compared with that of other replicas, which may run other code. */
    public boolean isComparable() {
        return gaps.isEmpty() && (failures == null || !failures.retainsEvents(state));
    }

    /** Returns whether only the log and the previous snapshot can keep the data of failed entities, so that no snapshot may be taken. */
    boolean needsLogForFailedEntities() {
        return failures != null && failures.retainsEvents(state) && !version.isAtLeast(ProtocolVersion.THIRD);
    }

    public State state() {
        return state;
    }

    /** Whether there is a state: a behavior may have none before its first event. */
    public boolean hasState() {
        return state != null;
    }

    /** The state, which must be there. */
    Object stateAsValue() {
        return Objects.requireNonNull(state);
    }

    public Sessions sessions() {
        return sessions;
    }

    /** Returns the lineage of the applied entries. */
    public Lineage lineage() {
        return lineage;
    }

    /** What the state lacks. */
    public SkippedData gaps() {
        return gaps;
    }

    /** The index of the last entry that was applied; 0 before the first. */
    public long index() {
        return index;
    }

    /** What is committed could not be applied: the state is not that of the others, and will not be. */
    public void breaks() {
        isBroken = true;
    }

    public boolean isBroken() {
        return isBroken;
    }

    /** Another node leads, whose classes write what comes, or nobody known. */
    public void isLedBy(Optional<NodeId> newLeader) {
        leader = newLeader;
    }

    /** The log held entries up to here when this node started, written while it or its classes were others. */
    public void replaysUpTo(long lastIndex) {
        replayEndsAtIndex = lastIndex;
    }

    /**
     * Applies committed entries.
     *
     * @param leading this node's leadership, if it has one: it knows the state after each command that it has handled
     */
    public void apply(EntryBatch batch, @Nullable Leadership<?, Event, State> leading) throws CodecException {
        codec.beginRun();
        try {
            applyEach(batch, leading);
            applyDue();
        } finally {
            due.clear();
            codec.endRun();
        }
    }

    private void applyEach(EntryBatch batch, @Nullable Leadership<?, Event, State> leading) throws CodecException {
        boolean handledHere = leading != null && batch.term() == leading.term();
        @Nullable Leadership<?, Event, State> handler = handledHere ? leading : null;
        index = batch.firstIndex() - 1;
        enter(batch.term());
        batch.payloads().forEach((kind, array, offset, length) -> {
            index++;
            switch (kind) {
                case EVENTS -> {
                    if (handler != null) {
                        Proposed<Event, State> proposed = handler.committed();
                        record(proposed.entry);
                        state = proposed.stateAfter;
                    } else {
                        entry.setBuffer(array, offset, length);
                        CommandEntry command = CommandEntry.read(entry);
                        record(command);
                        readEvents();
                        if (leading != null) {
                            leading.repeats().inheritedCommitted(command);
                        }
                    }
                }
                case SESSION_OPENED -> {
                    sessions.open(index, SessionOpening.read(array, offset, length));
                    if (handler == null && leading != null) {
                        leading.repeats().inheritedCommitted(index);
                    } else if (handler != null) {
                        handler.sessionOpened(index);
                    }
                }
                case NO_OP -> {
                    applyDue();
                    shapes = shapes.and(noted(array, offset, length));
                    if (length > 0) {
                        correctedTimeIn(remarks(array, offset, length)).ifPresent(sessions::setTimeBack);
                    }
                    lineage = lineageAfter(lineage, batch.term(), index, array, offset, length);
                    noOps.applied(array, offset, length);
                }
                case CONFIGURATION -> {}
            }
        });
    }

    /** Reads the rest of {@link #entry}. As long as nothing is left out, its events are applied with the others of their batch. */
    private void readEvents() throws CodecException {
        while (!entry.end()) {
            Optional<Event> event = event(shapes, index);
            if (event.isPresent() && gaps.isEmpty()) {
                due.add(event.get());
            } else {
                applyDue();
                state = after(state, event);
            }
        }
    }

    private void applyDue() {
        if (host != null && due.size() > 1) {
            host.expect(state, due);
        }
        if (eventHandler instanceof GuardedBehavior.Replaying<State, Event> replaying) {
            state = replaying.applyAll(state, due);
        } else {
            for (Event event : due) {
                state = eventHandler.apply(state, event);
            }
        }
        due.clear();
    }

    private void record(CommandEntry command) throws CodecException {
        sessions.record(command);
        shapes = shapes.and(command.schemasAfterReply(codec));
    }

    private void enter(long term) {
        if (term != shapes.term()) {
            earlierShapes.add(shapes);
        }
        shapes = shapes.at(term);
    }

    /** The shapes of the classes that have written the events in the log, by the terms of these. */
    public Map<Long, ClassShapes> shapesByTerm() {
        return earlierShapes.with(shapes);
    }

    /** The same for the terms before that of {@link #shapes()}. */
    public SchemaHistory earlierShapes() {
        return earlierShapes;
    }

    /** What the entry of kind NO_OP says of classes. */
    private ClassShapes noted(byte[] array, int offset, int length) throws CodecException {
        byte[] remark = length == 0
                ? NOTHING
                : remarks(array, offset, length).get(EntryMetadata.CLASS_SHAPES).orElse(NOTHING);
        return codec.shapes(remark, 0, remark.length);
    }

    private static Lineage lineageAfter(Lineage before, long term, long atIndex, byte[] array, int offset, int length)
            throws CodecException {
        return length == 0
                ? before
                : LineageFormat.after(before, new LogPosition(term, atIndex), remarks(array, offset, length));
    }

    private static EntryMetadata remarks(byte[] array, int offset, int length) throws CodecException {
        try {
            return EntryMetadata.ofBytes(array, offset, length);
        } catch (IllegalArgumentException e) {
            throw new CodecException(String.valueOf(e.getMessage()), e);
        }
    }

    /** What is to be once {@code uncommitted}, the rest of the log, is committed too. */
    public SpeculativeState<State> ahead(List<EntryBatch> uncommitted) throws CodecException {
        Lookout lookout = new Lookout();
        for (EntryBatch batch : uncommitted) {
            lookout.index = batch.firstIndex() - 1;
            lookout.shapesThen = lookout.shapesThen.at(batch.term());
            batch.payloads().forEach(lookout::see);
        }
        return new SpeculativeState<>(
                lookout.seen, lookout.commands, lookout.begun, lookout.timeMillis, lookout.lineageThen);
    }

    /** Goes through what is not committed yet, and changes nothing. */
    private final class Lookout {
        private final Set<CommandKey> commands = new HashSet<>();
        private final Map<Long, Long> begun = new HashMap<>();
        private Lineage lineageThen = lineage;
        private State seen = state;
        private TermSchemas shapesThen = shapes;
        private long timeMillis = sessions.timeMillis();
        private long index;

        private void see(EntryKind kind, byte[] array, int offset, int length) throws CodecException {
            index++;
            switch (kind) {
                case EVENTS -> {
                    entry.setBuffer(array, offset, length);
                    CommandEntry command = CommandEntry.read(entry);
                    commands.add(command.key());
                    shapesThen = shapesThen.and(command.schemasAfterReply(codec));
                    timeMillis = Math.max(timeMillis, command.timeMillis());
                    seen = afterEvents(seen, shapesThen, index);
                }
                case SESSION_OPENED -> {
                    SessionOpening opening = SessionOpening.read(array, offset, length);
                    begun.put(index, opening.owner());
                    timeMillis = Math.max(timeMillis, opening.timeMillis());
                }
                case NO_OP -> {
                    shapesThen = shapesThen.and(noted(array, offset, length));
                    lineageThen = lineageAfter(lineageThen, shapesThen.term(), index, array, offset, length);
                }
                case CONFIGURATION -> {}
            }
        }
    }

    /** The state once the rest of {@link #entry} has happened to {@code before}. */
    private State afterEvents(State before, TermSchemas writtenAs, long atIndex) throws CodecException {
        State after = before;
        while (!entry.end()) {
            after = after(after, event(writtenAs, atIndex));
        }
        return after;
    }

    /** The next event; empty if it is one of a newer version of the application. */
    @SuppressWarnings("unchecked")
    private Optional<Event> event(TermSchemas writtenAs, long atIndex) throws CodecException {
        int start = entry.position();
        try {
            return Optional.of((Event) codec.read(entry, writtenAs.shapes(), leavesOutParts));
        } catch (CodecException e) {
            // A class that a running leader knows indicates a rolling update: then this node should not lead.
            boolean isFromNewerLeader = e.unknown().isPresent() && atIndex > replayEndsAtIndex;
            Optional<Object> placeholder = isFromNewerLeader ? Optional.empty() : placeholder(start, writtenAs);
            if (placeholder.isEmpty()) {
                leaveOut(Extent.EVENTS, unknownIn(e, atIndex));
            }
            return (Optional<Event>) placeholder;
        }
    }

    /** Offers the host the unreadable value between {@code start} and the position of {@link #entry}; see {@link ValueCodec} for its layout. */
    private Optional<Object> placeholder(int start, TermSchemas writtenAs) {
        Input value = new Input(entry.getBuffer(), start, entry.position() - start);
        if (failures == null || value.readInt() != codec.kryoIdentifier()) {
            return Optional.empty();
        }
        String manifest = String.valueOf(value.readString());
        return value.readInt() == value.limit() - value.position()
                ? failures.placeholder(manifest, value, writtenAs.shapes())
                : Optional.empty();
    }

    /**
     * What this node's classes lack for a value that can't be read. What another node writes now it has written by its classes, whatever
     * is wrong with these here. What was there when this node started is refused by classes that have come later.
     */
    private Omission unknownIn(CodecException failure, long atIndex) throws CodecException {
        Optional<Omission> unknown = failure.unknown();
        if (unknown.isEmpty() && failure.isRefusal() && atIndex > replayEndsAtIndex) {
            return Omission.ofAnything(String.valueOf(failure.getMessage()));
        }
        return unknown.orElseThrow(() -> failure);
    }

    private void leaveOutPart(Omission omission) {
        leaveOut(Extent.PARTS, omission);
    }

    private void leaveOut(Extent extent, Omission omission) {
        if (gaps.note(extent, omission, leader)) {
            toldFirstOmissions.accept(omission);
        }
    }

    /** An event that needs one that was left out can't be applied without it, and is left out as well. */
    private State after(State before, Optional<Event> event) {
        try {
            return event.isEmpty() || gaps.isStateless() ? before : eventHandler.apply(before, event.get());
        } catch (Throwable e) {
            if (!gaps.isBehind()) {
                throw e;
            }
            leaveOut(Extent.EVENTS, Omission.ofAnything("events that need those (" + UserFailures.describe(e) + ")"));
            return before;
        }
    }

    /** What a snapshot of this moment holds. There must be a state. */
    public SnapshotLayout.Content content() {
        Output output = new Output(256, -1);
        sessions.write(output);
        return new SnapshotLayout.Content(output.toBytes(), stateAsValue());
    }

    /** The shapes of the classes that have written the events of this term, the one in which {@link #index()} is. */
    public TermSchemas shapes() {
        return shapes;
    }

    /** Takes over what a snapshot holds of everything up to {@code position}. */
    @SuppressWarnings("unchecked")
    public void restore(LogPosition position, SnapshotBytes bytes) throws CodecException {
        SnapshotLayout layout = new SnapshotLayout(codec);
        SnapshotLayout.Opened snapshot = layout.open(bytes);
        sessions = snapshot.sessions();
        EntryMetadata remarks = snapshot.remarks();
        remarks.get(EntryMetadata.SESSION_OWNERS).ifPresent(sessions::restoreOwners);
        // A snapshot from Uitto 0.2 has no lineage; the one that was applied here describes a prefix of it.
        lineage = remarks.get(EntryMetadata.LINEAGE).map(LineageFormat::ofBytes).orElse(lineage);
        Optional<byte[]> logShapes = remarks.get(EntryMetadata.LOG_SHAPES);
        shapes = logShapes.isEmpty()
                ? TermSchemas.unknown(position.term())
                : TermSchemas.ofBytes(logShapes.get(), codec);
        earlierShapes.restore(remarks.get(EntryMetadata.EARLIER_LOG_SHAPES), shapes, codec);
        gaps = new SkippedData();
        index = position.index();
        for (Omission omission :
                SkippedData.omissions(remarks.get(EntryMetadata.OMISSIONS).orElse(NOTHING))) {
            Extent missing =
                    omission.part().isEmpty() ? Extent.EVENTS : Extent.PARTS; // Whole classes are missing with events.
            leaveOut(codec.hasPlaceFor(omission) ? Extent.STATE : missing, omission);
        }
        state = emptyState; // The memory may have no room for two.
        try {
            state = (State) layout.stateOf(snapshot, leavesOutParts);
        } catch (CodecException e) {
            leaveOut(Extent.STATE, unknownIn(e, index));
        }
        if (failures != null) {
            state = (State) failures.restored(state);
        }
    }

    /** Returns the time to which an entry with this metadata sets the group's time back, if it does. */
    private static Optional<Long> correctedTimeIn(EntryMetadata metadata) {
        return metadata.get(EntryMetadata.TIME_SET_BACK)
                .map(bytes -> ByteBuffer.wrap(bytes).getLong());
    }
}
