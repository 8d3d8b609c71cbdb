package org.uitto.core;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.EntryBatch;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;

/**
 * A Raft message between the nodes of a group (paper Figure 2; thesis §9.6 for the pre-vote). Messages may be lost,
 * delayed, duplicated or reordered.
 */
@InternalApi
public sealed interface PeerMessage {
    /** The sender's current term. */
    long term();

    /** The node that sent this. */
    NodeId from();

    /** Calls the method of {@code handler} for this message. */
    <R> R accept(Handler<R> handler);

    /** A visitor with one method per message, so that an unhandled message is a compile error. */
    interface Handler<R> {
        R onRequestPreVote(RequestPreVote request);

        R onRequestPreVoteReply(RequestPreVoteReply reply);

        R onRequestVote(RequestVote request);

        R onRequestVoteReply(RequestVoteReply reply);

        R onAppendEntries(AppendEntries request);

        R onAppendEntriesReply(AppendEntriesReply reply);

        R onInstallSnapshot(InstallSnapshot offer);

        R onHeartbeat(Heartbeat heartbeat);

        R onHeartbeatReply(HeartbeatReply reply);

        R onTimeoutNow(TimeoutNow order);

        R onHello(Hello hello);

        R onHelloReply(HelloReply reply);
    }

    /**
     * Asks whether the receiver would vote for the sender in the next term. Changes no state and promises nothing
     * (thesis §9.6).
     *
     * @param lastLog the position of the sender's last entry
     */
    record RequestPreVote(long term, NodeId from, LogPosition lastLog) implements PeerMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onRequestPreVote(this);
        }
    }

    /**
     * The reply to a {@link RequestPreVote}.
     *
     * @param askedInTerm the term of the request
     * @param granted whether the sender would vote for the requester
     */
    record RequestPreVoteReply(long term, NodeId from, long askedInTerm, boolean granted) implements PeerMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onRequestPreVoteReply(this);
        }
    }

    /**
     * Requests the receiver's vote in this term (paper §5.2).
     *
     * @param lastLog the position of the candidate's last entry (paper §5.4.1)
     * @param handedOver whether the election is part of a leadership transfer, in which case nodes vote despite a live
     *     leader (thesis §4.2.3)
     */
    record RequestVote(long term, NodeId from, LogPosition lastLog, boolean handedOver) implements PeerMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onRequestVote(this);
        }
    }

    /**
     * The reply to a {@link RequestVote}.
     *
     * @param granted whether the sender votes for the candidate in this term
     */
    record RequestVoteReply(long term, NodeId from, boolean granted) implements PeerMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onRequestVoteReply(this);
        }
    }

    /**
     * Replicates the entries that follow {@code prev}. Without entries, it probes whether the follower has
     * {@code prev}.
     *
     * @param prev the position before the first entry
     * @param batches contiguous from {@code prev.index() + 1}; may be empty
     * @param commitIndex the leader's commit index, which may be beyond the follower's log
     */
    record AppendEntries(long term, NodeId from, LogPosition prev, List<EntryBatch> batches, long commitIndex)
            implements PeerMessage {
        public AppendEntries {
            batches = List.copyOf(batches);
        }

        /** Returns the last index at which the follower's log matches the leader's if it accepts this request. */
        public long lastIndex() {
            return batches.isEmpty() ? prev.index() : batches.getLast().lastIndex();
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onAppendEntries(this);
        }
    }

    /** The reply to an {@link AppendEntries}. */
    record AppendEntriesReply(long term, NodeId from, AppendOutcome outcome) implements PeerMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onAppendEntriesReply(this);
        }
    }

    /** Makes the receiver start an election immediately, to complete a leadership transfer (thesis §3.10). */
    record TimeoutNow(long term, NodeId from) implements PeerMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onTimeoutNow(this);
        }
    }

    /**
     * Announces that the sender has started. Repeated while the sender is rejoining.
     *
     * @param start the sender's incarnation and storage id
     */
    record Hello(long term, NodeId from, NodeIncarnation start) implements PeerMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onHello(this);
        }
    }

    /**
     * The reply to a {@link Hello}. A leader also sends it unsolicited when it has proof that an incarnation has lost
     * data.
     *
     * @param start the incarnation that this reply refers to
     * @param known the storage id that the sender has on record for that node
     * @param forgotten whether the storage once held more than this incarnation has
     */
    record HelloReply(long term, NodeId from, NodeIncarnation start, StorageId known, boolean forgotten)
            implements PeerMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onHelloReply(this);
        }
    }

    /** The outcome of an {@link AppendEntries}. */
    sealed interface AppendOutcome {}

    /**
     * The follower's log matches the leader's, and is durable, up to {@code matchIndex}.
     *
     * @param matchIndex the last index that the request proved, never more
     */
    record Matched(long matchIndex) implements AppendOutcome {}

    /**
     * Like {@link Matched}, but from a rejoining node: the entries are on disk but count toward no quorum.
     *
     * @param lastIndex the last index that the request proved, never more
     */
    record Stored(long lastIndex) implements AppendOutcome {}

    /**
     * The follower does not have {@code prev}.
     *
     * @param prevIndex the index of the request's {@code prev}, used to detect stale rejections
     * @param hint the follower's last position that may still match: at most {@code prev}'s index and term
     */
    record Conflict(long prevIndex, LogPosition hint) implements AppendOutcome {}

    /**
     * Tells a follower to fetch the leader's snapshot because the entries it lacks are compacted (paper §7). Once it
     * has the whole snapshot, the follower replies as to an {@link AppendEntries}, with {@link Matched} at the
     * snapshot's position. The leader repeats the message until then.
     *
     * <p>Differs from the paper: the message carries no data, and the follower fetches the chunks outside of Raft. A
     * snapshot contains only committed state, so the term in which it is transferred does not matter.
     */
    record InstallSnapshot(long term, NodeId from, SnapshotInfo snapshot) implements PeerMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onInstallSnapshot(this);
        }
    }

    /**
     * Shows that the leader is alive. Carries no entries and proves nothing about the log.
     *
     * @param commitIndex the leader's commit index, capped at this follower's matchIndex
     * @param round the number of the leader's confirmation round for reads (thesis §6.4)
     * @param awaited whether reads are waiting for the reply, in which case neither message may be delayed for batching
     */
    record Heartbeat(long term, NodeId from, long commitIndex, long round, boolean awaited) implements PeerMessage {
        /** The round of a heartbeat that only announces a commit. No request has it, so a follower treats it as a late read index. */
        public static final long ANNOUNCEMENT = Long.MIN_VALUE;

        /** Returns whether this replies to a {@linkplain HeartbeatReply#requestsReadIndex request}. Its commit index is the read index, or 0 for a refusal. */
        public boolean hasReadIndex() {
            return round < 0;
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onHeartbeat(this);
        }
    }

    /**
     * The reply to a {@link Heartbeat}.
     *
     * @param round the round of the heartbeat
     * @param awaited as in the heartbeat
     */
    record HeartbeatReply(long term, NodeId from, long round, boolean awaited) implements PeerMessage {
        /**
         * Returns whether the follower has started this round itself, to get a read index. It acknowledges the leader's term
         * before any heartbeat, which then follows as the reply. Such rounds are negative, and need protocol version 8.
         */
        public boolean requestsReadIndex() {
            return round < 0;
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onHeartbeatReply(this);
        }
    }
}
