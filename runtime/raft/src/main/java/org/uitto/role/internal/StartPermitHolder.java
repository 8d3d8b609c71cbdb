package org.uitto.role.internal;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.RaftInput.StartPermit;

/**
 * Returns a replica's start permit when the replica finds a leader, can expect none because it is no member, is refused or halts. While other replicas wait, it
 * renews the permit, or takes one again, for each election. Runs on the Raft actor's thread.
 */
final class StartPermitHolder implements RoleObserver {
    private final ActorRef<RaftInput> raft;
    private final ActorRef<StartPermitter.Message> permitter;
    private final StartPermit permit;
    private final NodeId self;
    private final Configuration bootstrap;
    private boolean isHeld = true;
    private boolean isLogEmpty;

    StartPermitHolder(
            ActorRef<RaftInput> raft,
            ActorRef<StartPermitter.Message> permitter,
            StartPermit permit,
            NodeId self,
            Configuration bootstrap) {
        this.self = self;
        this.bootstrap = bootstrap;
        this.raft = raft;
        this.permitter = permitter;
        this.permit = permit;
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        RoleState next = transition.next();
        isLogEmpty = log.last().index() == 0;
        if (isHeld && (next.leader().isPresent() || !isMember(log))) {
            release();
        } else if (next.term() > before.term()
                && next.leader().isEmpty()
                && isMember(log)
                && permit.areOthersWaiting().getAsBoolean()) {
            // A new term needs the pre-votes of a quorum (thesis §9.6), so a group whose peers are down renews nothing.
            isHeld = true;
            permitter.tell(new StartPermitter.ElectionStarted(raft));
        }
    }

    private boolean isMember(LogView log) {
        return log.configurationAt(Long.MAX_VALUE).orElse(bootstrap).isMember(self);
    }

    /** An initial member with an empty log has nothing to elect once another node shows that the group exists. */
    @Override
    public void onReceived(PeerEnvelope envelope) {
        if (isLogEmpty && envelope.senderInfo().group().isPresent()) {
            release();
        }
    }

    @Override
    public void onRefused(String reason, Throwable cause) {
        release();
    }

    @Override
    public void onHalted(RoleState state, String reason, Throwable cause) {
        release();
    }

    private void release() {
        if (isHeld) {
            isHeld = false;
            permitter.tell(new StartPermitter.StartFinished(raft));
        }
    }
}
