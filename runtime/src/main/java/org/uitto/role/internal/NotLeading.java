package org.uitto.role.internal;

import org.apache.pekko.actor.typed.Behavior;
import org.uitto.core.PeerMessage;
import org.uitto.core.RoleState;
import org.uitto.core.Rules;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftInput.ChangeMembers;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.RaftInput.PeerCrashed;
import org.uitto.role.internal.RaftInput.ProposalsHeld;
import org.uitto.role.internal.RaftInput.Propose;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.RaftInput.TransferReply;

/**
 * The roles that do not lead: what is asked of a leader they refuse, or leave alone if whoever asked learns by itself that another leads. All
 * of them hear the election timer, each to its own end.
 */
abstract sealed class NotLeading<S extends RoleState, R extends Rules<S>> extends RoleBehavior<S, R>
        permits RejoiningBehavior, FollowerBehavior, PreCandidateBehavior, CandidateBehavior {
    NotLeading(RoleContext node, Class<S> role, S state) {
        super(node, role, state);
    }

    /** Ignored: the proposer has been told that this node does not lead. */
    @Override
    final Behavior<RaftInput> onPropose(Propose propose) {
        return this;
    }

    /** Ignored: the reader has been told that this node does not lead. */
    @Override
    final Behavior<RaftInput> onConfirmReads(ConfirmReads confirm) {
        return this;
    }

    /** Ignored: the handover that this belongs to is over. */
    @Override
    final Behavior<RaftInput> onProposalsHeld(ProposalsHeld held) {
        return this;
    }

    /** Refused: it has no leadership to hand over. */
    @Override
    final Behavior<RaftInput> onTransferLeadership(TransferLeadership request) {
        request.answer().accept(TransferReply.NOT_LEADER);
        return this;
    }

    /** Refused: only a leader changes who takes part. */
    @Override
    final Behavior<RaftInput> onChangeMembers(ChangeMembers request) {
        request.answer().accept(new ChangeReply.NotLeader());
        return this;
    }

    /** Ignored: the last tick of a leadership that is over. */
    @Override
    final Behavior<RaftInput> onHeartbeatTick() {
        return this;
    }

    /** Ignored: it keeps nothing about its peers that another start makes void. */
    @Override
    final void onPeerRestarted(NodeId peer, boolean elsewhere) {}

    /** Never: it has asked nobody, and whoever speaks to it wakes it. */
    @Override
    final boolean isLateAnswer(PeerMessage message) {
        return false;
    }

    /** What the peer has sent before it crashed is no sign of life. To a leader it is more: it tells what is on a disk, and that is so still. */
    @Override
    final Behavior<RaftInput> onPeerCrashed(PeerCrashed crashed) {
        node.peers().ignoreRemainsOf(crashed.peer());
        return super.onPeerCrashed(crashed);
    }
}
