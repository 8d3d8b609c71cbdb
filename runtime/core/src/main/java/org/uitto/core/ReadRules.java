package org.uitto.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.RoleState.ReadRounds;
import org.uitto.core.RoleState.WaitingRead;
import org.uitto.log.NodeId;

/**
 * Decides when a leader may serve reads that bypass the log (ReadIndex, thesis §6.4): once a quorum has replied to a
 * heartbeat round sent after the read arrived, or while it holds a lease.
 *
 * <p>Each round goes to all followers, because asking only the fastest lowers the throughput.
 *
 * @param node the leader's view of its node
 * @param leader the leader's state
 * @param nowNanos the leader's monotonic clock
 */
record ReadRules(NodeView node, Leader leader, long nowNanos) {
    /**
     * The result of checking the pending reads.
     *
     * @param reads the reads that are still pending
     * @param ready the tickets of the reads that may be served
     * @param startsRound whether the next heartbeat round must be sent now
     */
    record ReadResult(ReadRounds reads, List<Long> ready, boolean startsRound) {}

    /** Adds a read that waits for the next round. */
    Leader enqueue(long ticket) {
        ReadRounds reads = leader.reads();
        return leader.withReads(reads.with(new WaitingRead(ticket, reads.started() + 1)));
    }

    /**
     * Returns whether the leader holds a lease. A quorum has received its newest confirmed round and grants no vote
     * within the minimum election timeout (thesis §4.2.3), not even after a restart. A leadership transfer overrides
     * that rule, so it disables leases for the rest of the term.
     */
    boolean holdsLease() {
        return !leader.transfers().everBegun()
                && leader.commitIndex() >= leader.noOpIndex()
                && leader.reads()
                        .lease()
                        .filter(since -> nowNanos - since < node.limits().leaseNanos())
                        .isPresent();
    }

    /**
     * Returns the read index for a follower that has sent this leader's term after its reads began; 0 if they need a round.
     *
     * <p>Differs from the thesis: no round is sent. Neither node had a later term when the reads began, so if the two are
     * a quorum, no later leader had been elected. That is all that a round shows.
     */
    long readIndexFor(NodeId follower) {
        Progress progress = leader.progress().get(follower);
        boolean counts = progress != null && new Membership(node, leader, nowNanos).counts(follower, progress);
        boolean isQuorum = node.configuration().isQuorum(Set.of(node.self(), follower));
        boolean knowsCommitIndex = leader.commitIndex() >= leader.noOpIndex();
        return counts && isQuorum && knowsCommitIndex ? leader.commitIndex() : 0;
    }

    /** Determines which reads the followers' replies have confirmed. */
    ReadResult checkPending() {
        ReadRounds reads = confirmed();
        if (reads.waiting().isEmpty()) {
            return new ReadResult(reads, List.of(), false);
        }
        boolean servesReads = leader.commitIndex() >= leader.noOpIndex(); // Thesis §6.4, step 1.
        List<Long> ready = new ArrayList<>();
        List<WaitingRead> waiting = new ArrayList<>();
        for (WaitingRead read : reads.waiting()) {
            if (servesReads && read.round() <= reads.confirmed()) {
                ready.add(read.ticket());
            } else {
                waiting.add(read);
            }
        }
        boolean startsRound = reads.confirmed() == reads.started()
                && waiting.stream().anyMatch(read -> read.round() > reads.started());
        ReadRounds left = reads.withWaiting(waiting);
        return new ReadResult(startsRound ? left.startingNext(nowNanos) : left, ready, startsRound);
    }

    private ReadRounds confirmed() {
        ReadRounds reads = leader.reads();
        long confirmed = node.configuration()
                .reachedByQuorum(voter -> voter.equals(node.self()) ? reads.started() : acknowledgedRound(voter));
        return reads.confirmed(confirmed);
    }

    private long acknowledgedRound(NodeId voter) {
        Progress progress = leader.progress().get(voter);
        return progress == null ? 0 : progress.roundAnswered();
    }
}
