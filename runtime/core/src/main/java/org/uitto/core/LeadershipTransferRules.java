package org.uitto.core;

import java.util.Comparator;
import java.util.Optional;
import org.uitto.core.PeerMessage.TimeoutNow;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.RoleState.Transfer;
import org.uitto.core.Transition.Refusal;
import org.uitto.log.NodeId;

/**
 * The rules of a leadership transfer (thesis §3.10). The leader sends TimeoutNow once proposals have stopped, the
 * target has the whole log, and all of it is committed, so no proposal has an unknown outcome. If the transfer does not
 * complete within the maximum election timeout, it is aborted.
 *
 * @param node the leader's view of its node
 * @param leader the leader's state
 * @param nowNanos the leader's monotonic clock
 */
record LeadershipTransferRules(NodeView node, Leader leader, long nowNanos) {
    private static final Refusal NO_SUCCESSOR =
            new Refusal(true, "No other reachable voter can take over leadership now.");

    private Membership membership() {
        return new Membership(node, leader, nowNanos);
    }

    /**
     * Starts a leadership transfer.
     *
     * @param wanted the intended leader; empty for the voter that can take over soonest
     * @return a refusal if there is no {@link #successor} now; a transition without changes if the transfer is already
     *     in progress, so that repeated requests delay commands by one attempt at most
     */
    Transition start(Optional<NodeId> wanted) {
        Optional<NodeId> target = successor(wanted);
        if (target.isEmpty()) {
            return Transition.to(leader).refused(NO_SUCCESSOR);
        }
        return Transition.to(leader.transfer().isPresent() ? leader : withTransferTo(target.get()));
    }

    private Leader withTransferTo(NodeId target) {
        Transfer transfer = new Transfer(target, nowNanos + node.limits().electionTimeoutMaxNanos(), false);
        return leader.withTransfers(leader.transfers().start(transfer));
    }

    /**
     * Returns the target of a transfer to {@code wanted}, or to any voter if that is empty. The target of a transfer in
     * progress is used if it matches.
     *
     * @return empty if {@code wanted} fails {@link #canTakeOver}, if a transfer to another node is in progress, or if a
     *     target is named just after an aborted transfer, because the commands that waited for that one go first
     */
    Optional<NodeId> successor(Optional<NodeId> wanted) {
        if (leader.transfer().isPresent()) {
            NodeId target = leader.transfer().get().target();
            return Optional.of(target).filter(wanted.orElse(target)::equals);
        } else if (wanted.isEmpty()) {
            return bestSuccessor();
        }
        return wanted.filter(this::canTakeOver)
                .filter(_ -> recentlyFailedTarget().isEmpty());
    }

    /** Returns the target of a recently aborted transfer. */
    private Optional<NodeId> recentlyFailedTarget() {
        return leader.transfers()
                .abandoned()
                .filter(last -> nowNanos - last.untilNanos() < node.limits().electionTimeoutMaxNanos())
                .map(Transfer::target);
    }

    /**
     * Returns whether {@code target} is another voter that remains one, counts toward a quorum and has replied
     * recently.
     */
    private boolean canTakeOver(NodeId target) {
        return isActiveVoter(target)
                && leader.progressOf(target)
                        .filter(known ->
                                nowNanos - known.heardAtNanos() < node.limits().electionTimeoutMinNanos())
                        .isPresent();
    }

    private boolean isActiveVoter(NodeId target) {
        return node.configuration().voters().contains(target)
                && leader.progressOf(target)
                        .filter(known -> membership().counts(target, known))
                        .isPresent();
    }

    /**
     * Returns the voter that can take over soonest: the one with the longest log, avoiding the target of a recently
     * aborted transfer if possible.
     */
    Optional<NodeId> bestSuccessor() {
        Optional<NodeId> failed = recentlyFailedTarget();
        return leader.progress().keySet().stream()
                .filter(this::canTakeOver)
                .max(Comparator.<NodeId, Boolean>comparing(
                                peer -> failed.filter(peer::equals).isEmpty())
                        .thenComparingLong(membership()::matchIndex)
                        .thenComparing(Comparator.reverseOrder()));
    }

    /** Adds a TimeoutNow for the target to {@code transition}, if the target is ready. */
    Transition sendTimeoutNowIfReady(Transition transition) {
        long lastIndex = node.log().last().index();
        return leader.transfer()
                .filter(Transfer::proposalsHeld)
                .map(Transfer::target)
                .filter(target -> leader.commitIndex() == lastIndex && hasWholeLog(target))
                .map(target -> transition.sendNow(target, new TimeoutNow(leader.term(), node.self())))
                .orElse(transition);
    }

    /**
     * Returns whether {@code target} has the whole log. After a restart it must first prove that it has lost nothing.
     */
    private boolean hasWholeLog(NodeId target) {
        return leader.progressOf(target)
                        .filter(known -> known.trust() == Progress.Trust.COUNTS)
                        .isPresent()
                && membership().matchIndex(target) == node.log().last().index();
    }

    /** Aborts the transfer in progress if it has timed out or its target is no longer a voter that counts. */
    Leader abortIfFailed() {
        boolean hasFailed = leader.transfer().filter(this::hasFailed).isPresent();
        return hasFailed ? leader.withTransfers(leader.transfers().abort()) : leader;
    }

    private boolean hasFailed(Transfer transfer) {
        return nowNanos - transfer.untilNanos() >= 0 || !isActiveVoter(transfer.target());
    }

    /** Starts or continues a transfer because this node is no longer a voter; empty if there is no successor. */
    Optional<Transition> transferBeforeLeaving() {
        Optional<Leader> next = leader.transfer().isPresent()
                ? Optional.of(leader)
                : bestSuccessor().map(this::withTransferTo);
        return next.map(leading ->
                new LeadershipTransferRules(node, leading, nowNanos).sendTimeoutNowIfReady(Transition.to(leading)));
    }
}
