package org.uitto.role.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
import org.uitto.log.LogMutation;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogWindow;
import org.uitto.log.internal.StoredSnapshot;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.LogNotice.Recovered;
import org.uitto.log.store.LogStore;
import org.uitto.log.store.SnapshotStorage;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput.ElectionTimerFired;
import org.uitto.role.internal.RaftInput.Entries;
import org.uitto.role.internal.RaftInput.GetEntries;
import org.uitto.role.internal.RaftNotice.LeaderChanged;
import org.uitto.role.internal.RaftNotice.ParticipationEnded;

/**
 * What the roles of one node in one group share: the log, the ways to the disk, the peers and the state machine, and the one place where
 * decisions are carried out, {@link #perform}. Holds no rule of Raft.
 */
final class RoleContext {
    final RaftSetup given;
    final ActorContext<RaftInput> actor;
    final TimerScheduler<RaftInput> timers;
    private final ActorRef logStore;
    private final ActorRef snapshotStorage;
    private final Peers peers;
    private final LogWindow log;
    private final NodeView view;
    private final Writes writes;
    private final Outbox outbox;
    private final Snapshots snapshots;
    private final ElectionTimeout electionTimeout;
    private final PauseDetector lateness;
    private final TransitionEventHandler aftermath;
    private final BootstrapGuard bootstrapGuard;
    private long configurationTold;

    RoleContext(
            RaftSetup given,
            ActorContext<RaftInput> actor,
            TimerScheduler<RaftInput> timers,
            ActorRef logStore,
            ActorRef snapshotStorage,
            Recovered recovered) {
        this.given = given;
        this.actor = actor;
        this.timers = timers;
        this.logStore = logStore;
        this.snapshotStorage = snapshotStorage;
        this.peers = new Peers(given, this::say, recovered.storage(), recovered.start(), recovered.log());
        this.log = recovered.log();
        this.view = new NodeView(
                given.self(),
                given.configuration(),
                log,
                peers.storages(),
                given.settings().limits(),
                given.clock().getAsLong(),
                given.isHistoryCopied());
        this.writes = new Writes(log, peers.storages(), new Written());
        this.outbox = new Outbox(peers::send);
        this.snapshots = new Snapshots(given, this::say, snapshotStorage, log);
        this.electionTimeout = new ElectionTimeout(
                given.settings().electionTimeoutMin(),
                given.settings().electionTimeoutMax(),
                given.clock(),
                given.random(),
                new ElectionAlarm(timers));
        this.lateness = new PauseDetector(given.settings().heartbeatInterval().toNanos());
        this.aftermath = new TransitionEventHandler(this, electionTimeout);
        this.bootstrapGuard = new BootstrapGuard(this);
        tellWhoTakesPart();
    }

    private record ElectionAlarm(TimerScheduler<RaftInput> timers) implements ElectionTimeout.Timer {
        @Override
        public void set(Duration after) {
            timers.startSingleTimer(ElectionTimerFired.INSTANCE, after);
        }

        @Override
        public void cancel() {
            timers.cancel(ElectionTimerFired.INSTANCE);
        }
    }

    /** Whom a write concerns. */
    private final class Written implements Writes.Concerned {
        @Override
        public void toDisk(long writeNumber, List<LogMutation> mutations) {
            logStore.tell(new LogStore.Write(writeNumber, mutations), Adapter.toClassic(actor.getSelf()));
        }

        @Override
        public void logChanged() {
            tellWhoTakesPart();
        }

        @Override
        public void logBuildsOn(StoredSnapshot snapshot, long writeNumber) {
            outbox.post(writeNumber, List.of(), () -> snapshots.tell(new SnapshotStorage.Use(snapshot)));
        }
    }

    /** How long no leader is heard before this node stands. */
    ElectionTimeout electionTimeout() {
        return electionTimeout;
    }

    /** How late this node's own timer is while it leads. */
    PauseDetector lateness() {
        return lateness;
    }

    /** What the rules may look at. */
    NodeView view() {
        return view;
    }

    BootstrapGuard bootstrapGuard() {
        return bootstrapGuard;
    }

    /** The other nodes. */
    Peers peers() {
        return peers;
    }

    /** Who is on which storage. */
    PeerIncarnations storages() {
        return peers.storages();
    }

    /** The way of snapshots. */
    Snapshots snapshots() {
        return snapshots;
    }

    long nowNanos() {
        return given.clock().getAsLong();
    }

    /** Where the node says what it does. */
    Logger say() {
        return given.observer().log(actor.getLog());
    }

    /** Has the rules begin in {@code initial}, and takes on the role that they say. */
    Behavior<RaftInput> begin(RoleState initial) {
        electionTimeout.restart();
        bootstrapGuard.tick();
        return enter(perform(initial, Rules.decide(Rules.of(view, initial, nowNanos()), Rules::onStarted)));
    }

    /** The behavior of the role that {@code state} is of. */
    Behavior<RaftInput> enter(RoleState state) {
        return state.accept(new RoleBehavior.Entrance(this));
    }

    /**
     * Carries a decision out: the log, the disk, the peers, what follows for others, the timer. The one place that does.
     *
     * @return what the node knows from now on
     */
    RoleState perform(RoleState before, Transition decision) {
        Transition transition = given.observer().onDecision(before, decision, log);
        writes.write(transition.writes(), nowNanos());
        given.observer().onTransition(before, transition, log);
        boolean restartsLater = transition.timer() == ElectionTimer.RESTART_ONCE_DURABLE;
        outbox.post(writes.lastTerm(), transition.sendNow(), () -> {});
        outbox.post(writes.last(), transition.sendOnceDurable(), restartsLater ? electionTimeout::restart : () -> {});
        transition.consequences().forEach(consequence -> consequence.accept(aftermath));
        electionTimeout.apply(transition.timer());
        return transition.next();
    }

    /** What was to be said before the last write, which has taken this node's say, is not said. */
    void fallSilent() {
        outbox.fallSilentBefore(writes.last());
    }

    void forgetWhatWaitsFor(NodeId peer) {
        outbox.forget(peer);
    }

    /**
     * The way to the others is what the newest configuration says; whether it is committed makes no difference (paper §6).
     *
     * @throws OutdatedException if this node is not to take part by it; nothing of it is on its way to the disk yet
     */
    private void tellWhoTakesPart() {
        if (log.configurationIndex() != configurationTold) {
            configurationTold = log.configurationIndex();
            Configuration configuration = view.configuration();
            OutdatedException.of(given, configuration).ifPresent(outdated -> {
                throw outdated;
            });
            given.transport().onConfiguration(configuration);
        }
    }

    void tellEntries(GetEntries wanted) {
        long first = Math.max(wanted.firstIndex(), log.base().index() + 1);
        long last = Math.min(wanted.lastIndex(), log.last().index());
        wanted.replyTo().tell(new Entries(first, first > last ? List.of() : log.read(first, last, wanted.maxBytes())));
    }

    /** Lets go what waited for these writes. */
    void durable(Persisted persisted) {
        given.observer().onDurable(persisted);
        writes.durable(persisted, nowNanos());
        outbox.durable(persisted.writeNumber());
    }

    /** Ends this node's part in the group; it goes on answering for its status. */
    Behavior<RaftInput> halt(RoleState state, String reason, Throwable cause) {
        String unsafe = cause instanceof InvariantViolation ? " This is a bug in Uitto or damage on a disk." : "";
        say().error(
                        "Node {} takes no further part in group {}: {}.{} Its data was left as it is.",
                        given.self(),
                        given.group(),
                        reason,
                        unsafe,
                        cause);
        given.observer().onHalted(state, reason, cause);
        if (state.isQuiescent()) {
            given.transport().wake();
        }
        timers.cancelAll();
        actor.stop(Adapter.toTyped(logStore));
        actor.stop(Adapter.toTyped(snapshotStorage));
        given.stateMachine().tell(new LeaderChanged(state.term(), Optional.empty()));
        given.stateMachine().tell(new ParticipationEnded(reason));
        return Halted.behavior(status(state, GroupStatus.Role.HALTED, Optional.of(reason)));
    }

    /** After this node's part has ended because of its log. */
    void storageFailed(Throwable cause) {
        given.observer().onStorageFailed(cause);
    }

    private static Optional<NodeId> transferTarget(RoleState state) {
        return state instanceof Leader leader ? leader.transfer().map(RoleState.Transfer::target) : Optional.empty();
    }

    GroupStatus status(RoleState state, GroupStatus.Role role, Optional<String> trouble) {
        return new GroupStatus(
                given.group(),
                given.self(),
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
                given.settings().version());
    }
}
