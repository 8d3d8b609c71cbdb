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
 * A node while it leads (paper §5.3). Its heartbeat timer has it show that it is alive, and ask itself whether it still leads; in a group at rest
 * that timer stands still. What was asked of an earlier leadership it ignores. Entered from {@link CandidateBehavior}; left for {@link
 * FollowerBehavior} when a later term shows or a quorum no longer answers.
 */
final class LeaderBehavior extends RoleBehavior<RoleState.Leader, LeaderRules> {
    /** So many times as long as it took to come to rest. */
    private static final int LOOKS_FOR_THE_SILENT_AFTER = 15;

    private final Relocations relocations;
    private Idleness idleness = Idleness.NONE;
    private Missed missed = Missed.NOBODY;

    /** Who was silent when the group came to rest, and when it was woken: till then nobody was asked. */
    private record Missed(Set<NodeId> peers, long wokenAtNanos) {
        static final Missed NOBODY = new Missed(Set.of(), 0);
    }

    /** What the leader and its log had come to at a heartbeat, and since when nothing has come to it. */
    private record Idleness(long lastIndex, long readRounds, long sinceNanos) {
        /** None: at least one heartbeat is still to be sent, which tells all of what is committed. */
        static final Idleness NONE = new Idleness(-1, -1, 0);

        static Idleness of(RoleContext node, RoleState.Leader state) {
            return new Idleness(node.view().log().last().index(), state.reads().started(), node.nowNanos());
        }

        boolean isDisturbed(Idleness now) {
            return lastIndex != now.lastIndex || readRounds != now.readRounds;
        }
    }

    LeaderBehavior(RoleContext node, RoleState.Leader state) {
        super(node, RoleState.Leader.class, state);
        this.relocations =
                new Relocations(2 * node.given.settings().electionTimeoutMax().toNanos());
    }

    @Override
    LeaderRules rules() {
        return new LeaderRules(node.view(), state(), node.nowNanos());
    }

    /** Begins to lead. */
    Behavior<RaftInput> lead() {
        startHeartbeats();
        return stay();
    }

    private void startHeartbeats() {
        node.lateness().startOver();
        node.timers.startTimerAtFixedRate(
                HeartbeatTick.INSTANCE, node.given.settings().heartbeatInterval());
    }

    @Override
    void leaveRole() {
        node.timers.cancel(HeartbeatTick.INSTANCE);
    }

    /** Whatever there is to decide wakes a leader that has been quiescent. */
    @Override
    Behavior<RaftInput> decide(Function<LeaderRules, Transition> rule) {
        wake();
        return super.decide(rule);
    }

    /** Whatever was decided, what the log has gathered for a follower goes out as soon as its window has room. */
    @Override
    Behavior<RaftInput> stay() {
        perform(decided(LeaderRules::replicate));
        return this;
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

    /** Ignores what was asked of a leadership that is over; whoever did has been told so. */
    private Behavior<RaftInput> decideIn(long term, Function<LeaderRules, Transition> rule) {
        return term == state().term() ? decide(rule) : this;
    }

    @Override
    Behavior<RaftInput> onTransferLeadership(TransferLeadership request) {
        wake();
        return orHalt(() -> {
            Transition decision = decided(rules -> rules.onTransfer(request.target()));
            boolean isRefused = decision.refusal().isPresent();
            request.answer().accept(isRefused ? TransferReply.NO_SUCCESSOR : TransferReply.BEGUN);
            return isRefused ? this : follow(decision);
        });
    }

    @Override
    Behavior<RaftInput> onChangeMembers(ChangeMembers request) {
        int spoken = node.given.settings().version();
        if (request.change().version() > spoken) {
            request.answer()
                    .accept(new ChangeReply.Refused(
                            false,
                            node.given.self() + ", which leads, speaks version " + spoken + " only. Update it first."));
            return this;
        }
        wake();
        if (!request.change().forced() && isMissingSomebody()) {
            request.answer()
                    .accept(new ChangeReply.Refused(
                            true, "The group was at rest, and asks who is there. Try again in a moment."));
            return this;
        }
        return orHalt(() -> {
            Transition decision = decided(rules -> rules.onChange(request.change()));
            Set<NodeId> voters = request.change().votersAfter(node.view().configuration());
            request.answer()
                    .accept(decision.refusal()
                            .<ChangeReply>map(
                                    refusal -> new ChangeReply.Refused(refusal.maySucceedLater(), refusal.reason()))
                            .orElseGet(() -> new ChangeReply.Begun(voters)));
            return follow(decision);
        });
    }

    /** Whether somebody who was silent before the group was at rest has still to answer, or to let a timeout pass. */
    private boolean isMissingSomebody() {
        return state().progress().entrySet().stream()
                .anyMatch(peer -> missed.peers.contains(peer.getKey()) && isAwaited(peer.getValue()));
    }

    /** Whether a peer has said nothing since the group was at rest, and has still time to. */
    private boolean isAwaited(Progress peer) {
        return peer.heardAtNanos() <= missed.wokenAtNanos
                && node.nowNanos() - missed.wokenAtNanos
                        <= node.given.settings().electionTimeoutMax().toNanos();
    }

    @Override
    Behavior<RaftInput> onHeartbeatTick() {
        wake();
        noteLateness();
        noteRelocations();
        return isTimeToQuiesce() ? quiesce() : decide(LeaderRules::onHeartbeatTick);
    }

    /**
     * The time by which this node is late itself does not count against its disk: another leader would have it no better, and elections are more
     * work.
     */
    private void noteLateness() {
        boolean isDiskIdle = state().durableIndex() == node.view().log().last().index();
        long lateNanos = node.lateness().tick(node.nowNanos(), isDiskIdle);
        if (lateNanos > 0 && !isDiskIdle) {
            node.say()
                    .debug(
                            "Node {} is {} ms late in group {}: its processors have more to do than they can",
                            node.given.self(),
                            TimeUnit.NANOSECONDS.toMillis(lateNanos),
                            node.given.group());
            perform(decided(rules -> rules.onLate(lateNanos)));
        }
    }

    /** Has the configuration say where members are that have moved: it is all that whoever has not heard them goes by. */
    private void noteRelocations() {
        Map<NodeId, String> moved =
                relocations.settled(node.view().configuration(), node.given.transport()::whereabouts, node.nowNanos());
        if (!moved.isEmpty()) {
            Transition decision = decided(rules -> rules.onRelocated(moved));
            perform(decision);
            if (!decision.writes().isEmpty()) {
                node.say().info("Members of group {} have moved, and are reached at {}", node.given.group(), moved);
            }
        }
    }

    /**
     * Whether nothing has happened for so long that no more need be said. Whoever still has time to answer is waited for: else a leader
     * whose followers are gone would rest again each time that it looks for them, and lead for ever.
     */
    private boolean isTimeToQuiesce() {
        Duration after = node.given.settings().quiesceAfter();
        Idleness now = Idleness.of(node, state());
        if (idleness.isDisturbed(now)
                || !rules().isAtRest()
                || state().progress().values().stream().anyMatch(this::isAwaited)) {
            idleness = now;
        }
        return !after.isZero() && relocations.isEmpty() && now.sinceNanos() - idleness.sinceNanos() >= after.toNanos();
    }

    private Behavior<RaftInput> quiesce() {
        Transition decision = decided(LeaderRules::onQuiesce);
        perform(decision);
        // None if it has ceased to be at rest since: a peer is silent for too long just now.
        decision.consequence(Quiesced.class).ifPresent(this::quiesceWithout);
        return this;
    }

    /**
     * A member that is silent speaks when it is back, and wakes it; but not one on an empty disk, which knows nobody, nor a learner. So it
     * looks for the silent now and then.
     */
    private void quiesceWithout(Quiesced quiesced) {
        node.timers.cancel(HeartbeatTick.INSTANCE);
        Set<NodeId> silent = new HashSet<>(state().progress().keySet());
        silent.removeAll(quiesced.followers());
        missed = new Missed(silent, 0);
        if (!silent.isEmpty()) {
            node.given.transport().pingAbsent(silent);
            Duration quiesceAfter = node.given.settings().quiesceAfter();
            node.timers.startSingleTimer(HeartbeatTick.INSTANCE, quiesceAfter.multipliedBy(LOOKS_FOR_THE_SILENT_AFTER));
        }
    }

    private void wake() {
        if (state().quiescent()) {
            perform(decided(rules -> rules.onWake(missed.peers)));
            missed = new Missed(missed.peers, node.nowNanos());
            idleness = Idleness.NONE;
            startHeartbeats();
        }
    }

    @Override
    RoleState known() {
        return state().quiescent() ? rules().atRest(missed.peers) : state();
    }

    @Override
    boolean isLateAnswer(PeerMessage message) {
        return rules().isLateAnswer(message);
    }

    @Override
    void onPeerRestarted(NodeId peer, boolean elsewhere) {
        wake();
        perform(decided(rules -> rules.onPeerRestarted(peer, elsewhere)));
    }
}
