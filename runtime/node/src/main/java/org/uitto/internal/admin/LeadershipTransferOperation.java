package org.uitto.internal.admin;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.internal.admin.LeaderSearch.Leader;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.TransferOutcome.Result;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.role.GroupStatus;
import org.uitto.role.PeerStatus;

/**
 * Drives one leadership transfer, from the request to the leader until its outcome is known. The leader replies with a
 * result code that every version understands; the reason for a failure is derived from its status.
 */
public record LeadershipTransferOperation(
        AdminClient adminClient, LeaderSearch search, GroupId group, Optional<NodeId> target, Duration timeout) {

    public CompletionStage<TransferOutcome> run() {
        return search.find(group, timeout)
                .thenCompose(leader -> leader.isPresent()
                        ? transfer(leader.get())
                        : CompletableFuture.completedFuture(new TransferOutcome(
                                Result.NOT_LEADER,
                                Optional.empty(),
                                "No reachable node is the leader of " + group + ".")));
    }

    private CompletionStage<TransferOutcome> transfer(Leader leader) {
        return adminClient
                .ask(
                        group,
                        leader.contact(),
                        TransferOutcome.class,
                        replyTo -> new RequestTransfer(target, replyTo),
                        timeout)
                .thenCompose(outcome -> {
                    boolean isStillLeader =
                            outcome.result() == Result.NO_SUCCESSOR || outcome.result() == Result.ABANDONED;
                    return isStillLeader
                            ? adminClient
                                    .status(group, leader.contact(), false, timeout)
                                    .handle((status, _) ->
                                            status == null ? outcome : outcome.because(reason(outcome, status.group())))
                            : CompletableFuture.completedFuture(outcome);
                });
    }

    /** Explains why the node with this status is still the leader. */
    private String reason(TransferOutcome outcome, GroupStatus status) {
        Optional<NodeId> other = status.transferTarget().filter(next -> !target.equals(Optional.of(next)));
        if (other.isPresent()) {
            return "A leadership transfer to " + other.get() + " is already in progress. Retry when it has finished.";
        } else if (target.isEmpty()) {
            return outcome.result() == Result.ABANDONED
                    ? "No other voter took over in time. Check whether one is overloaded or its disk is stalled."
                    : "No other eligible voter has replied recently.";
        }
        return reason(outcome, status, target.get());
    }

    private static String reason(TransferOutcome outcome, GroupStatus status, NodeId successor) {
        Configuration members = status.configuration();
        Optional<PeerStatus> peer = status.peers().stream()
                .filter(each -> each.node().equals(successor))
                .findFirst();
        if (!members.isMember(successor)) {
            return successor + " is not a member: the voters are " + members + ".";
        } else if (!members.voters().contains(successor)) {
            return successor + " is not a voter, or is being removed: the voters are " + members + ".";
        } else if (successor.equals(status.node()) || peer.isEmpty()) {
            return successor + " is already the leader.";
        } else if (peer.get().standing() == PeerStatus.Standing.NEWCOMER
                || peer.get().standing() == PeerStatus.Standing.FORGETFUL) {
            return successor + " is rejoining and cannot vote yet: it must first catch up with the group.";
        } else if (outcome.result() == Result.ABANDONED) {
            return successor + " did not take over in time. It is " + peer.get().lagEntries()
                    + " entries behind, and last replied " + peer.get().heardMillisAgo()
                    + " ms ago. Check whether it is overloaded or its disk is stalled.";
        }
        return "A transfer has just timed out, or " + successor + " is unresponsive: it last replied "
                + peer.get().heardMillisAgo() + " ms ago. Retry shortly.";
    }
}
