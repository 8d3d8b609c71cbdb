package org.uitto.role.internal;

import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.core.Consequence.Quiesced;
import org.uitto.core.LeaderRules;
import org.uitto.core.PeerMessage;
import org.uitto.core.Progress;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftInput.ChangeMembers;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.RaftInput.HeartbeatTick;
import org.uitto.role.internal.RaftInput.ProposalsHeld;
import org.uitto.role.internal.RaftInput.Propose;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.RaftInput.TransferReply;

/**
 * The behavior of a leader (paper §5.3). Its heartbeat timer triggers heartbeats and check-quorum, and is stopped while
 * the group is quiescent. Requests for an earlier term are ignored. Entered from {@link CandidateBehavior}. Followed by
 * {@link FollowerBehavior} on a later term, or when a quorum no longer replies.
 */
final class LeaderBehavior extends RoleBehavior<RoleState.Leader, LeaderRules> {
    /**
     * The interval at which a quiescent leader probes unresponsive peers, as a multiple of
     * {@link RaftSettings#quiesceAfter()}.
     */
    private static final int ABSENT_PROBE_FACTOR = 15;

    private final AddressChanges relocations;
    private Idleness idleness = Idleness.NONE;
    private AbsentPeers absent = AbsentPeers.NONE;

    /** The end of the latest {@link RaftInput.AnnounceCommits}; in the past without any. */
    private long announcesUntilNanos;

    private long lastCommitIndex;

    /**
     * The peers that were unresponsive when the group quiesced, and the time when it woke. They were not contacted in
     * between.
     */
    private record AbsentPeers(Set<NodeId> peers, long wokenAtNanos) {
        static final AbsentPeers NONE = new AbsentPeers(Set.of(), 0);
    }

    /** The last index and read round at a heartbeat, and since when they have been unchanged. */
    private record Idleness(long lastIndex, long readRounds, long sinceNanos) {
        /** Not idle: at least one more heartbeat must tell the followers the commit index. */
        static final Idleness NONE = new Idleness(-1, -1, 0);

        static Idleness of(RoleContext node, RoleState.Leader state) {
            return new Idleness(node.view().log().last().index(), state.reads().started(), node.nowNanos());
        }

        boolean differsFrom(Idleness now) {
            return lastIndex != now.lastIndex || readRounds != now.readRounds;
        }
    }

    LeaderBehavior(RoleContext node, RoleState.Leader state) {
        super(node, RoleState.Leader.class, state);
        this.announcesUntilNanos = node.nowNanos();
        this.relocations = new AddressChanges(
                2 * node.setup.settings().electionTimeoutMax().toNanos());
    }

    @Override
    LeaderRules rules() {
        return new LeaderRules(node.view(), state(), node.nowNanos());
    }

    /** Starts the heartbeat timer and replication. */
    Behavior<RaftInput> start() {
        startHeartbeats();
        return stay();
    }

    private void startHeartbeats() {
        node.pauseDetector().reset();
        node.timers.startTimerAtFixedRate(
                HeartbeatTick.INSTANCE, node.setup.settings().heartbeatInterval());
    }

    @Override
    void leaveRole() {
        node.timers.cancel(HeartbeatTick.INSTANCE);
    }

    /** Wakes a quiescent leader before any decision. */
    @Override
    Behavior<RaftInput> decide(Function<LeaderRules, Transition> rule) {
        wake();
        return super.decide(rule);
    }

    /** Sends pending entries to the followers after every decision, as far as the in-flight limits allow. */
    @Override
    Behavior<RaftInput> stay() {
        Transition replication = evaluate(LeaderRules::replicate);
        boolean hasCommitted = state().commitIndex() > lastCommitIndex;
        lastCommitIndex = state().commitIndex();
        if (!replication.sendNow().isEmpty()) {
            perform(replication);
        }
        if (hasCommitted && node.nowNanos() - announcesUntilNanos < 0) {
            perform(evaluate(LeaderRules::announceCommit));
        }
        return this;
    }

    @Override
    void announceCommits(RaftInput.AnnounceCommits request) {
        announcesUntilNanos = node.nowNanos() + request.duration().toNanos();
    }

    @Override
    Behavior<RaftInput> onPropose(Propose propose) {
        return decideIn(propose.term(), rules -> rules.onPropose(propose.payloads()));
    }

    @Override
    Behavior<RaftInput> onConfirmReads(ConfirmReads confirm) {
        return decideIn(confirm.term(), rules -> rules.onReadRequest(confirm.ticket(), confirm.byLease()));
    }

    @Override
    Behavior<RaftInput> onProposalsHeld(ProposalsHeld held) {
        return decideIn(held.term(), LeaderRules::onProposalsHeld);
    }

    /** Ignores requests for an earlier term; the sender has been notified of the leader change. */
    private Behavior<RaftInput> decideIn(long term, Function<LeaderRules, Transition> rule) {
        return term == state().term() ? decide(rule) : this;
    }

    @Override
    Behavior<RaftInput> onTransferLeadership(TransferLeadership request) {
        wake();
        return orHalt(() -> {
            Transition decision = evaluate(rules -> rules.onTransfer(request.target()));
            boolean isRefused = decision.refusal().isPresent();
            request.onReply().accept(isRefused ? TransferReply.NO_SUCCESSOR : TransferReply.BEGUN);
            return isRefused ? this : performAndSwitch(decision);
        });
    }

    @Override
    Behavior<RaftInput> onChangeMembers(ChangeMembers request) {
        int supportedVersion = node.setup.settings().version();
        if (request.change().version() > supportedVersion) {
            request.onReply()
                    .accept(new ChangeReply.Refused(
                            false,
                            "The leader, " + node.setup.self() + ", supports only protocol version " + supportedVersion
                                    + ". Update it first."));
            return this;
        }
        wake();
        if (!request.change().forced() && isAwaitingAbsentPeer()) {
            request.onReply()
                    .accept(
                            new ChangeReply.Refused(
                                    true,
                                    "The group was quiescent and is checking which members are reachable. Try again in a moment."));
            return this;
        }
        return orHalt(() -> {
            Transition decision = evaluate(rules -> rules.onChange(request.change()));
            Set<NodeId> voters = request.change().votersAfter(node.view().configuration());
            request.onReply()
                    .accept(decision.refusal()
                            .<ChangeReply>map(
                                    refusal -> new ChangeReply.Refused(refusal.maySucceedLater(), refusal.reason()))
                            .orElseGet(() -> new ChangeReply.Begun(voters)));
            return performAndSwitch(decision);
        });
    }

    /**
     * Returns whether a peer that was unresponsive before quiescence has neither replied nor timed out since the group
     * woke.
     */
    private boolean isAwaitingAbsentPeer() {
        return state().progress().entrySet().stream()
                .anyMatch(peer -> absent.peers.contains(peer.getKey()) && isAwaited(peer.getValue()));
    }

    /** Returns whether {@code peer} has neither replied nor timed out since the group woke. */
    private boolean isAwaited(Progress peer) {
        return peer.heardAtNanos() <= absent.wokenAtNanos
                && node.nowNanos() - absent.wokenAtNanos
                        <= node.setup.settings().electionTimeoutMax().toNanos();
    }

    @Override
    Behavior<RaftInput> onHeartbeatTick() {
        wake();
        checkForPause();
        checkAddressChanges();
        return isTimeToQuiesce() ? quiesce() : decide(LeaderRules::onHeartbeatTick);
    }

    /**
     * Excludes this node's own pauses from the time that its disk has stalled: another leader would do no better, and
     * elections add load.
     */
    private void checkForPause() {
        boolean isDiskIdle = state().durableIndex() == node.view().log().last().index();
        long lateNanos = node.pauseDetector().tick(node.nowNanos(), isDiskIdle);
        if (lateNanos > 0 && !isDiskIdle) {
            node.logger()
                    .debug(
                            "Node {} was paused for {} ms in group {}: its CPUs are overloaded",
                            node.setup.self(),
                            TimeUnit.NANOSECONDS.toMillis(lateNanos),
                            node.setup.group());
            perform(evaluate(rules -> rules.onLate(lateNanos)));
        }
    }

    /**
     * Writes changed member addresses to the configuration, which is the only source for nodes that have not heard from
     * these members.
     */
    private void checkAddressChanges() {
        Map<NodeId, String> moved =
                relocations.settled(node.view().configuration(), node.setup.transport()::whereabouts, node.nowNanos());
        if (!moved.isEmpty()) {
            Transition decision = evaluate(rules -> rules.onRelocated(moved));
            perform(decision);
            if (!decision.writes().isEmpty()) {
                node.logger().info("Member addresses of group {} changed to {}", node.setup.group(), moved);
            }
        }
    }

    /**
     * Returns whether the group has been idle long enough to quiesce. Peers that have not timed out yet are awaited:
     * otherwise a leader whose followers are gone would quiesce again after every probe, and never step down.
     */
    private boolean isTimeToQuiesce() {
        Duration after = node.setup.settings().quiesceAfter();
        Idleness now = Idleness.of(node, state());
        if (idleness.differsFrom(now)
                || !rules().isAtRest()
                || state().progress().values().stream().anyMatch(this::isAwaited)) {
            idleness = now;
        }
        return !after.isZero() && relocations.isEmpty() && now.sinceNanos() - idleness.sinceNanos() >= after.toNanos();
    }

    private Behavior<RaftInput> quiesce() {
        Transition decision = evaluate(LeaderRules::onQuiesce);
        perform(decision);
        // Absent if the group is no longer idle because a peer has just timed out.
        decision.consequence(Quiesced.class).ifPresent(this::onQuiesced);
        return this;
    }

    /**
     * Stops the heartbeats and schedules a probe of unresponsive peers. A returning voter wakes the leader by itself,
     * but a learner does not, nor a node with an empty disk, which knows no peers.
     */
    private void onQuiesced(Quiesced quiesced) {
        node.timers.cancel(HeartbeatTick.INSTANCE);
        Set<NodeId> silent = new HashSet<>(state().progress().keySet());
        silent.removeAll(quiesced.followers());
        absent = new AbsentPeers(silent, 0);
        if (!silent.isEmpty()) {
            node.setup.transport().pingAbsent(silent);
            Duration quiesceAfter = node.setup.settings().quiesceAfter();
            node.timers.startSingleTimer(HeartbeatTick.INSTANCE, quiesceAfter.multipliedBy(ABSENT_PROBE_FACTOR));
        }
    }

    private void wake() {
        if (state().quiescent()) {
            perform(evaluate(rules -> rules.onWake(absent.peers)));
            absent = new AbsentPeers(absent.peers, node.nowNanos());
            idleness = Idleness.NONE;
            startHeartbeats();
        }
    }

    @Override
    RoleState reportedState() {
        return state().quiescent() ? rules().atRest(absent.peers) : state();
    }

    @Override
    boolean isLateReply(PeerMessage message) {
        return rules().isLateAnswer(message);
    }

    @Override
    void onPeerRestarted(NodeId peer, boolean onNewStorage) {
        wake();
        perform(evaluate(rules -> rules.onPeerRestarted(peer, onNewStorage)));
    }
}
