package org.uitto.replicated.internal.state;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;
import org.uitto.log.internal.EntryMetadata;
import org.uitto.log.internal.LineageFormat;
import org.uitto.log.store.SnapshotDraft;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.internal.codec.SnapshotProbe;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.SnapshotPrepared;
import org.uitto.role.internal.RaftInput.SnapshotTaken;

/**
 * Takes snapshots of what a replica has applied: by itself after so many bytes of entries, or when it is asked to. The state is an
 * immutable value: it is turned to bytes aside, while the replica goes on (paper §7). Not thread-safe.
 */
public final class SnapshotTaking {
    /** How many times {@code uitto.snapshot.after-log-bytes} are kept beyond what is usual while the log is needed. */
    private static final int PATIENCE_WITH_GAPS = 3;

    /** How many times as many bytes of events as a large state has come between two snapshots (thesis §5.1.2). */
    private static final int LOG_FOR_STATE = 2;

    /** What part of the heap the events between two snapshots of a large state may take: this is the divisor. */
    private static final int MEMORY_FOR_LOG = 8;

    /** A smaller state costs so little to write that the setting alone counts. */
    private static final long LARGE_STATE_BYTES = 1 << 20;

    private static final String NO_PART = "this node takes no part in the group any more; its status says why";

    private static final String FAILED_ENTITIES =
            "the log keeps the events of failed entities (see status), and a snapshot can hold them only"
                    + " in protocol version 3. Deploy code that can apply them, or run upgrade";

    private final NodeId self;
    private final ReplicaSettings settings;
    private final CommittedState<?, ?> applied;
    private final ActorContext<ReplicaInput> context;
    private final LongFunction<CompletableFuture<Void>> dispensable;
    private final Consumer<SnapshotTaken> raft;
    private final SnapshotProbe probe;

    private long untakenBytes;

    /** The size of the last snapshot that was made here or came here; 0 before the first. */
    private long stateBytes;

    private boolean isFit = true;
    private boolean isOfAnySize;
    private boolean isOver;
    private @Nullable SnapshotDraft underWay;
    private long underWayIndex;
    private long latestIndex;
    private Optional<ActorRef<SnapshotOutcome>> asker = Optional.empty();

    /**
     * Nothing is taken yet.
     *
     * @param context of the replica, which is told {@link SnapshotPrepared}
     * @param dispensable is done when others need the log up to an index no more
     * @param raft is given each snapshot
     */
    public SnapshotTaking(
            NodeId self,
            ReplicaSettings settings,
            CommittedState<?, ?> applied,
            ActorContext<ReplicaInput> context,
            LongFunction<CompletableFuture<Void>> dispensable,
            Consumer<SnapshotTaken> raft,
            LongSupplier clock) {
        this.self = self;
        this.settings = settings;
        this.applied = applied;
        this.context = context;
        this.dispensable = dispensable;
        this.raft = raft;
        this.probe = new SnapshotProbe(context.getSystem(), clock);
    }

    /** Returns why the state cannot be serialized, if that is known, and has a changed state examined for a later call. */
    public Optional<String> trouble() {
        if (applied.hasState() && !isOver && !isUnderWay() && applied.index() != latestIndex) {
            probe.startIfDue(applied.index(), applied.state(), isOfAnySize, aside());
        }
        return probe.failure();
    }

    public boolean isUnderWay() {
        return underWay != null;
    }

    /** Up to where a snapshot of this replica's state reaches, or the one that is on its way. */
    public long latestIndex() {
        return isUnderWay() ? Math.max(latestIndex, underWayIndex) : latestIndex;
    }

    /** Whether the state is fit to be taken; as long as it is not, none is. */
    public void isFit(boolean fit) {
        isFit = fit;
    }

    /** All members read states that are larger than a message from now on. */
    public void takeAnySize() {
        isOfAnySize = true;
    }

    /** Entries were applied. */
    public void applied(long lengthBytes) {
        untakenBytes += lengthBytes;
        if (isFit && !isOver && !isUnderWay() && applied.hasState() && isDue() && !isLogNeeded()) {
            if (!applied.skipped().isEmpty()) {
                context.getLog()
                        .error(
                                "The log has grown to {} bytes while this node's classes have no place for {}. A snapshot is taken"
                                        + " without that: once this node runs newer classes, remove its data, and it gets the whole"
                                        + " state from its peers.",
                                untakenBytes,
                                applied.skipped());
            }
            take();
        }
    }

    /**
     * Whether the log can't do without its events: the state lacks what this node's classes have no place for, and has it once the
     * node runs the version that others run already. Not for ever, though.
     */
    private boolean isLogNeeded() {
        return applied.skipped().isStateless()
                || applied.needsLogForFailedEntities()
                || (!applied.skipped().isEmpty()
                        && (untakenBytes - usualBytes()) / PATIENCE_WITH_GAPS < settings.snapshotAfterBytes());
    }

    /** A large state waits for more events, so that writing it is a small part of the work: unless they would take too much of the memory. */
    private long usualBytes() {
        long forLargeState = stateBytes < LARGE_STATE_BYTES
                ? 0
                : Math.min(LOG_FOR_STATE * stateBytes, Runtime.getRuntime().maxMemory() / MEMORY_FOR_LOG);
        return Math.max(settings.snapshotAfterBytes(), forLargeState);
    }

    /** Not all replicas at once: each has a threshold of its own, another each time. */
    private boolean isDue() {
        long bound = usualBytes();
        if (untakenBytes < bound / 2) {
            return false; // As after most commits: no lot is drawn for them.
        }
        int lot = Math.floorMod((self + " " + applied.index() / 1024).hashCode(), 256);
        // In whole numbers a bound that means never would overflow.
        return untakenBytes >= bound - (long) (bound / 4.0 * lot / 256);
    }

    /** The state was taken over from a snapshot of this index. */
    public void restored(long index, long lengthBytes) {
        latestIndex = index;
        probe.record(Optional.empty());
        stateBytes = lengthBytes;
        untakenBytes = 0;
    }

    /** Takes one now, if there is anything new. */
    public void ask(ActorRef<SnapshotOutcome> replyTo) {
        if (isOver) {
            replyTo.tell(outcome(SnapshotOutcome.Result.FAILED, Optional.of(NO_PART)));
        } else if (!isFit) {
            Optional<String> trouble = Optional.of("its state is not that of the other nodes, and is being replaced");
            replyTo.tell(outcome(SnapshotOutcome.Result.FAILED, trouble));
        } else if (isUnderWay()) {
            replyTo.tell(outcome(SnapshotOutcome.Result.UNDER_WAY, Optional.empty()));
        } else if (!applied.skipped().isEmpty()) {
            replyTo.tell(outcome(
                    SnapshotOutcome.Result.FAILED,
                    Optional.of("This node's classes have no place for " + applied.skipped()
                            + ", so its state is not whole. Update this node.")));
        } else if (applied.needsLogForFailedEntities()) {
            replyTo.tell(outcome(SnapshotOutcome.Result.FAILED, Optional.of(FAILED_ENTITIES)));
        } else if (applied.index() == latestIndex || !applied.hasState()) {
            replyTo.tell(outcome(SnapshotOutcome.Result.NOTHING_NEW, Optional.empty()));
        } else {
            asker = Optional.of(replyTo);
            take();
        }
    }

    private SnapshotOutcome outcome(SnapshotOutcome.Result result, Optional<String> trouble) {
        return new SnapshotOutcome(result, latestIndex, trouble);
    }

    private void take() {
        SnapshotDraft draft = new SnapshotDraft(settings.snapshotBufferBytes());
        underWay = draft;
        underWayIndex = applied.index();
        untakenBytes = 0;
        Runnable writing = writing(draft);
        // Not before the log can go: whoever still needs it may need the very thread that would wait here.
        var unused = dispensable
                .apply(underWayIndex)
                .thenRunAsync(writing, aside())
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        draft.fail(failure.getCause() == null ? failure : failure.getCause());
                    }
                });
        context.pipeToSelf(draft.ready(), (done, failure) -> new SnapshotPrepared(failure));
    }

    /** Writes what is applied now, and by which classes it and the log were written. For another thread. */
    private Runnable writing(SnapshotDraft draft) {
        SnapshotLayout layout = new SnapshotLayout(new ValueCodec(context.getSystem()));
        SnapshotLayout.Content content = applied.content();
        EntryMetadata ofLog = remarksOnLog();
        boolean anySize = isOfAnySize;
        return () -> {
            try {
                layout.write(
                        content,
                        anySize,
                        shapes -> shapes.isEmpty() ? ofLog : ofLog.with(EntryMetadata.CLASS_SCHEMAS, shapes.toBytes()),
                        draft);
            } catch (CodecException e) {
                throw new CompletionException(e);
            }
        };
    }

    private EntryMetadata remarksOnLog() {
        EntryMetadata remarks = EntryMetadata.NONE.with(
                EntryMetadata.SESSION_OWNERS, applied.sessions().ownersToBytes());
        if (applied.lineage().isKnown()) {
            remarks = remarks.with(EntryMetadata.LINEAGE, LineageFormat.toBytes(applied.lineage()));
        }
        if (applied.schemas().isWhole()) {
            remarks = remarks.with(EntryMetadata.LOG_SCHEMAS, applied.schemas().toBytes())
                    .with(
                            EntryMetadata.EARLIER_LOG_SCHEMAS,
                            applied.earlierSchemas().toBytes());
        }
        byte[] omissions = applied.skipped().toBytes();
        return omissions.length > 0 ? remarks.with(EntryMetadata.OMISSIONS, omissions) : remarks;
    }

    /** Of what is applied now, made aside: the same on all replicas. */
    public CompletableFuture<String> checksum() {
        SnapshotLayout layout = new SnapshotLayout(new ValueCodec(context.getSystem()));
        SnapshotLayout.Content content = applied.content();
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return layout.checksum(content);
                    } catch (CodecException e) {
                        throw new CompletionException(e);
                    }
                },
                aside());
    }

    /** Threads that nobody else waits for. */
    private Executor aside() {
        return context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    }

    /** The first bytes are there, or could not be made. */
    public void onDrafted(SnapshotPrepared drafted) {
        if (underWay == null) {
            return;
        } else if (drafted.failure() == null) {
            raft.accept(new SnapshotTaken(underWayIndex, underWay));
        } else {
            onEnded(Optional.of(drafted.failure().toString()));
        }
    }

    /** The snapshot was stored, or was not. */
    public void onEnded(Optional<String> trouble) {
        SnapshotDraft draft = underWay;
        if (draft == null) {
            return;
        }
        Optional<String> why = draft.failure().map(this::unwritable).or(() -> trouble);
        draft.abandon();
        underWay = null;
        stateBytes = why.isEmpty() ? draft.lengthBytes() : Math.max(stateBytes, draft.lengthBytes());
        if (why.isEmpty()) {
            latestIndex = Math.max(latestIndex, underWayIndex);
            probe.record(Optional.empty());
        }
        SnapshotOutcome.Result result = why.isEmpty() ? SnapshotOutcome.Result.TAKEN : SnapshotOutcome.Result.FAILED;
        asker.ifPresent(replyTo -> replyTo.tell(outcome(result, why)));
        asker = Optional.empty();
    }

    /** Tells the operator, and returns what to tell whoever has asked. */
    private String unwritable(Throwable failure) {
        context.getLog()
                .error(
                        "The state after index {} can't be turned to bytes, so its log can't be compacted. If a class of it is not known to"
                                + " Pekko Serialization, give it an id in uitto.kryo.registrations. If it is too large, have the group agree on"
                                + " version 2, with which a state may have any size: see docs/operate/upgrade.md.",
                        underWayIndex,
                        failure);
        probe.record(Optional.of(String.valueOf(failure.getMessage())));
        return "the state can't be turned to bytes: " + failure;
    }

    /** Nothing more will be stored: nobody is to wait for that, neither a thread nor whoever has asked. */
    public void end() {
        isOver = true;
        onEnded(Optional.of(NO_PART));
    }
}
