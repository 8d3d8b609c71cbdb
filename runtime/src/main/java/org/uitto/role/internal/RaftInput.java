package org.uitto.role.internal;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.core.PeerMessage;
import org.uitto.core.Quiescent;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.internal.Payloads;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.store.LogNotice;
import org.uitto.log.store.SnapshotDraft;
import org.uitto.log.store.SnapshotNotice;
import org.uitto.role.GroupStatus;

/** All that can reach the actor that takes part in a group. */
public sealed interface RaftInput extends NoSerializationVerificationNeeded {
    /**
     * A message of a peer, as it travels.
     *
     * @param start of the sender: what an earlier start said no longer counts
     * @param contact where the sender is reached, as it says
     * @param allegiance of which group the sender is: others may have had the same name
     */
    record PeerEnvelope(
            GroupId group, NodeIncarnation start, String contact, PeerMessage message, SenderInfo allegiance)
            implements RaftInput, DeadLetterSuppression {
        /** As version 0.1 has sent it. */
        public PeerEnvelope(GroupId group, NodeIncarnation start, String contact, PeerMessage message) {
            this(group, start, contact, message, SenderInfo.UNAWARE);
        }
    }

    /** The process of a peer is gone, as its machine says. Not certain: whoever acts on it must do no harm if it lives. */
    record PeerCrashed(NodeId peer) implements RaftInput {}

    /** The leader is there and says nothing by itself; comes until this node's part in the group is known to be at rest as well. */
    record LeaderQuiescent(Quiescent leader) implements RaftInput {}

    /** The log store has something to tell. */
    record LogChanged(LogNotice notice) implements RaftInput {}

    /**
     * Entries to replicate; without effect unless this node leads {@code term}.
     *
     * @param term the term that the proposer believes this node to lead
     */
    record Propose(long term, Payloads payloads) implements RaftInput {}

    /**
     * Asks whether this node still leads {@code term}, later than now; without effect unless it does.
     *
     * @param ticket comes back in {@link RaftNotice.ReadsReady}
     */
    record ConfirmReads(long term, long ticket, boolean byLease) implements RaftInput {
        /** Asks a quorum. */
        public ConfirmReads(long term, long ticket) {
            this(term, ticket, false);
        }
    }

    /**
     * Hands leadership over.
     *
     * @param target to whom; empty for the one that can take over soonest
     * @param answer takes at once whether it was begun, on this node's thread
     */
    record TransferLeadership(Optional<NodeId> target, Consumer<TransferReply> answer) implements RaftInput {
        /** For whoever does not care what comes of it. */
        public TransferLeadership(Optional<NodeId> target) {
            this(target, reply -> {});
        }
    }

    /**
     * Nothing is proposed in {@code term} any more until {@link RaftNotice.TransferAbandoned}: the answer to {@link
     * RaftNotice.TransferBegun}.
     */
    record ProposalsHeld(long term) implements RaftInput {}

    /** The answer to {@link TransferLeadership}. */
    enum TransferReply {
        /** It was begun. It may come to nothing all the same: whoever wants to know looks who leads in a moment. */
        BEGUN,
        /** This node does not lead. */
        NOT_LEADER,
        /** The target is no other member whose word counts and that answers. */
        NO_SUCCESSOR
    }

    /**
     * Begins to change who takes part in the group.
     *
     * @param answer takes at once whether it was begun, on this node's thread
     */
    record ChangeMembers(MembershipChange change, Consumer<ChangeReply> answer) implements RaftInput {}

    /** The answer to {@link ChangeMembers}. */
    sealed interface ChangeReply extends NoSerializationVerificationNeeded {
        /**
         * It was begun, or all is as it is to be. Whoever wants to know when it is done looks at the configuration.
         *
         * @param voters who are to decide in the end
         */
        record Begun(Set<NodeId> voters) implements ChangeReply {
            public Begun {
                voters = Set.copyOf(voters);
            }
        }

        /**
         * It was not begun, and nothing has changed.
         *
         * @param maySucceedLater whether the same may be begun a moment later
         * @param reason in words for the operator
         */
        record Refused(boolean maySucceedLater, String reason) implements ChangeReply {}

        /** This node does not lead. */
        record NotLeader() implements ChangeReply {}
    }

    /** The snapshot storage has something to tell. */
    record SnapshotChanged(SnapshotNotice notice) implements RaftInput {}

    /**
     * The replicated state after the entry at {@code index}, which is committed, as bytes that may still be in the making. Answered with {@link
     * RaftNotice.SnapshotEnded}.
     */
    record SnapshotTaken(long index, SnapshotDraft draft) implements RaftInput {}

    /** Asks for the name of the snapshot in use. Answered with {@link RaftNotice.SnapshotInUse}. */
    record GetSnapshot() implements RaftInput {}

    /**
     * The replicated state of this node is not what the log makes of it: {@code snapshot} is to take its place, and what the log
     * holds behind that is to be applied anew. Answered with {@link RaftNotice.StateReplaced}, or never.
     *
     * @param source a node that has this snapshot
     */
    record ReplaceState(SnapshotInfo snapshot, NodeId source) implements RaftInput {}

    /** The state machine can't go on on this node, and so neither can the node in the group. */
    record StateMachineFailed(String reason) implements RaftInput {}

    /** Asks how this node stands in the group. */
    record GetStatus(ActorRef<GroupStatus> replyTo) implements RaftInput {}

    /**
     * Asks for entries that this state machine was told to be committed. Answered with what the log still has of them.
     *
     * @param lastIndex the last that is wanted, inclusive
     * @param maxBytes how much is wanted at a time; one entry may be more
     */
    record GetEntries(long firstIndex, long lastIndex, long maxBytes, ActorRef<Entries> replyTo) implements RaftInput {}

    /**
     * Entries of the log.
     *
     * @param firstIndex the first of them, or the first that there could be; later than asked for if the log was compacted
     */
    record Entries(long firstIndex, List<EntryBatch> batches) implements NoSerializationVerificationNeeded {
        public Entries {
            batches = List.copyOf(batches);
        }
    }

    /** This node may begin in the group. */
    enum Turn implements RaftInput {
        INSTANCE
    }

    /** Triggers the next notice to the nodes of other groups that have this group's name. */
    enum ConflictTick implements RaftInput {
        INSTANCE
    }

    /** Triggers the next query of a node with an empty log whether its group exists elsewhere. */
    enum BootstrapTick implements RaftInput {
        INSTANCE
    }

    /** The timer of the election may have run out. */
    enum ElectionTimerFired implements RaftInput {
        INSTANCE
    }

    /** In the midst of quiescence the other side was not heard in time, or sees the group otherwise. */
    enum Wake implements RaftInput {
        INSTANCE
    }

    /** Time for a leader to send heartbeats. */
    enum HeartbeatTick implements RaftInput {
        INSTANCE
    }
}
