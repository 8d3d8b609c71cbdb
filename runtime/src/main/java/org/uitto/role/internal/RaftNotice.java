package org.uitto.role.internal;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.EntryBatch;
import org.uitto.log.internal.SnapshotInfo;
import org.uitto.log.store.SnapshotBytes;

/** What the actor that takes part in a group tells the one that holds the replicated state. */
public sealed interface RaftNotice extends NoSerializationVerificationNeeded {
    /** Calls the method of {@code handler} that is for this notice. */
    <R> R accept(Handler<R> handler);

    /** One method per notice: whoever forgets one does not compile. */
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
     * The log was read back from disk; the first notice of a start, but for the snapshot that the log begins with.
     *
     * @param last the position of the last entry, committed or not; {@link LogPosition#ZERO} if there is none
     */
    record LogRecovered(LogPosition last) implements RaftNotice {
        /** Of a log that is known by its length alone. */
        public LogRecovered(long lastIndex) {
            this(new LogPosition(Long.MAX_VALUE, lastIndex));
        }

        /** The index of the last entry; 0 if there is none. */
        public long lastIndex() {
            return last.index();
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onLogRecovered(this);
        }
    }

    /**
     * The state is what this snapshot holds, whatever it was before.
     *
     * @param position of the last entry that it includes
     * @param bytes as they were given in {@link RaftInput.SnapshotTaken}, on this node or another
     */
    record SnapshotRestored(LogPosition position, SnapshotBytes bytes) implements RaftNotice {
        /** Of a snapshot whose last entry is known by its index alone. */
        public SnapshotRestored(long index, SnapshotBytes bytes) {
            this(new LogPosition(0, index), bytes);
        }

        /** The index of the last entry that it includes. */
        public long index() {
            return position.index();
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onSnapshotRestored(this);
        }
    }

    /** What {@link RaftInput.GetSnapshot} asks for; empty as long as there is none. */
    record SnapshotInUse(Optional<SnapshotInfo> snapshot) implements RaftNotice {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onSnapshotInUse(this);
        }
    }

    /**
     * What {@link RaftInput.ReplaceState} asks for is here and durable.
     *
     * @param following all committed entries behind it: applied to it they make the state that this replica should have now
     */
    record StateReplaced(SnapshotRestored restored, List<EntryBatch> following) implements RaftNotice {
        public StateReplaced {
            following = List.copyOf(following);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onStateReplaced(this);
        }
    }

    /**
     * What was given in {@link RaftInput.SnapshotTaken} was stored, or was not; the next may be given.
     *
     * @param trouble why it was not
     */
    record SnapshotEnded(Optional<String> trouble) implements RaftNotice {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onSnapshotEnded(this);
        }
    }

    /**
     * Entries are committed: apply them.
     *
     * @param batches contiguous from the one after the last that was told or that a snapshot includes; the first begins at
     *     index 1
     */
    record Committed(List<EntryBatch> batches) implements RaftNotice {
        public Committed {
            batches = List.copyOf(batches);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onCommitted(this);
        }
    }

    /**
     * This node leads from now on.
     *
     * @param uncommitted what the log holds beyond what is committed: it will be committed if this node goes on leading
     */
    record LeadershipGained(long term, List<EntryBatch> uncommitted) implements RaftNotice {
        public LeadershipGained {
            uncommitted = List.copyOf(uncommitted);
        }

        /** The index of the last entry in {@link #uncommitted} that an earlier leader has left; 0 if there is none. */
        public long olderUpToIndex() {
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
     * Another node leads from now on, or nobody known.
     *
     * @param leader empty while no leader of {@code term} is known
     */
    record LeaderChanged(long term, Optional<NodeId> leader) implements RaftNotice {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onLeaderChanged(this);
        }
    }

    /** This node leads, and has received the first message of a peer since that peer started. */
    record PeerStarted() implements RaftNotice {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onPeerStarted(this);
        }
    }

    /** Leadership is being handed over: nothing more is to be proposed, which {@link RaftInput.ProposalsHeld} confirms. */
    record TransferBegun() implements RaftNotice {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onTransferBegun(this);
        }
    }

    /** Nothing came of handing leadership over: this node goes on leading. */
    record TransferAbandoned() implements RaftNotice {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onTransferAbandoned(this);
        }
    }

    /** Leadership was confirmed, later than these reads were asked for (thesis §6.4). */
    record ReadsReady(List<Long> tickets) implements RaftNotice {
        public ReadsReady {
            tickets = List.copyOf(tickets);
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onReadsReady(this);
        }
    }

    /** This node takes no further part in the group. */
    record ParticipationEnded(String reason) implements RaftNotice {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onParticipationEnded(this);
        }
    }
}
