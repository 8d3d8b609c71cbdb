package org.uitto.core;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.uitto.core.PeerMessage.HeartbeatReply;
import org.uitto.core.RoleState.Follower;
import org.uitto.core.RoleState.Leader;
import org.uitto.log.NodeId;

/**
 * Decides when an idle group becomes quiescent and when it wakes, see {@link Quiescent}.
 *
 * @param node the view of this node
 * @param nowNanos the node's monotonic clock
 */
record QuiescenceRules(NodeView node, long nowNanos) {
    private Membership membership(Leader leader) {
        return new Membership(node, leader, nowNanos);
    }

    /**
     * Returns whether all responsive members have the whole log, all of it is committed, and no operation is pending.
     * Any other members have been silent for the maximum election timeout, and there is a quorum without them.
     */
    boolean isIdle(Leader leader) {
        long last = node.log().last().index();
        Membership membership = membership(leader);
        return leader.commitIndex() == last
                && leader.durableIndex() == last
                && last >= leader.noOpIndex()
                && leader.transfer().isEmpty()
                && leader.reads().waiting().isEmpty()
                && node.configuration().target().isEmpty()
                && !membership.isLeaving()
                && node.configuration().isQuorum(membership.answering())
                && leader.progress().entrySet().stream()
                        .allMatch(
                                peer -> membership.isSilent(peer.getValue()) || isIdle(peer.getKey(), peer.getValue()));
    }

    private boolean isIdle(NodeId peer, Progress progress) {
        return progress.trust() == Progress.Trust.COUNTS
                && node.hasExpectedStorage(peer)
                && progress.matchIndex() == node.log().last().index()
                && progress.inFlight().isEmpty()
                && nowNanos - progress.heardAtNanos() < node.limits().electionTimeoutMinNanos();
    }

    /**
     * Returns whether {@code message} replies to the last heartbeat before quiescence, and so does not wake the group.
     */
    boolean isLateReply(Leader leader, PeerMessage message) {
        return leader.quiescent()
                && message instanceof HeartbeatReply reply
                && !reply.requestsReadIndex()
                && message.term() == leader.term()
                && leader.progressOf(message.from())
                        .filter(sender -> !membership(leader).isSilent(sender))
                        .isPresent();
    }

    /**
     * Ends quiescence. The followers and the disk were not contacted meanwhile, so each gets a full timeout to respond.
     *
     * @param silent the peers that were already unresponsive when the group quiesced; they remain so
     */
    Leader wake(Leader leader, Set<NodeId> silent) {
        return leader.quiescent()
                ? refreshContacts(leader, silent).withQuiescent(false).withDisk(leader.durableIndex(), nowNanos)
                : leader;
    }

    /**
     * Marks the peers that are quiescent with the leader as just contacted, since it would have been woken otherwise.
     */
    Leader refreshContacts(Leader leader, Set<NodeId> silent) {
        Map<NodeId, Progress> progress = new HashMap<>(leader.progress());
        progress.replaceAll((peer, known) -> silent.contains(peer) ? known : known.heardAt(nowNanos));
        return leader.withProgress(progress);
    }

    /** Returns whether {@code follower} has the same view of the group as its leader, and so may quiesce with it. */
    boolean canQuiesceWith(Follower follower, Quiescent leader) {
        long last = node.log().last().index();
        return leader.term() == follower.term()
                && follower.leader().filter(leader.leader()::equals).isPresent()
                && leader.lastIndex() == last
                && follower.commitIndex() == last;
    }
}
