package org.uitto;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.LeaderSearch.Leader;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.TransferOutcome.Result;
import org.uitto.replicated.internal.ReplicaInput.HandOver;
import org.uitto.role.GroupStatus;
import org.uitto.role.PeerStatus;

/**
 * One attempt to have a group led by another node, from the question to the leader until it is known what came of it, and why. The leader
 * says what, in a word that every version knows; why is seen from how it stands.
 */
final class TransferOperation {
    private final AdminClient inquiry;
    private final LeaderSearch search;
    private final GroupId group;
    private final Optional<NodeId> target;
    private final Duration timeout;

    TransferOperation(
            AdminClient inquiry, LeaderSearch search, GroupId group, Optional<NodeId> target, Duration timeout) {
        this.inquiry = inquiry;
        this.search = search;
        this.group = group;
        this.target = target;
        this.timeout = timeout;
    }

    CompletionStage<TransferOutcome> run() {
        return search.find(group, timeout)
                .thenCompose(leader -> leader.isPresent()
                        ? handOver(leader.get())
                        : CompletableFuture.completedFuture(new TransferOutcome(
                                Result.NOT_LEADER, Optional.empty(), "Nobody that answers leads " + group + ".")));
    }

    private CompletionStage<TransferOutcome> handOver(Leader leader) {
        return inquiry.ask(
                        group, leader.contact(), TransferOutcome.class, asker -> new HandOver(target, asker), timeout)
                .thenCompose(outcome -> {
                    boolean leadsOn = outcome.result() == Result.NO_SUCCESSOR || outcome.result() == Result.ABANDONED;
                    return leadsOn
                            ? inquiry.status(group, leader.contact(), false, timeout)
                                    .handle((status, failure) ->
                                            status == null ? outcome : outcome.because(reason(outcome, status.group())))
                            : CompletableFuture.completedFuture(outcome);
                });
    }

    /** Why the node that {@code status} is of leads on. */
    private String reason(TransferOutcome outcome, GroupStatus status) {
        Optional<NodeId> other = status.transferTarget().filter(next -> !target.equals(Optional.of(next)));
        if (other.isPresent()) {
            return "Leadership is being handed over to " + other.get() + " already. Try again when that has ended.";
        } else if (target.isEmpty()) {
            return outcome.result() == Result.ABANDONED
                    ? "No other voter took over in time: is one of them busy, or does its disk hang?"
                    : "No other voter whose word counts has answered of late.";
        }
        return reason(outcome, status, target.get());
    }

    private static String reason(TransferOutcome outcome, GroupStatus status, NodeId wanted) {
        Configuration members = status.configuration();
        Optional<PeerStatus> peer = status.peers().stream()
                .filter(each -> each.node().equals(wanted))
                .findFirst();
        if (!members.isMember(wanted)) {
            return wanted + " is no other member: the voters are " + members + ".";
        } else if (!members.voters().contains(wanted)) {
            return wanted + " is no voter, or is about to leave: the voters are " + members + ".";
        } else if (wanted.equals(status.node()) || peer.isEmpty()) {
            return wanted + " leads already.";
        } else if (peer.get().standing() == PeerStatus.Standing.NEWCOMER
                || peer.get().standing() == PeerStatus.Standing.FORGETFUL) {
            return wanted + " has no say yet: it gets its data from the others first.";
        } else if (outcome.result() == Result.ABANDONED) {
            return wanted + " did not take over in time. It lacks " + peer.get().lagEntries()
                    + " entries, and has answered " + peer.get().heardMillisAgo()
                    + " ms ago: is it busy, or does its disk hang?";
        }
        return "An attempt has just come to nothing, or " + wanted + " does not answer: it was heard "
                + peer.get().heardMillisAgo() + " ms ago. Try again in a moment.";
    }
}
