package org.uitto.core;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.NodeId;
import org.uitto.log.TermAndVote;

/**
 * The state of a node in its current role, apart from the log. Immutable; a role change carries over only what is
 * passed to the next role.
 */
@InternalApi
public sealed interface RoleState {
    /** Persistent: the node's term and vote, which have been written or are being written. */
    TermAndVote current();

    /** Volatile: the index of the last entry known to be committed; never decreases while the node runs. */
    long commitIndex();

    /** The leader of the current term, if known. */
    Optional<NodeId> leader();

    /** Calls the method of {@code handler} for this role. */
    <R> R accept(Handler<R> handler);

    /** A visitor with one method per role, so that an unhandled role is a compile error. */
    interface Handler<R> {
        R onNewcomer(Newcomer newcomer);

        R onFollower(Follower follower);

        R onPreCandidate(PreCandidate preCandidate);

        R onCandidate(Candidate candidate);

        R onLeader(Leader leader);
    }

    /** The current term. */
    default long term() {
        return current().term();
    }

    /** Returns whether this replica is quiescent, see {@link Quiescent}. */
    default boolean isQuiescent() {
        return false;
    }

    /**
     * The latest contact with the leader of the current term.
     *
     * @param heardAtNanos on the node's monotonic clock
     * @param quiescent whether the leader has stopped sending heartbeats, see {@link Quiescent}
     */
    record LeaderContact(NodeId leader, long heardAtNanos, boolean quiescent) {
        /** Creates a contact with a leader that is not quiescent. */
        public LeaderContact(NodeId leader, long heardAtNanos) {
            this(leader, heardAtNanos, false);
        }

        LeaderContact withQuiescent(boolean newQuiescent) {
            return new LeaderContact(leader, heardAtNanos, newQuiescent);
        }
    }

    /**
     * The state of a follower (paper §5.2).
     *
     * @param contact the latest contact with the leader of this term; empty while no leader is known
     */
    record Follower(TermAndVote current, long commitIndex, Optional<LeaderContact> contact) implements RoleState {
        @Override
        public boolean isQuiescent() {
            return contact.filter(LeaderContact::quiescent).isPresent();
        }

        @Override
        public Optional<NodeId> leader() {
            return contact.map(LeaderContact::leader);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onFollower(this);
        }

        Follower withQuiescent(boolean newQuiescent) {
            return new Follower(current, commitIndex, contact.map(known -> known.withQuiescent(newQuiescent)));
        }

        Follower withCommitIndex(long newCommitIndex) {
            return new Follower(current, Math.max(commitIndex, newCommitIndex), contact);
        }
    }

    /**
     * The state of a rejoining node, which follows the leader but counts toward no quorum, see {@link NewcomerRules}.
     *
     * @param contact the latest contact with the leader of this term; empty while no leader is known
     * @param confirmedBy the peers that have seen no earlier storage of this node
     */
    record Newcomer(TermAndVote current, long commitIndex, Optional<LeaderContact> contact, Set<NodeId> confirmedBy)
            implements RoleState {
        public Newcomer {
            confirmedBy = Set.copyOf(confirmedBy);
        }

        @Override
        public Optional<NodeId> leader() {
            return contact.map(LeaderContact::leader);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onNewcomer(this);
        }
    }

    /**
     * The state of a node that requests pre-votes, which changes no node's term (thesis §9.6).
     *
     * @param granted the nodes that would vote for it, itself included
     */
    record PreCandidate(TermAndVote current, long commitIndex, Set<NodeId> granted) implements RoleState {
        public PreCandidate {
            granted = Set.copyOf(granted);
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.empty();
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onPreCandidate(this);
        }
    }

    /**
     * The state of a candidate (paper §5.2).
     *
     * @param granted the nodes that have voted for it; includes itself once its own vote is durable
     */
    record Candidate(TermAndVote current, long commitIndex, Set<NodeId> granted) implements RoleState {
        public Candidate {
            granted = Set.copyOf(granted);
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.empty();
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onCandidate(this);
        }
    }

    /**
     * The state of a leader (paper §5.3).
     *
     * @param self this node
     * @param noOpIndex the index of the first entry of this term (paper §8); no read is served and no earlier entry is
     *     committed before it is committed
     * @param disk the progress of its own disk; counts toward the quorum like a peer's matchIndex
     * @param progress the state of every replication target: the other members, and removed members that do not know of
     *     their removal yet
     * @param reads the reads that wait for a confirmation of leadership
     * @param transfers the leadership transfers of this term
     * @param quiescent see {@link Quiescent}
     */
    record Leader(
            TermAndVote current,
            long commitIndex,
            NodeId self,
            long noOpIndex,
            OwnDisk disk,
            Map<NodeId, Progress> progress,
            ReadRounds reads,
            Transfers transfers,
            boolean quiescent)
            implements RoleState {
        public Leader {
            progress = Map.copyOf(progress);
        }

        @Override
        public boolean isQuiescent() {
            return quiescent;
        }

        @Override
        public Optional<NodeId> leader() {
            return Optional.of(self);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onLeader(this);
        }

        /** The last index that this node itself has on disk. */
        public long durableIndex() {
            return disk.durableIndex();
        }

        /** Returns the leadership transfer in progress, if any. */
        public Optional<Transfer> transfer() {
            return transfers.underWay();
        }

        /** Returns the progress of {@code voter}; empty if the leader does not replicate to it. */
        Optional<Progress> progressOf(NodeId voter) {
            return Optional.ofNullable(progress.get(voter));
        }

        public Leader withCommitIndex(long newCommitIndex) {
            return new Leader(current, newCommitIndex, self, noOpIndex, disk, progress, reads, transfers, quiescent);
        }

        Leader withDisk(long newDurableIndex, long nowNanos) {
            OwnDisk newDisk = new OwnDisk(newDurableIndex, nowNanos);
            return new Leader(current, commitIndex, self, noOpIndex, newDisk, progress, reads, transfers, quiescent);
        }

        Leader withProgress(Map<NodeId, Progress> newProgress) {
            return new Leader(current, commitIndex, self, noOpIndex, disk, newProgress, reads, transfers, quiescent);
        }

        Leader withProgress(NodeId peer, Progress newProgress) {
            Map<NodeId, Progress> all = new HashMap<>(progress);
            all.put(peer, newProgress);
            return withProgress(all);
        }

        Leader withReads(ReadRounds newReads) {
            return new Leader(current, commitIndex, self, noOpIndex, disk, progress, newReads, transfers, quiescent);
        }

        Leader withTransfers(Transfers newTransfers) {
            return new Leader(current, commitIndex, self, noOpIndex, disk, progress, reads, newTransfers, quiescent);
        }

        Leader withQuiescent(boolean newQuiescent) {
            return new Leader(current, commitIndex, self, noOpIndex, disk, progress, reads, transfers, newQuiescent);
        }
    }

    /**
     * The progress of a leader's own disk.
     *
     * @param durableIndex the last durable index
     * @param atNanos when it last completed a write or was idle, on the leader's monotonic clock
     */
    record OwnDisk(long durableIndex, long atNanos) {}

    /**
     * The leadership transfers of one term.
     *
     * @param underWay the transfer in progress, if any
     * @param everBegun whether any transfer has started in this term: a delayed TimeoutNow can still start an election
     * @param abandoned the last aborted transfer, if any
     */
    record Transfers(Optional<Transfer> underWay, boolean everBegun, Optional<Transfer> abandoned) {
        /** No transfer has started. */
        static final Transfers NONE = new Transfers(Optional.empty(), false, Optional.empty());

        Transfers start(Transfer transfer) {
            return new Transfers(Optional.of(transfer), true, abandoned);
        }

        /** Records that the proposer has acknowledged the transfer in progress. */
        Transfers withProposalsHeld() {
            return new Transfers(underWay.map(Transfer::withProposalsHeld), everBegun, abandoned);
        }

        /** Aborts the transfer in progress. */
        Transfers abort() {
            return new Transfers(Optional.empty(), everBegun, underWay);
        }
    }

    /**
     * A leadership transfer in progress (thesis §3.10).
     *
     * @param target the intended leader
     * @param untilNanos when the transfer times out, on the leader's monotonic clock
     * @param proposalsHeld whether the proposer has acknowledged the transfer and stopped proposing
     */
    record Transfer(NodeId target, long untilNanos, boolean proposalsHeld) {
        Transfer withProposalsHeld() {
            return new Transfer(target, untilNanos, true);
        }
    }

    /**
     * The heartbeat rounds that confirm leadership for reads (thesis §6.4). One round is in flight at a time; reads
     * that arrive meanwhile wait for the next.
     *
     * @param started the number of the newest round sent
     * @param confirmed the number of the newest round that a quorum has acknowledged; at most {@code started}
     * @param waiting the pending reads, in order of arrival
     * @param startedAtNanos when the newest round was sent, on the leader's monotonic clock
     * @param lease the start of the leader lease, on the same clock; empty if no round has been confirmed
     */
    record ReadRounds(
            long started, long confirmed, List<WaitingRead> waiting, long startedAtNanos, Optional<Long> lease) {
        /** No round was started. */
        static final ReadRounds NONE = new ReadRounds(0, 0, List.of(), 0, Optional.empty());

        public ReadRounds {
            waiting = List.copyOf(waiting);
        }

        ReadRounds with(WaitingRead read) {
            List<WaitingRead> more = new ArrayList<>(waiting);
            more.add(read);
            return new ReadRounds(started, confirmed, more, startedAtNanos, lease);
        }

        ReadRounds withWaiting(List<WaitingRead> newWaiting) {
            return new ReadRounds(started, confirmed, newWaiting, startedAtNanos, lease);
        }

        /** Records that a quorum has acknowledged the rounds up to {@code round}. */
        ReadRounds confirmed(long round) {
            boolean isNewest = round == started && round > confirmed;
            return new ReadRounds(
                    started, round, waiting, startedAtNanos, isNewest ? Optional.of(startedAtNanos) : lease);
        }

        ReadRounds startingNext(long nowNanos) {
            return new ReadRounds(started + 1, confirmed, waiting, nowNanos, lease);
        }
    }

    /**
     * A pending read.
     *
     * @param ticket identifies the read to the requester
     * @param round the first round that starts after the read arrived
     */
    record WaitingRead(long ticket, long round) {}
}
