package org.uitto.replicated.internal.replica;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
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

        DeadlockDetector deadlocks = new DeadlockDetector(
                getContext().getSystem().classicSystem(),
                replica.setup.consistencyCheck().group().value(),
                replica.applied::runsPart,
                () -> replica.leader.node().equals(Optional.of(replica.setup.self())));
        Platform platform = Platform.of(getContext().getSystem());
        LongAdder busyNanos = BusyTimes.of(getContext().getSystem())
                .nanosOf(replica.setup.consistencyCheck().group().value());
        return new Receive<>() {
            @Override
            public Behavior<ReplicaInput> receiveMessage(ReplicaInput message) {
                long startNanos = platform.nanoTime();
                deadlocks.enter();
                try {
                    return onInput(message);
                } finally {
                    deadlocks.exit();
                    busyNanos.add(platform.nanoTime() - startNanos);
                }
            }

            @Override
            public Behavior<ReplicaInput> receiveSignal(Signal signal) {
                if (!(signal instanceof PostStop)) {
                    return Behaviors.unhandled();
                }
                onPostStop();
                return Replica.this;
            }
        };
    }

    private Behavior<ReplicaInput> onInput(ReplicaInput input) {
        Behavior<ReplicaInput> next = this;
        switch (input) {
            case FromRaft message -> next = onRaft(message.notice());
            case CommandBatch batch -> onCommands(batch);
            case ReadBatch batch -> onReads(batch);
            case ReplicaInput.ForLeader message -> next = onLeaderInput(message);
            case ReplicaInput.RunTask task -> next = onTask(task);
            case GetReadIndex request -> onReadIndexRequest(request);
            case ReplicaInput.GetReadIndexAsFollower request -> onReadIndexAsFollower(request);
            case OpenSession request -> onOpenSession(request);
            case GetLeader request -> replica.leader.onLeaderQuery(request);
            case GetEvents request -> replica.events.request(request);
            case ReplicaInput.GetEntityEvents request -> replica.events.request(request);
            case ReplicaInput.GetPartEvents request -> replica.events.request(request);
            case ReplicaInput.GetErasure request -> replica.events.request(request);
            case GetReplicaStatus request -> replica.statuses.handle(request);
            case GetStateError request -> replica.statuses.replyWithStateError(request);
            case StateDigested digested -> digested.tell();
            case FromRaftStatus reply -> onRaftStatus(reply.status());
            case TakeSnapshot request -> replica.snapshots.request(request.replyTo());
            case SnapshotPrepared prepared -> replica.snapshots.onPrepared(prepared);
            case RequestTransfer request -> replica.requests.transferLeadership(request);
            case FromTransfer reply -> replica.requests.onTransferReply(reply, replica.leader.other());

            case ChangeMembers request -> replica.requests.changeMembers(request);
            case Comparison message -> onComparison(message);
            case MemoryReport report -> replica.memory.onReport(report);
            case ReplicaInput.CheckMemory _ -> onCheckMemory();
            case ReplicaInput.StateInherited inherited -> next = onStateInherited(inherited);
            case ReplicaInput.CheckInheritedState _ -> onCheckInheritedState();
            case StopReplica _ -> next = stop();
        }
        return next;
    }

    private Behavior<ReplicaInput> onRaft(StateMachineNotification notice) {
        replica.notices.add(notice);
        return handleNotices(this);
    }

    void onCommands(CommandBatch batch) {
        replica.leader.refuse(batch);
    }

    void onOpenSession(OpenSession request) {
        replica.leader.sendLeaderInfo(request.proxy());
    }

    void onReadIndexRequest(GetReadIndex request) {
        replica.leader.sendLeaderInfo(request.proxy());
    }

    Behavior<ReplicaInput> onLeaderInput(ReplicaInput.ForLeader input) {
        return this; // The leadership has ended.
    }

    /** Discards a state that this phase does not need. */
    Behavior<ReplicaInput> onStateInherited(ReplicaInput.StateInherited inherited) {
        replica.applied.diskStore().ifPresent(store -> store.discard(inherited.state()));
        return this;
    }

    void onCheckInheritedState() {
        // A halted replica needs no state.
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
        replica.comparison.onRecovered(recovered.last());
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
        replica.release.onLeaderChanged();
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
