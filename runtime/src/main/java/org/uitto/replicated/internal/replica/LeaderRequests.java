package org.uitto.replicated.internal.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.HandOver;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * What an operator asks of a leader: that another node lead, or that other nodes take part. Raft decides, and whoever has asked hears what has come
 * of it. Not thread-safe.
 */
final class LeaderRequests {
    private final NodeId self;
    private final OperatorAccess access;
    private final ActorRef<ReplicaInput> replica;
    private final ActorRef<RaftInput> raft;
    private final List<ActorRef<TransferOutcome>> awaitSuccessor = new ArrayList<>();

    /** @param replica is told what Raft says of handing over, for {@link #answered} */
    LeaderRequests(NodeId self, ActorRef<ReplicaInput> replica, ActorRef<RaftInput> raft, OperatorAccess access) {
        this.access = access;
        this.self = self;
        this.replica = replica;
        this.raft = raft;
    }

    void handOver(HandOver request) {
        raft.tell(new TransferLeadership(
                request.target(), reply -> replica.tell(new FromTransfer(request.replyTo(), reply))));
    }

    /**
     * Raft says whether it has begun to hand over.
     *
     * @param leader who leads, if not this node
     */
    void answered(FromTransfer answer, Optional<NodeId> leader) {
        switch (answer.reply()) {
            case BEGUN -> awaitSuccessor.add(answer.asker());
            case NOT_LEADER -> answer.asker().tell(new TransferOutcome(TransferOutcome.Result.NOT_LEADER, leader));
            case NO_SUCCESSOR ->
                answer.asker().tell(new TransferOutcome(TransferOutcome.Result.NO_SUCCESSOR, Optional.of(self)));
        }
    }

    /** Handing over has ended. */
    void handedOver(TransferOutcome outcome) {
        awaitSuccessor.forEach(asker -> asker.tell(outcome));
        awaitSuccessor.clear();
    }

    /** Whoever asks hears whether it was begun. How far it is the configuration shows. */
    void changeMembers(ChangeMembers request) {
        Optional<String> refusal = access.refusal(request);
        if (refusal.isPresent()) {
            request.replyTo().tell(MembershipOutcome.of(MembershipOutcome.Result.REFUSED, refusal.get() + "."));
            return;
        }
        raft.tell(new RaftInput.ChangeMembers(
                request.change(), reply -> request.replyTo().tell(outcome(reply))));
    }

    private static MembershipOutcome outcome(ChangeReply reply) {
        if (reply instanceof ChangeReply.Begun begun) {
            return MembershipOutcome.of(
                    MembershipOutcome.Result.UNDER_WAY, "On the way to the voters " + begun.voters() + ".");
        } else if (reply instanceof ChangeReply.Refused refused) {
            return MembershipOutcome.of(
                    refused.maySucceedLater() ? MembershipOutcome.Result.BUSY : MembershipOutcome.Result.REFUSED,
                    refused.reason());
        }
        return MembershipOutcome.of(MembershipOutcome.Result.NOT_LEADER, "The node that was asked does not lead.");
    }
}
