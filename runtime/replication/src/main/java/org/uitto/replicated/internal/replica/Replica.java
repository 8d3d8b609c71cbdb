package org.uitto.replicated.internal.replica;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.log.ProtocolVersion;
import org.uitto.platform.Platform;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.BusyTimes;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.protocol.DeadlockDetector;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChunkingEnabled;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromRaft;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromRaftStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetStateError;
import org.uitto.replicated.internal.protocol.ReplicaInput.MemoryReport;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.SnapshotPrepared;
import org.uitto.replicated.internal.protocol.ReplicaInput.StateDigested;
import org.uitto.replicated.internal.protocol.ReplicaInput.StopReplica;
import org.uitto.replicated.internal.protocol.ReplicaInput.TakeSnapshot;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.StateMachineFailed;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.role.internal.StateMachineNotification.LeaderChanged;
import org.uitto.role.internal.StateMachineNotification.LogRecovered;
import org.uitto.role.internal.StateMachineNotification.ParticipationEnded;
import org.uitto.role.internal.StateMachineNotification.PeerStarted;
import org.uitto.role.internal.StateMachineNotification.ReadsReady;
import org.uitto.role.internal.StateMachineNotification.SnapshotEnded;
import org.uitto.role.internal.StateMachineNotification.SnapshotInUse;
import org.uitto.role.internal.StateMachineNotification.TransferAbandoned;
import org.uitto.role.internal.StateMachineNotification.TransferBegun;
import org.uitto.store.internal.StoreException;

/**
 * The actor that runs a {@link StateMachine} on one node. Its child "raft" runs the Raft protocol. Each phase is a subclass:
 * a replica starts {@link Following} or {@link AwaitingState}, alternates between following and {@link Leading}, and may end
 * {@link Halted}. This class handles what is the same in all phases, and redirects the requests that only a leader serves.
 */
public abstract sealed class Replica<Command, Event, State> extends AbstractBehavior<ReplicaInput>
        implements StateMachineNotification.Handler<Behavior<ReplicaInput>> permits AwaitingState, Applying, Halted {
    private static final int MAX_CAUSES = 100;

    final ReplicaContext<Command, Event, State> replica;

    Replica(ReplicaContext<Command, Event, State> replica) {
        super(replica.actor);
        this.replica = replica;
    }

    /**
     * Creates the actor that runs {@code behavior}. Each start needs a new behavior instance.
     *
     * @param onSelfStop runs when the behavior requests that the replica stop; see {@link EffectFactory#stop()}
     */
    public static <Command, Event, State> Behavior<ReplicaInput> create(
            ReplicaSetup setup, ReplicatedBehavior<Command, Event, State> behavior, Runnable onSelfStop) {
        return Behaviors.setup(context -> Behaviors.withTimers(scheduler -> {
            try {
                var replica = new ReplicaContext<>(context, scheduler, setup, behavior, onSelfStop);
                return replica.definition.inheritsState()
                        ? AwaitingState.inheriting(replica)
                        : new Following<>(replica);
            } catch (Throwable thrown) { // Pekko would exit the JVM for a LinkageError from emptyState().
                Throwable e = ApplicationExceptionPolicy.contain(thrown);
                throw new IllegalStateException(
                        "The replica of " + setup.consistencyCheck().group().value() + " cannot start: " + e, e);
            }
        }));
    }

    /** Returns the committed state, for a simulation that checks it between two messages. */
    public CommittedState<Event, State> committedState() {
        return replica.applied;
    }

    @Override
    public final Receive<ReplicaInput> createReceive() {
        Receive<ReplicaInput> cases = allCases();
        DeadlockDetector deadlocks = new DeadlockDetector(
                getContext().getSystem().classicSystem(),
                replica.setup.consistencyCheck().group().value(),
                () -> replica.leader.node().equals(Optional.of(replica.setup.self())));
        Platform platform = Platform.of(getContext().getSystem());
        LongAdder busyNanos = BusyTimes.of(getContext().getSystem())
                .nanosOf(replica.setup.consistencyCheck().group().value());
        return new Receive<>() {
            @Override
            public Behavior<ReplicaInput> receiveMessage(ReplicaInput message) throws Exception {
                long startNanos = platform.nanoTime();
                deadlocks.enter();
                try {
                    return cases.receiveMessage(message);
                } finally {
                    deadlocks.exit();
                    busyNanos.add(platform.nanoTime() - startNanos);
                }
            }

            @Override
            public Behavior<ReplicaInput> receiveSignal(Signal signal) throws Exception {
                return cases.receiveSignal(signal);
            }
        };
    }

    private Receive<ReplicaInput> allCases() {
        ReceiveBuilder<ReplicaInput> frequent = newReceiveBuilder()
                .onMessage(FromRaft.class, message -> {
                    replica.release.beforeNotice();
                    replica.notices.add(message.notice());
                    return handleNotices(this);
                })
                .onMessage(MemoryReport.class, handling(replica.memory::onReport));
        return ownCases(frequent)
                .onMessage(ReadBatch.class, handling(this::onReads))
                .onMessage(CommandBatch.class, handling(replica.leader::refuse))
                .onMessage(OpenSession.class, handling(request -> replica.leader.sendLeaderInfo(request.proxy())))
                .onMessage(GetReadIndex.class, handling(request -> replica.leader.sendLeaderInfo(request.proxy())))
                .onMessage(ReplicaInput.GetReadIndexAsFollower.class, handling(this::onReadIndexAsFollower))
                .onMessage(GetLeader.class, handling(replica.leader::onLeaderQuery))
                .onMessage(GetEvents.class, handling(replica.events::request))
                .onMessage(ReplicaInput.GetEntityEvents.class, handling(replica.events::request))
                .onMessage(ReplicaInput.GetPartEvents.class, handling(replica.events::request))
                .onMessage(ReplicaInput.GetErasure.class, handling(replica.events::request))
                .onMessage(GetReplicaStatus.class, handling(replica.statuses::handle))
                .onMessage(GetStateError.class, handling(replica.statuses::replyWithStateError))
                .onMessage(StateDigested.class, handling(StateDigested::tell))
                .onMessage(FromRaftStatus.class, handling(reply -> onRaftStatus(reply.status())))
                .onMessage(TakeSnapshot.class, handling(request -> replica.snapshots.request(request.replyTo())))
                .onMessage(SnapshotPrepared.class, handling(replica.snapshots::onPrepared))
                .onMessage(RequestTransfer.class, handling(replica.requests::transferLeadership))
                .onMessage(
                        FromTransfer.class,
                        handling(reply -> replica.requests.onTransferReply(reply, replica.leader.other())))
                .onMessage(ChangeMembers.class, handling(replica.requests::changeMembers))
                .onMessage(Comparison.class, handling(this::onComparison))
                .onMessage(ChunkingEnabled.class, handling(_ -> onChunkingEnabled()))
                .onMessage(ReplicaInput.CheckMemory.class, handling(_ -> onCheckMemory()))
                .onMessage(ReplicaInput.RunTask.class, this::onTask)
                .onMessage(
                        ReplicaInput.StateInherited.class,
                        handling(late -> replica.applied.diskStore().ifPresent(store -> store.discard(late.state()))))
                .onMessage(ReplicaInput.OfOnePhase.class, _ -> this) // Its phase has ended.
                .onMessage(StopReplica.class, _ -> stop())
                .onSignal(PostStop.class, handling(_ -> onPostStop()))
                .build();
    }

    /** Adds the cases of this phase, which take precedence. */
    ReceiveBuilder<ReplicaInput> ownCases(ReceiveBuilder<ReplicaInput> cases) {
        return cases;
    }

    /** Adapts a handler that stays in this phase. */
    final <M> org.apache.pekko.japi.function.Function<M, Behavior<ReplicaInput>> handling(Consumer<M> handler) {
        return message -> {
            handler.accept(message);
            return this;
        };
    }

    /** Passes the notices that are ready to {@code first} and the phases that follow it. */
    final Behavior<ReplicaInput> handleNotices(Behavior<ReplicaInput> first) {
        Behavior<ReplicaInput> next = first;
        while (next instanceof Replica<?, ?, ?> phase) {
            StateMachineNotification notice = replica.notices.poll(phase);
            if (notice == null) {
                break;
            }
            next = phase.onNotice(notice);
        }
        return next;
    }

    private Behavior<ReplicaInput> onTask(ReplicaInput.RunTask message) {
        message.task().run();
        StoreException failure = replica.storeFailure;
        replica.storeFailure = null;
        return handleNotices(failure == null ? afterTask() : onStoreFailed(failure, 0));
    }

    /** Resumes what may have waited for a task. */
    Behavior<ReplicaInput> afterTask() {
        replica.applied.passToStore();
        resumeReads();
        return this;
    }

    /** @param snapshotIndex that of the snapshot that cannot be opened, or 0 */
    Behavior<ReplicaInput> onStoreFailed(StoreException failure, long snapshotIndex) {
        return this; // It has no state that is in use.
    }

    Behavior<ReplicaInput> onNotice(StateMachineNotification notice) {
        return notice.accept(this);
    }

    /** Returns whether this replica serves reads; otherwise it redirects them. */
    abstract boolean servesReads();

    /** Returns whether it serves the queries of views that another replica has refused. */
    boolean servesRefusedReads() {
        return servesReads();
    }

    void onReads(ReadBatch batch) {
        if (batch.wasRefused() && servesRefusedReads() && replica.holdsReads()) {
            replica.reads.postpone(batch);
        } else if ((batch.wasRefused() ? servesRefusedReads() : servesReads())
                && batch.minIndex() != ReadBatch.BY_LEASE) {
            replica.reads.add(batch, replica.holdsReads());
        } else {
            replica.reads.refuse(batch);
            replica.leader.sendLeaderInfo(batch.proxy());
        }
    }

    private void onReadIndexAsFollower(ReplicaInput.GetReadIndexAsFollower message) {
        GetReadIndex request = message.request();
        LongConsumer onReply = index -> {
            if (index > 0) {
                request.proxy().tell(new ProxyInput.ReadIndexReply(request.ticket(), index));
            } else {
                message.leader().tell(request);
            }
        };
        if (servesReads()) {
            replica.raft.tell(new RaftInput.RequestReadIndex(message.term(), onReply));
        } else {
            onReply.accept(0);
        }
    }

    /** Serves or redirects the waiting reads, after a change of the state, its verdict or the leader. */
    final void resumeReads() {
        if (!servesReads()) {
            replica.reads.refuseIf(batch -> !batch.wasRefused() || !servesRefusedReads());
        }
        if (servesRefusedReads() && !replica.holdsReads()) {
            replica.reads.onApplied();
        }
    }

    void onRaftStatus(GroupStatus status) {
        replica.release.onRaftStatus(status);
        replica.statuses.onRaftStatus(status);
    }

    void onComparison(Comparison message) {
        message.message().dispatch(replica.comparison, replica.repair, replica.exchange);
        resumeReads();
    }

    void onCheckMemory() {
        replica.memory.check();
        replica.snapshots.setHeapFull(replica.memory.isReachedHere());
        replica.reclaimer.onCheck();
    }

    private void onChunkingEnabled() {
        replica.leader.enableChunking(replica::execute);
        replica.snapshots.allowAnySize();
    }

    Behavior<ReplicaInput> stop() {
        return Behaviors.stopped();
    }

    void onPostStop() {
        replica.snapshots.stop();
        replica.memory.stop();
        replica.machine.onNotice(replica.applied.state(), new ReplicaNotice.Stopped());
    }

    /** Enters the last phase. */
    Replica<Command, Event, State> halt(boolean isStateIntact) {
        return Halted.enter(replica, isStateIntact);
    }

    /** Halts the replica, because committed data cannot be applied here and it must not serve an incorrect state. */
    final Replica<Command, Event, State> fail(String subject, String action, Throwable cause) {
        String reason = subject + " cannot be " + action + " on this node: "
                + (cause instanceof CodecException ? cause.getMessage() : cause)
                + (isStorageFailure(cause)
                        ? ""
                        : ". Is a class missing or not registered here, or does the event handler depend on more than its"
                                + " arguments?");
        if (!isStorageFailure(cause)) {
            replica.release.onUnusableData();
        }
        return fail(reason, cause);
    }

    final Replica<Command, Event, State> fail(String reason, Throwable cause) {
        getContext().getLog().error(reason, cause);
        replica.failure = new StateMachineFailed(
                reason, Optional.of(cause).filter(Replica::isStorageFailure).map(StoreException::of));
        replica.raft.tell(replica.failure);
        replica.release.onHalted();
        return halt(false);
    }

    /** Other subclasses of {@link IOException} do not count, because serializers throw them for data that they can never read. */
    private static boolean isStorageFailure(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(cause -> cause instanceof StoreException
                        || cause instanceof FileSystemException
                        || cause.getClass() == IOException.class);
    }

    @Override
    public Behavior<ReplicaInput> onLogRecovered(LogRecovered recovered) {
        replica.applied.setReplayEnd(recovered.last().index());
        replica.signals.onRecovered(recovered.last());
        replica.comparison.onRecovered(
                recovered.last(), !replica.setup.version().isAtLeast(ProtocolVersion.THIRD));
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onSnapshotInUse(SnapshotInUse inUse) {
        replica.exchange.onSnapshotInUse(inUse.snapshot());
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onSnapshotEnded(SnapshotEnded ended) {
        replica.snapshots.onEnded(ended);
        replica.memory.onDataChanged();
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onLeaderChanged(LeaderChanged changed) {
        replica.applied.setLeader(changed.leader());
        replica.leader.onLeaderChanged(changed.term(), changed.leader());
        replica.memory.onLeaderChanged();
        resumeReads();
        replica.updateLineage();
        if (changed.leader().isPresent()) {
            replica.completeTransfers(TransferOutcome.Result.TRANSFERRED);
        }
        return this;
    }

    /** A replica that is elected but not {@link Leading} proposes nothing, so the transfer need not wait. */
    @Override
    public Behavior<ReplicaInput> onTransferBegun(TransferBegun begun) {
        replica.raft.tell(new RaftInput.ProposalsHeld(replica.leader.term()));
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onTransferAbandoned(TransferAbandoned abandoned) {
        replica.completeTransfers(TransferOutcome.Result.ABANDONED);
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onPeerStarted(PeerStarted started) {
        return this; // Only a leader starts comparisons.
    }

    @Override
    public Behavior<ReplicaInput> onReadsReady(ReadsReady ready) {
        return this; // Its reads were refused when the leadership ended.
    }

    @Override
    public Behavior<ReplicaInput> onParticipationEnded(ParticipationEnded ended) {
        return halt(true);
    }
}
