package org.uitto.role.internal;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.uitto.log.EntryBatch;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.log.store.SnapshotBytes;

/** A notice from a replica's Raft actor to its state machine. */
public sealed interface StateMachineNotification extends NoSerializationVerificationNeeded {
    /** Calls the method of {@code handler} for this notice. */
    <R> R accept(Handler<R> handler);

    /** A visitor with one method per notice, so that an unhandled notice is a compile error. */
    interface Handler<R> {
        R onLogRecovered(LogRecovered notice);

        R onSnapshotRestored(SnapshotRestored notice);

        R onSnapshotInUse(SnapshotInUse notice);

        R onStateReplaced(StateReplaced notice);

        R onSnapshotEnded(SnapshotEnded notice);

        R onCommitted(Committed notice);

        R onLeadershipGained(LeadershipGained notice);

        R onLeaderChanged(LeaderChanged notice);

        R onPeerStarted(PeerStarted notice);

        R onTransferBegun(TransferBegun notice);

        R onTransferAbandoned(TransferAbandoned notice);

        R onReadsReady(ReadsReady notice);

        R onParticipationEnded(ParticipationEnded notice);
    }

    /**
     * The log has been recovered from disk. The first notice after a start, apart from the snapshot that the log builds
     * on.
     *
     * @param last the position of the last entry, committed or not; {@link LogPosition#ZERO} if there is none
     */
    record LogRecovered(LogPosition last) implements StateMachineNotification {

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onLogRecovered(this);
        }
    }

    /**
     * Replaces the state with that of a snapshot.
     *
     * @param position the last entry that the snapshot includes
     * @param bytes the contents from {@link RaftInput.SnapshotTaken}, on this node or another
     * @param generation the number of times that this actor has {@linkplain StateReplaced replaced} the state, including this one
     */
    record SnapshotRestored(LogPosition position, SnapshotBytes bytes, int generation)
            implements StateMachineNotification {
        public SnapshotRestored(LogPosition position, SnapshotBytes bytes) {
            this(position, bytes, 0);
        }

        /** The index of the last entry that the snapshot includes. */
        public long index() {
            return position.index();
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onSnapshotRestored(this);
        }
    }

    /** The reply to {@link RaftInput.GetSnapshot}; empty if there is no snapshot. */
    record SnapshotInUse(Optional<SnapshotInfo> snapshot) implements StateMachineNotification {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onSnapshotInUse(this);
        }
    }

    /**
     * The snapshot requested by {@link RaftInput.ReplaceState} has been fetched and is durable.
     *
     * @param following all committed entries after it; applying them yields the correct current state
     */
    record StateReplaced(SnapshotRestored restored, List<EntryBatch> following) implements StateMachineNotification {
        public StateReplaced {
            following = List.copyOf(following);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onStateReplaced(this);
        }
    }

    /**
     * The snapshot of {@link RaftInput.SnapshotTaken} has been stored or discarded, so the next may be taken.
     *
     * @param trouble why it was not stored; empty on success
     * @param whenDurable completes when the journal refers to the stored snapshot, so that a restart uses it
     */
    record SnapshotEnded(Optional<String> trouble, CompletionStage<?> whenDurable) implements StateMachineNotification {
        /** Creates a notice that waits for no write. */
        public SnapshotEnded(Optional<String> trouble) {
            this(trouble, CompletableFuture.completedFuture(null));
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onSnapshotEnded(this);
        }
    }

    /**
     * Entries are committed and must be applied.
     *
     * @param batches contiguous from the entry after the last one that was delivered or that a snapshot includes; the
     *     log starts at index 1
     */
    record Committed(List<EntryBatch> batches) implements StateMachineNotification {
        public Committed {
            batches = List.copyOf(batches);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onCommitted(this);
        }
    }

    /**
     * This node has become leader.
     *
     * @param uncommitted the entries after the commit index, which will be committed if this node remains leader
     */
    record LeadershipGained(long term, List<EntryBatch> uncommitted) implements StateMachineNotification {
        public LeadershipGained {
            uncommitted = List.copyOf(uncommitted);
        }

        /** Returns the index of the last entry in {@link #uncommitted} from an earlier term; 0 if there is none. */
        public long lastIndexOfEarlierTerms() {
            return uncommitted.stream()
                    .filter(batch -> batch.term() < term)
                    .mapToLong(EntryBatch::lastIndex)
                    .max()
                    .orElse(0);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onLeadershipGained(this);
        }
    }

    /**
     * The leader is now another node, or unknown.
     *
     * @param leader empty while no leader of {@code term} is known
     */
    record LeaderChanged(long term, Optional<NodeId> leader) implements StateMachineNotification {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onLeaderChanged(this);
        }
    }

    /** This node is the leader, and has received a peer's first message since that peer started. */
    record PeerStarted() implements StateMachineNotification {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onPeerStarted(this);
        }
    }

    /**
     * A leadership transfer has started. The state machine must stop proposing, and confirm that with
     * {@link RaftInput.ProposalsHeld}.
     */
    record TransferBegun() implements StateMachineNotification {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onTransferBegun(this);
        }
    }

    /** The leadership transfer was aborted: this node remains leader. */
    record TransferAbandoned() implements StateMachineNotification {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onTransferAbandoned(this);
        }
    }

    /** Leadership was confirmed after these reads were requested (thesis §6.4). */
    record ReadsReady(List<Long> tickets) implements StateMachineNotification {
        public ReadsReady {
            tickets = List.copyOf(tickets);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onReadsReady(this);
        }
    }

    /** This replica has halted. */
    record ParticipationEnded(String reason) implements StateMachineNotification {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onParticipationEnded(this);
        }
    }
}
