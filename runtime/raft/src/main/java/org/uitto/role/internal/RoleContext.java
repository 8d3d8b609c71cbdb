package org.uitto.role.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.uitto.core.InvariantViolation;
import org.uitto.core.NodeView;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Rules;
import org.uitto.core.Transition;
import org.uitto.core.Transition.ElectionTimer;
import org.uitto.log.Configuration;
import org.uitto.log.GroupIdentity;
import org.uitto.log.Lineage;
import org.uitto.log.LogMutation;
import org.uitto.log.NodeId;
import org.uitto.log.StoredSnapshot;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.LineageFormat;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.LogNotice.Recovered;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput.ElectionTimerFired;
import org.uitto.role.internal.RaftInput.Entries;
import org.uitto.role.internal.RaftInput.GetEntries;
import org.uitto.role.internal.StateMachineNotification.LeaderChanged;
import org.uitto.role.internal.StateMachineNotification.ParticipationEnded;

/**
 * The state that all roles of one replica share: the log and the connections to the disk, the peers and the state
 * machine. {@link #perform} is the only place where transitions are executed. Contains no Raft rules.
 */
final class RoleContext {
    final RaftSetup setup;
    final ActorContext<RaftInput> actor;
    final TimerScheduler<RaftInput> timers;
    private final ActorRef logStore;
    private final ActorRef snapshotStorage;
    private final Peers peers;
    private final InMemoryLog log;
    private final NodeView view;
    private final RaftLogWriter writes;
    private final Outbox outbox;
    private final ReadIndexRequests readIndexRequests = new ReadIndexRequests();
    private final SnapshotCoordinator snapshots;
    private final ElectionTimeout electionTimeout;
    private final PauseDetector pauseDetector;
    private final TransitionEventHandler eventHandler;
    private final BootstrapGuard bootstrapGuard;
    private boolean isIdentityFinal;
    private long publishedConfigurationIndex;

    RoleContext(
            RaftSetup setup,
            ActorContext<RaftInput> actor,
            TimerScheduler<RaftInput> timers,
            ActorRef logStore,
            ActorRef snapshotStorage,
            Recovered recovered) {
        this.setup = setup;
        this.actor = actor;
        this.timers = timers;
        this.logStore = logStore;
        this.snapshotStorage = snapshotStorage;
        this.peers = new Peers(setup, this::logger, recovered.storage(), recovered.start(), recovered.log());
        this.log = recovered.log();
        this.view = new NodeView(
                setup.self(),
                setup.configuration(),
                log,
                peers.storages(),
                setup.settings().limits(setup.inheritsState()),
                setup.clock().getAsLong(),
                setup.isHistoryCopied());
        this.writes = new RaftLogWriter(log, peers.storages(), new WriteDispatcher());
        this.outbox = new Outbox(peers::send);
        this.snapshots = new SnapshotCoordinator(setup, this::logger, snapshotStorage, log);
        this.electionTimeout = new ElectionTimeout(
                setup.settings().electionTimeoutMin(),
                setup.settings().electionTimeoutMax(),
                setup.clock(),
                setup.random(),
                new SchedulerTimer(timers));
        this.pauseDetector =
                new PauseDetector(setup.settings().heartbeatInterval().toNanos());
        this.eventHandler = new TransitionEventHandler(this, electionTimeout);
        this.bootstrapGuard = new BootstrapGuard(this);
        publishConfiguration();
    }

    private record SchedulerTimer(TimerScheduler<RaftInput> timers) implements ElectionTimeout.Timer {
        @Override
        public void set(Duration after) {
            timers.startSingleTimer(ElectionTimerFired.INSTANCE, after);
        }

        @Override
        public void cancel() {
            timers.cancel(ElectionTimerFired.INSTANCE);
        }
    }

    /** Passes writes on to the log store, the transport and the snapshot storage. */
    private final class WriteDispatcher implements RaftLogWriter.Listener {
        @Override
        public void persist(long writeNumber, List<LogMutation> mutations) {
            logStore.tell(new LogStore.Write(writeNumber, mutations), Adapter.toClassic(actor.getSelf()));
        }

        @Override
        public void onLogChanged() {
            publishConfiguration();
        }

        @Override
        public void onSnapshotAdopted(StoredSnapshot snapshot, long writeNumber) {
            outbox.post(writeNumber, List.of(), () -> snapshots.tell(new SnapshotStorage.Use(snapshot)));
        }
    }

    ElectionTimeout electionTimeout() {
        return electionTimeout;
    }

    PauseDetector pauseDetector() {
        return pauseDetector;
    }

    NodeView view() {
        return view;
    }

    BootstrapGuard bootstrapGuard() {
        return bootstrapGuard;
    }

    Peers peers() {
        return peers;
    }

    PeerIncarnations storages() {
        return peers.storages();
    }

    SnapshotCoordinator snapshots() {
        return snapshots;
    }

    StoragePurge purge() {
        return new StoragePurge(log, logStore, snapshots, storages());
    }

    long nowNanos() {
        return setup.clock().getAsLong();
    }

    Logger logger() {
        return setup.observer().log(actor.getLog());
    }

    /** Starts the rules in {@code initial} and returns the behavior of the resulting role. */
    Behavior<RaftInput> start(RoleState initial) {
        electionTimeout.restart();
        if (isRestartedAlone()) {
            electionTimeout.hasten();
        }
        bootstrapGuard.tick();
        return enter(perform(initial, Rules.decide(Rules.of(view, initial, nowNanos()), Rules::onStarted)));
    }

    /**
     * Returns whether this node has the group's log, and knows of no other member whose heartbeats it could wait for. With an empty
     * log it waits all the same, because it may have lost the disk of a group that has grown.
     */
    private boolean isRestartedAlone() {
        return log.last().index() > 0
                && view.configuration().peersOf(setup.self()).isEmpty()
                && setup.configuration().peersOf(setup.self()).isEmpty();
    }

    /** Returns the behavior for the role of {@code state}. */
    Behavior<RaftInput> enter(RoleState state) {
        return state.accept(new RoleBehavior.BehaviorFactory(this));
    }

    /**
     * Executes a transition: applies its writes, sends its messages, handles its events and sets the election timer.
     *
     * @return the next state
     */
    RoleState perform(RoleState before, Transition decision) {
        Transition transition = setup.observer().onDecision(before, decision, log);
        writes.write(transition.writes(), nowNanos());
        if (!isIdentityFinal) {
            publishHistory();
        }
        setup.observer().onTransition(before, transition, log);
        boolean restartsLater = transition.timer() == ElectionTimer.RESTART_ONCE_DURABLE;
        outbox.post(writes.lastTermWrite(), transition.sendNow(), () -> {});
        outbox.post(writes.last(), transition.sendOnceDurable(), restartsLater ? electionTimeout::restart : () -> {});
        transition.consequences().forEach(consequence -> consequence.accept(eventHandler));
        electionTimeout.apply(transition.timer());
        return transition.next();
    }

    /** Completes when all writes so far are durable. */
    CompletionStage<?> whenDurable() {
        CompletableFuture<Boolean> isDurable = new CompletableFuture<>();
        outbox.post(writes.last(), List.of(), () -> isDurable.complete(true));
        return isDurable;
    }

    ReadIndexRequests readIndexRequests() {
        return readIndexRequests;
    }

    /** Drops the messages that wait for writes before the last one, which has made this node non-voting. */
    void dropPendingMessages() {
        outbox.dropBefore(writes.last());
    }

    void dropPendingMessagesTo(NodeId peer) {
        outbox.dropMessagesTo(peer);
    }

    /**
     * Passes the newest configuration to the transport, whether it is committed or not (paper §6).
     *
     * @throws UnsupportedProtocolVersionException if this node does not support its version; it has not been sent to the disk yet
     */
    private void publishConfiguration() {
        if (log.configurationIndex() != publishedConfigurationIndex) {
            publishedConfigurationIndex = log.configurationIndex();
            Configuration configuration = view.configuration();
            UnsupportedProtocolVersionException.of(setup, configuration).ifPresent(outdated -> {
                throw outdated;
            });
            setup.transport().onConfiguration(configuration);
        }
    }

    private void publishHistory() {
        Optional<GroupIdentity> adopted = storages().record().group();
        isIdentityFinal = adopted.isPresent();
        adopted.ifPresent(setup.observer()::onIdentity);
        setup.observer()
                .onHistory(adopted.or(() -> log.identityAt(Long.MAX_VALUE))
                        .map(LineageFormat::idOf)
                        .orElse(Lineage.NO_ID));
    }

    void replyWithEntries(GetEntries request) {
        long first = Math.max(request.firstIndex(), log.base().index() + 1);
        long last = Math.min(request.lastIndex(), log.last().index());
        request.replyTo()
                .tell(new Entries(first, first > last ? List.of() : log.read(first, last, request.maxBytes())));
    }

    /** Releases the messages that waited for these writes. */
    void onDurable(Persisted persisted) {
        setup.observer().onDurable(persisted);
        writes.onDurable(persisted, nowNanos());
        outbox.onDurable(persisted.writeNumber());
    }

    /** Halts the replica, which then only reports its status. */
    Behavior<RaftInput> halt(RoleState state, String reason, Throwable cause) {
        String hint = cause instanceof InvariantViolation ? " This is a bug in Uitto or a corrupt disk." : "";
        logger().error(
                        "Node {} halted its replica of group {}: {}.{} Its data was left unchanged.",
                        setup.self(),
                        setup.group(),
                        reason,
                        hint,
                        cause);
        setup.observer().onHalted(state, reason, cause);
        if (state.isQuiescent()) {
            setup.transport().wake();
        }
        timers.cancelAll();
        actor.stop(Adapter.toTyped(logStore));
        actor.stop(Adapter.toTyped(snapshotStorage));
        setup.stateMachine().tell(new LeaderChanged(state.term(), Optional.empty()));
        setup.stateMachine().tell(new ParticipationEnded(reason));
        return Halted.behavior(status(state, GroupStatus.Role.HALTED, Optional.of(reason)));
    }

    /** Notifies the observer that the replica has halted because its storage failed. */
    void storageFailed(Throwable cause) {
        setup.observer().onStorageFailed(cause);
    }

    private static Optional<NodeId> transferTarget(RoleState state) {
        return state instanceof Leader leader ? leader.transfer().map(RoleState.Transfer::target) : Optional.empty();
    }

    GroupStatus status(RoleState state, GroupStatus.Role role, Optional<String> trouble) {
        return new GroupStatus(
                setup.group(),
                setup.self(),
                storages().ownStart().incarnation(),
                role,
                state.term(),
                state.current().votedFor(),
                state.leader(),
                StatusReport.ofLog(log, state.commitIndex(), writes.disk().durableIndex()),
                writes.disk().status(nowNanos()),
                view.configuration(),
                log.configurationIndex(),
                role == GroupStatus.Role.HALTED ? List.of() : StatusReport.ofPeers(state, log, nowNanos()),
                transferTarget(state),
                state.isQuiescent(),
                trouble,
                setup.settings().version(),
                false);
    }
}
