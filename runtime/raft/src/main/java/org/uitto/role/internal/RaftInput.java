package org.uitto.role.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.core.PeerMessage;
import org.uitto.core.Quiescent;
import org.uitto.log.EntryBatch;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.store.LogNotice;
import org.uitto.log.store.SnapshotDraft;
import org.uitto.log.store.SnapshotNotice;
import org.uitto.role.GroupStatus;

/** The protocol of a replica's Raft actor. */
public sealed interface RaftInput extends NoSerializationVerificationNeeded {
    /** An input that only a role handles. A replica ignores it while it starts, and after it has halted. */
    sealed interface ForRole extends RaftInput {}

    /**
     * A peer message with its routing data.
     *
     * @param start the sender's incarnation; messages from earlier incarnations are ignored
     * @param contact the address that the sender advertises
     * @param senderInfo the sender's group identity and protocol version, since several groups may have the same name
     */
    record PeerEnvelope(
            GroupId group, NodeIncarnation start, String contact, PeerMessage message, SenderGroupAndVersion senderInfo)
            implements RaftInput, DeadLetterSuppression {}

    /**
     * The machine of a peer reports that its process is gone. The report may be false, so handling it must be harmless
     * if the peer is alive.
     */
    record PeerCrashed(NodeId peer) implements ForRole {}

    /**
     * The leader is alive and quiescent. Repeated until this replica is known to be quiescent too.
     *
     * @param address the leader's, which a member that has lost its disk may know from nowhere else
     */
    record LeaderQuiescent(Quiescent leader, String address) implements ForRole {}

    /** A notice from the log store. */
    record LogChanged(LogNotice notice) implements RaftInput {}

    /**
     * Proposes entries for replication. Ignored unless this node is the leader of {@code term}.
     *
     * @param term the term in which the proposer believes this node to be the leader
     */
    record Propose(long term, Payloads payloads) implements ForRole {}

    /**
     * Asks a follower to get a read index from the leader of {@code term}, without a round of heartbeats. There is no reply if a message is lost.
     *
     * @param onReply receives an index that covers all entries that were committed before this request, or 0 if the caller must ask the
     *     leader. It runs on the thread of the Raft actor
     */
    record RequestReadIndex(long term, LongConsumer onReply) implements RaftInput {}

    /**
     * Requests a confirmation that this node is still the leader of {@code term}. Ignored if it is not.
     *
     * @param ticket returned in {@link StateMachineNotification.ReadsReady}
     */
    record ConfirmReads(long term, long ticket, boolean byLease) implements ForRole {
        /** Requests a confirmation by a quorum, not by a lease. */
        public ConfirmReads(long term, long ticket) {
            this(term, ticket, false);
        }
    }

    /**
     * Starts a leadership transfer.
     *
     * @param target the intended leader; empty for the voter that can take over soonest
     * @param onReply receives immediately, on the actor's thread, whether the transfer has started
     */
    record TransferLeadership(Optional<NodeId> target, Consumer<TransferReply> onReply) implements RaftInput {
        /** Creates a request whose reply is discarded. */
        public TransferLeadership(Optional<NodeId> target) {
            this(target, _ -> {});
        }
    }

    /**
     * Acknowledges {@link StateMachineNotification.TransferBegun}: nothing more is proposed in {@code term} until
     * {@link StateMachineNotification.TransferAbandoned}.
     */
    record ProposalsHeld(long term) implements ForRole {}

    /** Makes a leader send each new commit index to its followers at once, for some time. Ignored by other roles. */
    record AnnounceCommits(Duration duration) implements ForRole {}

    /** The reply to {@link TransferLeadership}. */
    enum TransferReply {
        /** The transfer has started. It may still fail, so the caller must check who becomes leader. */
        BEGUN,
        /** This node is not the leader. */
        NOT_LEADER,
        /** The target is not another reachable voter. */
        NO_SUCCESSOR
    }

    /**
     * Starts a membership change.
     *
     * @param onReply receives immediately, on the actor's thread, whether the change has started
     */
    record ChangeMembers(MembershipChange change, Consumer<ChangeReply> onReply) implements RaftInput {}

    /** The reply to {@link ChangeMembers}. */
    sealed interface ChangeReply extends NoSerializationVerificationNeeded {
        /**
         * The change has started, or there was nothing to change. The configuration shows when it is complete.
         *
         * @param voters the voters after the change
         */
        record Begun(Set<NodeId> voters) implements ChangeReply {
            public Begun {
                voters = Set.copyOf(voters);
            }
        }

        /**
         * The change was refused, and nothing has changed.
         *
         * @param maySucceedLater whether a retry a moment later may succeed
         * @param reason the explanation for the operator
         */
        record Refused(boolean maySucceedLater, String reason) implements ChangeReply {}

        /** This node is not the leader. */
        record NotLeader() implements ChangeReply {}
    }

    /** A notice from the snapshot storage. */
    record SnapshotChanged(SnapshotNotice notice) implements RaftInput {}

    /**
     * A snapshot of the state machine after the committed entry at {@code index}; it may still be being serialized. The
     * reply is {@link StateMachineNotification.SnapshotEnded}.
     *
     * @param generation that of the {@link StateMachineNotification.SnapshotRestored} from which the state descends; 0 without any
     */
    record SnapshotTaken(long index, SnapshotDraft draft, int generation) implements ForRole {}

    /** Requests the description of the current snapshot. The reply is {@link StateMachineNotification.SnapshotInUse}. */
    record GetSnapshot() implements ForRole {}

    /**
     * Requests that this node's diverged state be replaced with {@code snapshot} and the entries after it. The reply,
     * if any, is {@link StateMachineNotification.StateReplaced}.
     *
     * @param source a node that has this snapshot
     */
    record ReplaceState(SnapshotInfo snapshot, NodeId source) implements ForRole {}

    /**
     * The state machine has failed on this node, so the replica must halt.
     *
     * @param storageFailure the cause, if it is a failed disk operation, which may succeed after a restart
     */
    record StateMachineFailed(String reason, Optional<Throwable> storageFailure) implements ForRole {}

    /**
     * Compacts the log beyond what {@code uitto.snapshot.retained-log-bytes} would keep, and deletes the compacted
     * entries from the journal.
     *
     * @param minBase the index up to which entries must be removed; the current snapshot must cover it
     * @param maxBase the index up to which entries may be removed
     */
    record PurgeLog(long minBase, long maxBase, CompletableFuture<Void> done) implements ForRole {}

    /** Shortens the log towards {@code keptBytes}. Runs {@code needsSnapshot} if the current snapshot covers none of its entries. */
    record TrimLog(long keptBytes, Runnable needsSnapshot) implements ForRole, DeadLetterSuppression {}

    /** Deletes the snapshot before the current one, which must cover {@code minIndex}. */
    record PurgeSnapshots(long minIndex, CompletableFuture<Void> done) implements ForRole {}

    /** Requests the description of this node's log on disk. */
    record GetStoredLog(CompletableFuture<StoredLog> found) implements ForRole {}

    /**
     * The reply to {@link GetStoredLog}.
     *
     * @param storage changes whenever the log is rebuilt from other nodes
     * @param followsCorruptLog whether the journal still has an earlier log, which was abandoned because it is corrupt
     */
    record StoredLog(StorageId storage, boolean followsCorruptLog) {}

    /** Requests the status of this replica. */
    record GetStatus(ActorRef<GroupStatus> replyTo) implements RaftInput {}

    /**
     * Requests entries that the state machine knows to be committed. The reply has those that are not compacted yet.
     *
     * @param lastIndex the last requested index, inclusive
     * @param maxBytes the size limit of the reply; a single entry may exceed it
     */
    record GetEntries(long firstIndex, long lastIndex, long maxBytes, ActorRef<Entries> replyTo) implements ForRole {}

    /**
     * The reply to {@link GetEntries}.
     *
     * @param firstIndex the index of the first entry, even if there is none; later than requested if the log was
     *     compacted
     */
    record Entries(long firstIndex, List<EntryBatch> batches) implements NoSerializationVerificationNeeded {
        public Entries {
            batches = List.copyOf(batches);
        }
    }

    /**
     * Permits this replica to start.
     *
     * @param areOthersWaiting whether other replicas of this node currently wait for a permit; thread-safe
     */
    record StartPermit(BooleanSupplier areOthersWaiting) implements RaftInput {}

    /** Triggers the next notice to the nodes of other groups that have this group's name. */
    enum ConflictTick implements ForRole {
        INSTANCE
    }

    /** Triggers the next query of a node with an empty log whether its group exists elsewhere. */
    enum BootstrapTick implements ForRole {
        INSTANCE
    }

    /** The election timeout may have expired. */
    enum ElectionTimerFired implements ForRole {
        INSTANCE
    }

    /** Wakes a quiescent replica, because the other side has timed out or has a different view of the group. */
    enum Wake implements ForRole {
        INSTANCE
    }

    /** Triggers the leader's heartbeats. */
    enum HeartbeatTick implements ForRole {
        INSTANCE
    }
}
