package org.uitto.role.internal;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput.ChangeMembers;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.RaftInput.TransferReply;

/**
 * The final behavior of a replica whose log has failed or that has detected an invariant violation. It neither votes
 * nor acknowledges, so it can do no harm, and reports the reason in its status.
 */
final class Halted {
    private Halted() {}

    static Behavior<RaftInput> behavior(GroupStatus status) {
        return Behaviors.receiveMessage(input -> {
            switch (input) {
                case GetStatus request -> request.replyTo().tell(status);
                case TransferLeadership request -> request.onReply().accept(TransferReply.NOT_LEADER);
                case ChangeMembers request -> request.onReply().accept(new ChangeReply.NotLeader());
                case RaftInput.RequestReadIndex request -> request.onReply().accept(0);
                case RaftInput.ForRole _,
                        RaftInput.PeerEnvelope _,
                        RaftInput.LogChanged _,
                        RaftInput.SnapshotChanged _,
                        RaftInput.StartPermit _ -> {}
            }
            return Behaviors.same();
        });
    }
}
