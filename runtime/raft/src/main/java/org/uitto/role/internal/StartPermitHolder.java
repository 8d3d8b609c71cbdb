package org.uitto.role.internal;

import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.log.internal.LogView;
import org.uitto.role.internal.RaftInput.StartPermit;

/**
 * Returns a replica's start permit when the replica finds a leader, is refused or halts. While other replicas wait, it
 * renews the permit, or takes one again, for each election. Runs on the Raft actor's thread.
 */
final class StartPermitHolder implements RoleObserver {
    private final ActorRef<RaftInput> raft;
    private final ActorRef<StartPermitter.Message> permitter;
    private final StartPermit permit;
    private boolean isHeld = true;

    StartPermitHolder(ActorRef<RaftInput> raft, ActorRef<StartPermitter.Message> permitter, StartPermit permit) {
        this.raft = raft;
        this.permitter = permitter;
        this.permit = permit;
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        RoleState next = transition.next();
        if (isHeld && next.leader().isPresent()) {
            release();
        } else if (next.term() > before.term()
                && next.leader().isEmpty()
                && permit.areOthersWaiting().getAsBoolean()) {
            // A new term needs the pre-votes of a quorum (thesis §9.6), so a group whose peers are down renews nothing.
            isHeld = true;
            permitter.tell(new StartPermitter.ElectionStarted(raft));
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
