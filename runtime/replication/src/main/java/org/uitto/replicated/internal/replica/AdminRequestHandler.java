package org.uitto.replicated.internal.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ChangeReply;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * Passes admin requests for leadership transfers and membership changes to Raft, and replies with the outcome. Not
 * thread-safe.
 */
final class AdminRequestHandler {
    private final NodeId self;
    private final OperatorAccess access;
    private final JoinGuard joins;
    private final ActorRef<ReplicaInput> replica;
    private final ActorRef<RaftInput> raft;
    private final List<ActorRef<TransferOutcome>> transferWaiters = new ArrayList<>();

    /** @param replica receives Raft's replies to transfer requests, for {@link #onTransferReply} */
    AdminRequestHandler(NodeId self, ActorRef<ReplicaInput> replica, ActorRef<RaftInput> raft, ActorSystem<?> system) {
        this.access = OperatorAccess.get(system);
        this.joins = JoinGuard.get(system);
        this.self = self;
        this.replica = replica;
        this.raft = raft;
    }

    void transferLeadership(RequestTransfer request) {
        raft.tell(new TransferLeadership(
                request.target(), reply -> replica.tell(new FromTransfer(request.replyTo(), reply))));
    }

    /**
     * Handles Raft's reply on whether a transfer has started.
     *
     * @param leader the leader, if it is another node
     */
    void onTransferReply(FromTransfer result, Optional<NodeId> leader) {
        switch (result.reply()) {
            case BEGUN -> transferWaiters.add(result.replyTo());
            case NOT_LEADER -> result.replyTo().tell(new TransferOutcome(TransferOutcome.Result.NOT_LEADER, leader));
            case NO_SUCCESSOR ->
                result.replyTo().tell(new TransferOutcome(TransferOutcome.Result.NO_SUCCESSOR, Optional.of(self)));
        }
    }

    /** Replies to all callers that wait for the transfer, which has ended. */
    void onTransferEnded(TransferOutcome outcome) {
        transferWaiters.forEach(replyTo -> replyTo.tell(outcome));
        transferWaiters.clear();
    }

    /** Replies whether the change has started. Its progress is visible in the configuration. */
    void changeMembers(ChangeMembers request) {
        Optional<MembershipOutcome> refusal = access.refusal(request)
                .map(reason -> MembershipOutcome.of(MembershipOutcome.Result.REFUSED, reason + "."))
                .or(() -> joins.refusalOf(request.change()));
        if (refusal.isPresent()) {
            request.replyTo().tell(refusal.get());
            return;
        }
        raft.tell(new RaftInput.ChangeMembers(
                request.change(), reply -> request.replyTo().tell(outcome(reply))));
    }

    private static MembershipOutcome outcome(ChangeReply reply) {
        if (reply instanceof ChangeReply.Begun begun) {
            return MembershipOutcome.of(
                    MembershipOutcome.Result.UNDER_WAY, "Changing the voters to " + begun.voters() + ".");
        } else if (reply instanceof ChangeReply.Refused refused) {
            return MembershipOutcome.of(
                    refused.maySucceedLater() ? MembershipOutcome.Result.BUSY : MembershipOutcome.Result.REFUSED,
                    refused.reason());
        }
        return MembershipOutcome.of(MembershipOutcome.Result.NOT_LEADER, "The contacted node is not the leader.");
    }
}
