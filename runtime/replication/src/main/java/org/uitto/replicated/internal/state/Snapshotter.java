package org.uitto.replicated.internal.state;

import static java.util.function.Predicate.not;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.kryo.internal.schema.ClassSchema;
import org.uitto.log.EntryMetadata;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LineageFormat;
import org.uitto.log.store.SnapshotDraft;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.codec.StateSerializabilityCheck;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.erasure.Erasures;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.SnapshotPrepared;
import org.uitto.replicated.internal.release.GroupClasses;
import org.uitto.replicated.internal.release.RemovedFields;
import org.uitto.replicated.internal.release.SnapshotControl;
import org.uitto.replicated.internal.release.StateOrigin;
import org.uitto.role.internal.RaftInput.SnapshotTaken;
import org.uitto.role.internal.StateMachineNotification.SnapshotEnded;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;
import org.uitto.store.internal.StoreException;
import org.uitto.store.internal.snapshot.SnapshotFolders;

/**
 * Takes snapshots of a replica's committed state, automatically after a number of log bytes or on request. The state is
 * immutable, so it is serialized in the background while the replica continues (paper §7). Not thread-safe.
 */
public final class Snapshotter implements SnapshotControl {
    /**
     * While data is skipped, the log may exceed its usual size by this multiple of
     * {@code uitto.snapshot.after-log-bytes}.
     */
    private static final int SKIPPED_DATA_LOG_FACTOR = 3;

    /** The log between two snapshots of a large state is this many times the size of the state (thesis §5.1.2). */
    private static final int LOG_TO_STATE_RATIO = 2;

    /** The log between two snapshots of a large state may take the heap size divided by this. */
    private static final int HEAP_DIVISOR = 8;

    /** The buffer takes at most the heap size divided by this, because the node may reach its memory limit during a snapshot. */
    private static final int BUFFER_DIVISOR = 64;

    /** A smaller state is so cheap to write that only the setting applies. */
    private static final long LARGE_STATE_BYTES = 1 << 20;

    /** At the memory limit, the log is compacted when it has the size of the state divided by this. */
    private static final int FULL_HEAP_LOG_DIVISOR = 16;

    /** At the memory limit, this is the least log that is worth a snapshot, and the largest snapshot buffer. */
    private static final int FULL_HEAP_BYTES = 1 << 20;

    private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

    private static final String NOT_PARTICIPATING =
            "this node has stopped participating in the group; see its status for the reason";

    private final NodeId self;
    private final ReplicaSettings settings;
    private final CommittedState<?, ?> applied;
    private final ActorContext<ReplicaInput> context;
    private final LongFunction<CompletableFuture<Void>> whenCompactable;
    private final Consumer<SnapshotTaken> raft;
    private final StateSerializabilityCheck probe;
    private final SnapshotFolders folders;
    private final PurgeIndex purgeIndex;

    private long bytesSinceSnapshot;

    /** The size of the last snapshot that was taken or installed; 0 before the first. */
    private long stateBytes;

    private boolean isStateValid = true;
    private boolean isHeapFull;
    private boolean isStopped;
    private boolean isForced;
    private boolean isPostponed;
    private boolean hasTakenAny;
    private boolean isRetryScheduled;
    private boolean isAwaitingPurge;
    private @Nullable SnapshotDraft inProgress;
    private long inProgressIndex;
    private int inProgressGeneration;
    private boolean isForcedInProgress;

    /** The index of the last forced snapshot that was not stored, for example because a peer was reading the slot for it. */
    private long refusedIndex;

    private int generation;
    private long latestIndex;

    /** Completes when a restart would use the latest snapshot. */
    private CompletionStage<?> whenDurable = CompletableFuture.completedFuture(null);

    private Optional<ActorRef<SnapshotOutcome>> requester = Optional.empty();

    /**
     * Creates an instance without a snapshot.
     *
     * @param context the context of the replica, which receives {@link SnapshotPrepared}
     * @param whenCompactable completes when the log up to an index is no longer needed
     * @param raft receives each snapshot
     */
    public Snapshotter(
            NodeId self,
            ReplicaSettings settings,
            CommittedState<?, ?> applied,
            ActorContext<ReplicaInput> context,
            LongFunction<CompletableFuture<Void>> whenCompactable,
            Consumer<SnapshotTaken> raft,
            CheckBudget checks,
            SnapshotFolders folders,
            PurgeIndex purgeIndex) {
        this.purgeIndex = purgeIndex;
        this.folders = folders;
        this.self = self;
        this.settings = settings;
        this.applied = applied;
        this.context = context;
        this.whenCompactable = whenCompactable;
        this.raft = raft;
        this.probe = new StateSerializabilityCheck(context.getSystem(), checks);
    }

    /**
     * Returns why the state cannot be serialized, if that is known, and starts a probe of a changed state for a later
     * call.
     */
    public Optional<String> error() {
        if (applied.hasState()
                && applied.diskStore().isEmpty()
                && !isStopped
                && !isInProgress()
                && applied.index() != latestIndex) {
            probe.startIfDue(applied.index(), applied.state(), blockingExecutor());
        }
        return probe.failure();
    }

    @Override
    public boolean isInProgress() {
        return inProgress != null;
    }

    /** Returns the index of the latest snapshot, including one in progress. */
    @Override
    public long latestIndex() {
        return isInProgress() ? Math.max(latestIndex, inProgressIndex) : latestIndex;
    }

    /** Sets whether the state is valid. No snapshot is taken of a diverged state. */
    public void setStateValid(boolean isValid) {
        isStateValid = isValid;
    }

    public boolean isStateValid() {
        return isStateValid;
    }

    /** Sets whether the node is at its memory limit. The log is on the heap too, so snapshots are then taken sooner. */
    public void setHeapFull(boolean isFull) {
        isHeapFull = isFull;
        if (isFull) {
            applied(0);
        }
    }

    /**
     * Sets whether the snapshot and the log of the previous release are kept for a rollback. A request still replaces
     * them.
     */
    @Override
    public void setPostponed(boolean keepsOldData) {
        boolean hasEnded = isPostponed && !keepsOldData;
        isPostponed = keepsOldData;
        if (hasEnded && applied.index() > latestIndex()) {
            applied(0);
        }
    }

    /** Records applied entries, and takes a snapshot if one is due. */
    public void applied(long lengthBytes) {
        bytesSinceSnapshot += lengthBytes;
        if (isStateValid
                && !isStopped
                && !isInProgress()
                && !isAwaitingPurge
                && applied.hasState()
                && (isForced || isDue())
                && !isLogNeeded()) {
            if (!isStorePurged()) {
                isForced = true;
                return;
            }
            if (applied.skipped().isBehind()) {
                context.getLog()
                        .error(
                                "Snapshots were postponed because this node runs older application classes, which lack {}. The log has reached {} bytes, so it takes a snapshot"
                                        + " without that data. Update this node; it then copies the complete state from a peer.",
                                applied.skipped(),
                                bytesSinceSnapshot);
            }
            take();
        }
    }

    /**
     * Returns whether the log must be kept, because it has data that the state lacks until this node is updated. For
     * skipped events, and for a rollback, the log is kept only up to a limit.
     */
    private boolean isLogNeeded() {
        boolean isForRollback = isPostponed && !hasTakenAny && !isHeapFull && !isAfterRelease();
        return applied.skipped().isStateless()
                || ((isForRollback || applied.skipped().isBehind())
                        && (bytesSinceSnapshot - thresholdBytes()) / SKIPPED_DATA_LOG_FACTOR
                                < settings.snapshotAfterBytes());
    }

    /**
     * Returns the snapshot threshold. It is higher for a large state, so that snapshots stay a small part of the work,
     * but limited by the heap size.
     */
    private long thresholdBytes() {
        long forLargeState = stateBytes < LARGE_STATE_BYTES
                ? 0
                : Math.min(LOG_TO_STATE_RATIO * stateBytes, Runtime.getRuntime().maxMemory() / HEAP_DIVISOR);
        return Math.max(settings.snapshotAfterBytes(), forLargeState);
    }

    /**
     * Returns whether a snapshot is due. The threshold has jitter that differs by replica and over time, so that
     * replicas do not all take one at once.
     */
    private boolean isDue() {
        if (isAfterRelease()) {
            return true;
        }
        long threshold = isHeapFull
                ? Math.min(thresholdBytes(), Math.max(FULL_HEAP_BYTES, stateBytes / FULL_HEAP_LOG_DIVISOR))
                : thresholdBytes();
        if (bytesSinceSnapshot < threshold / 2) {
            return false; // The common case, which skips computing the jitter.
        }
        int jitter = Math.floorMod((self + " " + applied.index() / 1024).hashCode(), 256);
        // Floating point, because a threshold that means never would overflow a long.
        return bytesSinceSnapshot >= threshold - (long) (threshold / 4.0 * jitter / 256);
    }

    /** Returns whether a restart would load entities that a split has moved, in addition to the new group's copy. */
    private boolean isAfterRelease() {
        return applied.releaseIndex() > latestIndex && !isRetryScheduled;
    }

    /**
     * Schedules a snapshot that is needed whatever the size of the log: a forced one that the log store has refused, or the one after a
     * release, if the last one has failed or had started before it.
     */
    private void retryIfNeeded() {
        if ((refusedIndex > latestIndex || applied.releaseIndex() > latestIndex) && !isRetryScheduled && !isStopped) {
            isRetryScheduled = true;
            context.scheduleOnce(RETRY_DELAY, context.getSelf(), new ReplicaInput.RunTask(() -> {
                isRetryScheduled = false;
                isForced |= refusedIndex > latestIndex;
                applied(0);
            }));
        }
    }

    /** Records that the state was restored from a snapshot. */
    public void onRestored(SnapshotRestored restored) {
        latestIndex = restored.index();
        generation = restored.generation();
        probe.record(Optional.empty());
        stateBytes = restored.bytes().lengthBytes();
        bytesSinceSnapshot = 0;
    }

    /** Makes the next applied entry start a snapshot. */
    public void makeDue() {
        isForced = true;
    }

    /** Starts a snapshot as soon as one is possible. */
    @Override
    public void takeSoon() {
        makeDue();
        if (applied.index() > latestIndex()) {
            applied(0);
        }
    }

    /** Takes a snapshot now, if anything was applied since the last one. */
    public void request(ActorRef<SnapshotOutcome> replyTo) {
        if (isStopped) {
            replyTo.tell(outcome(SnapshotOutcome.Result.FAILED, Optional.of(NOT_PARTICIPATING)));
        } else if (!isStateValid) {
            Optional<String> error = Optional.of(
                    "its state has diverged from the other nodes or is corrupt or incomplete, and is being replaced");
            replyTo.tell(outcome(SnapshotOutcome.Result.FAILED, error));
        } else if (isInProgress() || requester.isPresent()) {
            replyTo.tell(outcome(SnapshotOutcome.Result.UNDER_WAY, Optional.empty()));
        } else if (applied.skipped().isBehind()) {
            replyTo.tell(
                    outcome(
                            SnapshotOutcome.Result.FAILED,
                            Optional.of(
                                    "This node's classes cannot represent " + applied.skipped()
                                            + ", so its state is incomplete. Update this node. If a field is no longer needed, declare it with @Removed.")));
        } else if (applied.index() == latestIndex || !applied.hasState()) {
            confirm(replyTo, SnapshotOutcome.Result.NOTHING_NEW);
        } else {
            requester = Optional.of(replyTo);
            if (!isAwaitingPurge && isStorePurged()) {
                take();
            }
        }
    }

    /** Returns whether the stores have done the purge that is due. Otherwise the snapshot is retried once they have. */
    private boolean isStorePurged() {
        CompletableFuture<?> purge = purgeIndex.purgeStores().toCompletableFuture();
        if (purge.isDone() && !purge.isCompletedExceptionally()) {
            return true;
        }
        isAwaitingPurge = true;
        context.pipeToSelf(purge, (_, failure) -> new ReplicaInput.RunTask(() -> onPurgeEnded(failure)));
        return false;
    }

    private void onPurgeEnded(@Nullable Throwable failure) {
        isAwaitingPurge = false;
        if (failure != null) {
            failRequest("the disk store has failed, or was replaced, during a purge");
            return;
        }
        Optional<ActorRef<SnapshotOutcome>> waiting = requester;
        requester = Optional.empty();
        waiting.ifPresent(this::request);
        if (applied.index() > latestIndex()) {
            applied(0);
        }
    }

    private void confirm(ActorRef<SnapshotOutcome> replyTo, SnapshotOutcome.Result result) {
        SnapshotOutcome outcome = outcome(result, Optional.empty());
        var _ = whenDurable.thenRun(() -> replyTo.tell(outcome));
    }

    private void failRequest(String reason) {
        requester.ifPresent(replyTo -> replyTo.tell(outcome(SnapshotOutcome.Result.FAILED, Optional.of(reason))));
        requester = Optional.empty();
    }

    private SnapshotOutcome outcome(SnapshotOutcome.Result result, Optional<String> error) {
        return new SnapshotOutcome(result, latestIndex, error);
    }

    private void take() {
        long affordableBytes =
                isHeapFull ? FULL_HEAP_BYTES : Runtime.getRuntime().maxMemory() / BUFFER_DIVISOR;
        SnapshotDraft draft = new SnapshotDraft((int) Math.min(affordableBytes, settings.snapshotBufferBytes()));
        inProgress = draft;
        isForcedInProgress = isForced;
        isForced = false;
        inProgressIndex = applied.index();
        inProgressGeneration = generation;
        bytesSinceSnapshot = 0;
        Consumer<SnapshotCodec.Content> writeTask = writeTask(draft);
        // Starts only when the log can be compacted: a reader of the log may need the very thread that would block
        // here.
        var _ = whenCompactable
                .apply(inProgressIndex)
                .thenAcceptBothAsync(
                        applied.version().content(folders),
                        (_, content) -> writeTask.accept(content),
                        blockingExecutor())
                .whenComplete((_, failure) -> {
                    if (failure != null) {
                        draft.fail(failure.getCause() == null ? failure : failure.getCause());
                    }
                });
        context.pipeToSelf(draft.ready(), (_, failure) -> new SnapshotPrepared(failure));
    }

    /** Returns a task for another thread that writes the current state, with its schemas and those of the log. */
    private Consumer<SnapshotCodec.Content> writeTask(SnapshotDraft draft) {
        SnapshotCodec layout = new SnapshotCodec(applied.codec().copy());

        EntryMetadata otherMetadata = metadataOfLog();
        Erasures erasures = applied.erasures();
        List<Omission> skipped = applied.skipped().all();
        Set<ClassSchema> used = applied.storedSchemas();
        RemovedFields removedFields = applied.removedFields();
        GroupClasses classes = applied.classes();
        applied.partStates()
                .values()
                .forEach(state ->
                        classes.add(Objects.requireNonNull(state).getClass().getName()));
        applied.store().ifPresent(store -> store.versions().onDisk().forEach(classes::add));
        StateOrigin origins = new StateOrigin(applied.codec(), classes);
        long origin = applied.origin();
        long index = applied.index();
        StateVersion<?> version = applied.version();
        EntryMetadata withRanges = otherMetadata.with(
                EntryMetadata.EVENTLESS_RANGES, applied.eventless().toBytes());
        EntryMetadata withMoves = SnapshotCodec.with(
                withRanges, EntryMetadata.MOVE_BOUNDARIES, applied.moves().toBytes());
        return content -> {
            EntryMetadata withViews = SnapshotCodec.with(withMoves, EntryMetadata.VIEW_CHECKSUMS, version.builtViews());
            EntryMetadata logMetadata = SnapshotCodec.with(
                    withViews,
                    EntryMetadata.ERASURES,
                    heldBy(content.state(), erasures).toBytes());
            try {
                layout.write(
                        content,
                        schemas -> {
                            used.addAll(schemas.all());
                            SnapshotCodec.schemasOnDisk(content.state()).forEach(stored -> used.addAll(stored.all()));
                            List<GroupClasses.Used> own = classes.with(used);
                            EntryMetadata withOrigin = SnapshotCodec.with(
                                    logMetadata, EntryMetadata.STATE_ORIGIN, origins.toBytes(origin, self, index, own));
                            return removedFields.addTo(
                                    SnapshotCodec.with(withOrigin, EntryMetadata.CLASS_SCHEMAS, schemas.toBytes()),
                                    skipped,
                                    own);
                        },
                        draft);
            } catch (CodecException e) {
                throw new CompletionException(e);
            }
        };
    }

    /** Marks the erased entities that the files of a snapshot with this value may still have. */
    private static Erasures heldBy(Object value, Erasures erasures) {
        Map<String, Long> unpurged = value instanceof StateStore.Checkpoint files ? files.unpurgedIndexes() : Map.of();
        return erasures.holdingFrom(entityId -> unpurged.getOrDefault(InPart.partOf(entityId), Long.MAX_VALUE));
    }

    private EntryMetadata metadataOfLog() {
        EntryMetadata metadata = EntryMetadata.NONE.with(
                EntryMetadata.SESSION_OWNERS, applied.sessions().ownersToBytes());
        if (applied.lineage().isKnown()) {
            metadata = metadata.with(EntryMetadata.LINEAGE, LineageFormat.toBytes(applied.lineage()));
        }
        if (applied.schemas().isComplete()) {
            metadata = metadata.with(
                            EntryMetadata.LOG_SCHEMAS, applied.schemas().toBytes())
                    .with(
                            EntryMetadata.EARLIER_LOG_SCHEMAS,
                            applied.earlierSchemas().toBytes());
        }
        return metadata;
    }

    /** Computes the checksum of the current state in the background. It is the same on all replicas. */
    public CompletableFuture<String> checksum() {
        SnapshotCodec layout = new SnapshotCodec(new ValueCodec(context.getSystem()));

        return applied.version()
                .sampledContent()
                .toCompletableFuture()
                .thenApplyAsync(
                        content -> {
                            try {
                                return layout.checksum(content);
                            } catch (CodecException e) {
                                throw new CompletionException(e);
                            }
                        },
                        blockingExecutor());
    }

    /** Returns the dispatcher for blocking work. */
    private Executor blockingExecutor() {
        return context.getSystem().dispatchers().lookup(DispatcherSelector.blocking());
    }

    /** Called when the first bytes are ready, or serialization has failed. */
    public void onPrepared(SnapshotPrepared prepared) {
        if (inProgress == null) {
            return;
        } else if (prepared.failure() == null) {
            raft.accept(new SnapshotTaken(inProgressIndex, inProgress, inProgressGeneration));
        } else {
            onEnded(Optional.of(prepared.failure().toString()));
        }
    }

    /** Called when the snapshot is stored or has failed. */
    public void onEnded(SnapshotEnded ended) {
        if (ended.trouble().isEmpty()) {
            whenDurable = ended.whenDurable();
        }
        onEnded(ended.trouble());
    }

    private void onEnded(Optional<String> error) {
        SnapshotDraft draft = inProgress;
        if (draft == null) {
            return;
        }
        Optional<String> reason =
                draft.failure().map(this::logSerializationFailure).or(() -> error);
        if (draft.failure().filter(not(GroupMemoryLimit::isOutOfMemory)).isPresent()) {
            refusedIndex = 0; // A retry would fail in the same way.
        } else if (error.isPresent() && isForcedInProgress) {
            refusedIndex = inProgressIndex;
        }
        draft.abandon();
        folders.release();
        inProgress = null;
        stateBytes = reason.isEmpty() ? draft.lengthBytes() : Math.max(stateBytes, draft.lengthBytes());
        if (reason.isEmpty()) {
            latestIndex = Math.max(latestIndex, inProgressIndex);
            hasTakenAny = true;
            Parts<?> parts = applied.parts();
            if (parts != null) {
                parts.onSnapshotStored(draft.contents(), draft.headerBytes());
            }
            probe.record(Optional.empty());
        }
        reason.ifPresent(this::failRequest);
        requester.ifPresent(replyTo -> confirm(replyTo, SnapshotOutcome.Result.TAKEN));
        requester = Optional.empty();
        retryIfNeeded();
    }

    /** Logs a serialization failure, and returns the error text for the requester. */
    private String logSerializationFailure(Throwable failure) {
        if (failure instanceof StoreException) {
            return "the disk store has failed: " + failure.getMessage(); // The replica logs that.
        } else if (failure instanceof UncheckedIOException) {
            return logTemporaryFailure(
                    "the data that it must copy from the previous snapshot or the log cannot be read: "
                            + failure.getMessage());
        } else if (GroupMemoryLimit.isOutOfMemory(failure)) {
            return logTemporaryFailure("this node has too little free memory (" + failure
                    + "). If this recurs, restart it with a larger heap (-Xmx)");
        }

        context.getLog()
                .error(
                        "Cannot serialize the state at index {}, so the log cannot be compacted. If one of its classes is unknown to"
                                + " Pekko Serialization, let it implement KryoSerializable. ",
                        inProgressIndex,
                        failure);
        probe.record(Optional.of(String.valueOf(failure.getMessage())));
        return "the state cannot be serialized: " + failure;
    }

    private String logTemporaryFailure(String reason) {
        context.getLog().warn("The snapshot at index {} has failed, and is retried later: {}", inProgressIndex, reason);
        return reason;
    }

    /** Stops taking snapshots, and releases any waiting thread or requester. */
    public void stop() {
        isStopped = true;
        onEnded(Optional.of(NOT_PARTICIPATING));
        failRequest(NOT_PARTICIPATING);
    }
}
