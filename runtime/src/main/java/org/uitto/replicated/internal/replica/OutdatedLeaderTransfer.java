package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GiveWay;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.TransferLeadership;

/**
 * Has another node lead than one whose state lacks whole events, since that would answer as if they had not happened. Asks the node
 * that is known to have them and, in turns, whoever else there is: the first may be down. Not thread-safe.
 */
final class OutdatedLeaderTransfer {
    private static final Duration AGAIN_AFTER = Duration.ofSeconds(5);

    private final NodeId self;
    private final CommittedState<?, ?> applied;
    private final ActorRef<RaftInput> raft;
    private final ActorContext<ReplicaInput> context;
    private boolean isKnowersTurn = true;

    OutdatedLeaderTransfer(
            NodeId self, CommittedState<?, ?> applied, ActorRef<RaftInput> raft, ActorContext<ReplicaInput> context) {
        this.self = self;
        this.applied = applied;
        this.raft = raft;
        this.context = context;
    }

    /** This node was elected for {@code term}, or still leads then. Does nothing if it knows all that has happened. */
    void leads(long term) {
        if (!applied.skipped().isBehind()) {
            return;
        }
        Optional<NodeId> knower = applied.skipped().knower().filter(node -> isKnowersTurn && !node.equals(self));
        isKnowersTurn = !isKnowersTurn;
        raft.tell(new TransferLeadership(knower));
        context.scheduleOnce(AGAIN_AFTER, context.getSelf(), new GiveWay(term));
    }

    /** What is wrong, for the operator. */
    Optional<String> trouble() {
        return applied.skipped().isBehind()
                ? Optional.of("Its classes have no place for " + applied.skipped()
                        + ", which a newer version of the application has written: until it runs that version it neither leads nor"
                        + " answers. Update it.")
                : Optional.empty();
    }
}
