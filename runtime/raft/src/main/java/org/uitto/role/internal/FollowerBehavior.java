package org.uitto.role.internal;

import org.apache.pekko.actor.typed.Behavior;
import org.uitto.core.FollowerRules;
import org.uitto.core.PeerMessage;
import org.uitto.core.RoleState;

/**
 * The behavior of a follower (paper §5.2). Each message from the leader restarts its election timer; no timer runs
 * while the group is quiescent. Entered from {@link Recovering} and from every other role. Followed by
 * {@link PreCandidateBehavior} on an election timeout, or by {@link CandidateBehavior} on a leadership transfer.
 */
final class FollowerBehavior extends NonLeaderBehavior<RoleState.Follower, FollowerRules> {
    FollowerBehavior(RoleContext node, RoleState.Follower state) {
        super(node, RoleState.Follower.class, state);
    }

    @Override
    FollowerRules rules() {
        return new FollowerRules(node.view(), state(), node.nowNanos());
    }

    /** The term also shows that the caller follows the history of this replica. */
    @Override
    Behavior<RaftInput> onRequestReadIndex(RaftInput.RequestReadIndex request) {
        if (request.term() != state().term() || !rules().mayRequestReadIndex()) {
            return super.onRequestReadIndex(request);
        }
        long round = node.readIndexRequests().add(node.storages().ownStart(), request.onReply());
        return decide(rules -> rules.requestReadIndex(round));
    }

    @Override
    Behavior<RaftInput> onPeerMessage(PeerMessage message) {
        Behavior<RaftInput> next = super.onPeerMessage(message);
        if (message instanceof PeerMessage.Heartbeat heartbeat && heartbeat.hasReadIndex()) {
            node.readIndexRequests().onReply(heartbeat.round(), heartbeat.commitIndex());
        }
        return next;
    }

    @Override
    void leaveRole() {
        node.readIndexRequests().refuseAll();
    }
}
