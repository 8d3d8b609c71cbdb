package org.uitto.replicated.internal.replica;

import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.internal.release.Omission;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.divergence.SnapshotExchange;
import org.uitto.replicated.internal.divergence.StateComparison;
import org.uitto.replicated.internal.divergence.StateRepair;
import org.uitto.replicated.internal.machine.InheritedState;
import org.uitto.replicated.internal.machine.Parts;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.messaging.GroupMessages;
import org.uitto.replicated.internal.protocol.OverloadCounters;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromRaft;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromRaftStatus;
import org.uitto.replicated.internal.release.ReleaseChecks;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.shared.LogCommand;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.replicated.internal.shared.SharedStateMachine;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.EventAndReplySizeLimits;
import org.uitto.replicated.internal.state.PurgeIndex;
import org.uitto.replicated.internal.state.Snapshotter;
import org.uitto.replicated.internal.state.StateRestorer;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.store.internal.StoreException;

/** The components that all phases of one {@link Replica} share. */
final class ReplicaContext<Command, Event, State> {
    final ReplicaSetup setup;
    final ActorContext<ReplicaInput> actor;
    final TimerScheduler<ReplicaInput> scheduler;
    final Runnable onSelfStop;
    final GroupMemoryLimit memory;
    final StateMachineDefinition<Command, Event, State> definition;
    final StateMachine<Command, Event, State> machine;
    final ValueCodec codec;
    final CommittedState<Event, State> applied;
    final StateRestorer<State> restorer;
    final ReplicaTimers<Command, State> timers;
    final SignalDispatcher<State> signals;
    final EventAndReplySizeLimits limits;
    final ReplyBatcher replies;
    final ActorRef<RaftInput> raft;
    final KnownLeader leader;
    final LogLineageTracker lineage;
    final EventEndpoint events;
    final Snapshotter snapshots;
    final SnapshotExchange exchange;
    final AdminRequestHandler requests;
    final StateRepair repair;
    final StateComparison comparison;
    final WaitingReads<Command, Event, State> reads;
    final StatusReporter<Event, State> statuses;
    final ReleaseChecks<State> release;
    final NoticeQueue<State> notices = new NoticeQueue<>(this);
    final DiskSpaceReclaimer reclaimer = new DiskSpaceReclaimer(this);

    /** A failure that the current task has reported. */
    @Nullable
    StoreException storeFailure;

    /** The reason why this replica has told Raft to halt, if it has. */
    RaftInput.@Nullable StateMachineFailed failure;

    /** The highest index that was applied. A repair may restore an earlier state, which must not be read. */
    long highestIndex;

    private final ActorRef<GroupStatus> raftStatus;
    private boolean isRaiseSnapshotRequested;

    ReplicaContext(
            ActorContext<ReplicaInput> actor,
            TimerScheduler<ReplicaInput> scheduler,
            ReplicaSetup setup,
            ReplicatedBehavior<Command, Event, State> behavior,
            Runnable onSelfStop) {
        this.setup = setup;
        this.actor = actor;
        this.scheduler = scheduler;
        this.onSelfStop = onSelfStop;
        this.definition = StateMachineDefinition.of(behavior);
        SharedLog sharedLog = SharedLog.of(behavior);
        ActorSystem<?> system = actor.getSystem();
        NodeId self = setup.self();
        ConsistencyCheckSetup peers = setup.consistencyCheck();

        this.memory = new GroupMemoryLimit(self, actor, scheduler, this::leaderContact, peers.network());
        this.machine = createMachine(
                sharedLog,
                new StateMachineContext(
                        system,
                        setup.clock(),
                        peers.checks(),
                        setup.version()::get,
                        memory::isReached,
                        memory::hasReserve,
                        this::isStateTrusted,
                        this::onRejectedWrite,
                        this::isDisputed,
                        null,
                        new StateStore.Setup(
                                peers.group().value(),
                                setup.stores(),
                                this::execute,
                                failure -> storeFailure = failure,
                                memory::requireRoom,
                                this::requestSnapshot,
                                setup.version()::isKnown,
                                this::onStateClass,
                                this::handOver)));

        setup.folders().onCorruption(failure -> execute(() -> storeFailure = failure));
        this.codec = new ValueCodec(system, setup.version()::get);
        this.applied = new CommittedState<>(machine, definition.addressing(), codec, this::logOmission);
        this.restorer = new StateRestorer<>(applied);
        applied.checkRoomWith(memory::requireRoom);

        this.timers = createTimers();
        this.signals = new SignalDispatcher<>(machine, timers, applied, actor.getLog());
        this.lineage = new LogLineageTracker(applied, this::passLineageToBehavior);

        setup.version().oldData().onRaised(() -> execute(() -> {})); // Any task resumes the notices.
        ActorRef<StateMachineNotification> fromRaft =
                actor.messageAdapter(StateMachineNotification.class, FromRaft::new);
        this.raftStatus = actor.messageAdapter(GroupStatus.class, FromRaftStatus::new);
        this.raft = actor.spawn(setup.raft().apply(fromRaft), PeerTransport.RAFT, setup.raftProps());
        actor.watch(raft); // The replica cannot work without its Raft actor, so it stops with it.

        PurgeIndex purgeIndex = new PurgeIndex(applied);
        this.events = new EventEndpoint(
                actor,
                raft,
                applied,
                setup.retention(),
                setup.clock(),
                lineage,
                sharedLog,
                purgeIndex,
                new Purger.Requests(this::requestPurge, () -> execute(this::requestPurgeIfLeading)));
        this.snapshots = new Snapshotter(
                self,
                setup.settings(),
                applied,
                actor,
                events::whenRetained,
                raft::tell,
                peers.checks(),
                setup.folders(),
                purgeIndex);
        this.exchange = new SnapshotExchange(self, peers, snapshots, system.ignoreRef(), raft::tell);
        this.repair = new StateRepair(self, peers, snapshots, exchange, actor, raft::tell);
        if (applied.diskStore().isPresent()) {
            repair.compareSamples();
        }
        this.release = new ReleaseChecks<>(ReplicaReleaseHost.setupOf(this), definition, machine, applied);
        this.comparison =
                new StateComparison(self, peers, this::requestRaftStatus, repair, release::onMessage, applied, actor);
        this.requests = new AdminRequestHandler(self, actor.getSelf(), raft, system);
        this.statuses = new StatusReporter<>(
                actor, this::requestRaftStatus, machine, applied, snapshots, repair, memory, release);

        Runnable overloaded = OverloadCounters.of(actor, peers.group().value());
        this.limits = new EventAndReplySizeLimits(setup.settings(), LargeMessages.get(system));
        this.replies = new ReplyBatcher(
                setup.settings().maxReplyBytes(),
                results -> new CommandResults(results, applied.index()),
                overloaded,
                limits);
        this.leader = new KnownLeader(setup, replies);
        this.reads = new WaitingReads<>(
                applied,
                machine::read,
                codec,
                setup.settings(),
                limits,
                setup.clock(),
                overloaded,
                this::execute,
                command -> repair.dispute().filter(_ -> !machine.isAllowedInDispute(applied.state(), command, true)),
                () -> !leader.isThisNode() && release.hasUnreadableValues(),
                () -> leader.node().isPresent());
        setup.version().whenAtLeast(ProtocolVersion.NINTH, () -> execute(leader::onUpgraded));
        memory.start();
    }

    @SuppressWarnings("unchecked") // The behavior of a shared log has the type arguments of its machine.
    private StateMachine<Command, Event, State> createMachine(@Nullable SharedLog log, StateMachineContext context) {
        return log != null
                ? (StateMachine<Command, Event, State>)
                        (StateMachine<?, ?, ?>) new SharedStateMachine(log, context, new ReplicaPartHost(this))
                : RowStateMachine.create(
                        definition,
                        context,
                        new GroupMessages.Setup(setup.consistencyCheck().group(), setup.self(), setup.proxies()));
    }

    @SuppressWarnings("unchecked") // Likewise.
    private ReplicaTimers<Command, State> createTimers() {
        Parts<State> parts = machine.parts();
        return parts != null
                ? (ReplicaTimers<Command, State>) new SharedTimers<>(
                        parts, timersOf -> new RunningTimers<>(timersOf, scheduler, setup.clock(), actor.getLog()))
                : new RunningTimers<>(state -> machine.timers(state).next(), scheduler, setup.clock(), actor.getLog());
    }

    /** Runs {@code task} on the replica's thread. Thread-safe. */
    void execute(Runnable task) {
        actor.getSelf().tell(new ReplicaInput.RunTask(task));
    }

    /** Returns whether reads wait for a verdict, or for a state that is being restored. */
    boolean holdsReads() {
        return setup.version().oldData().awaitsRaise()
                || repair.holdsRequests()
                || release.holdsReads()
                || notices.isOpening()
                || notices.awaitsParts()
                || applied.index() < highestIndex;
    }

    /** Takes one snapshot after an old group is raised, so that the next start finds no old version. */
    void snapshotIfRaised() {
        long raisedIndex = setup.version().oldData().raisedIndex();
        if (raisedIndex > snapshots.latestIndex() && applied.index() >= raisedIndex && !isRaiseSnapshotRequested) {
            isRaiseSnapshotRequested = true;
            snapshots.takeSoon();
        }
    }

    /** Requests Raft's status, which arrives at {@link Replica#onRaftStatus}. */
    void requestRaftStatus() {
        raft.tell(new GetStatus(raftStatus));
    }

    /** Returns whether the committed state may serve reads on a node that is not the leader. */
    boolean isReadable() {
        return isReadable(leader.other().isPresent());
    }

    /** @param canRedirect whether a leader can serve the read instead */
    boolean isReadable(boolean canRedirect) {
        return !setup.isNonMember().getAsBoolean()
                && !repair.redirectsReads(canRedirect)
                && !applied.skipped().isBehind();
    }

    /** Called after entries were applied or the leader has changed. */
    void updateLineage() {
        lineage.update(leader.term(), leader.node().isPresent());
        leader.updateLineage(lineage.confirmed());
    }

    void completeTransfers(TransferOutcome.Result result) {
        requests.onTransferEnded(new TransferOutcome(result, leader.node()));
    }

    /** Thread-safe. */
    private void requestPurge() {
        setup.proxies().apply(setup.consistencyCheck().group()).tell(new LogCommand.RepeatPurge());
    }

    private void requestPurgeIfLeading() {
        if (leader.node().equals(Optional.of(setup.self()))) {
            requestPurge();
        }
    }

    private void requestSnapshot() {
        snapshots.takeSoon();
    }

    private void onStateClass(Class<?> type) {
        applied.classes().add(type.getName());
    }

    private Optional<InheritedState> handOver() {
        return repair.error().isEmpty() ? restorer.handOver() : Optional.empty();
    }

    private void onRejectedWrite() {
        execute(release::onRejectedWrite);
    }

    private boolean isDisputed() {
        return repair.dispute().isPresent();
    }

    private boolean isStateTrusted() {
        return !applied.skipped().isBehind() && repair.error().isEmpty();
    }

    /** Returns the address of the leader, if this node is a member and follows one. */
    private Optional<String> leaderContact() {
        return setup.isNonMember().getAsBoolean()
                ? Optional.empty()
                : leader.other().flatMap(setup.contactOf());
    }

    private void passLineageToBehavior(Lineage latest) {
        try {
            machine.onNotice(applied.state(), new ReplicaNotice.LineageChanged(latest));
        } catch (Throwable e) {
            actor.getLog().error("The onLineage method of the behavior failed", ApplicationExceptionPolicy.contain(e));
        }
    }

    /** Logs data that this node's classes cannot represent, once for each omission. */
    private void logOmission(Omission omission) {
        actor.getLog()
                .warn(
                        "Node {} cannot read {}, which another release of the application has written, so its replica serves nothing."
                                + " The data is kept. Deploy a release that can read it; see docs/operate/releases.md.",
                        setup.self(),
                        omission.text());
    }
}
