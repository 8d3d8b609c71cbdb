package org.uitto.replicated.internal.protocol;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.util.ByteString;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;

/**
 * The messages that replicas send each other, and themselves, to compare their states. Any of them may be lost; the
 * message is then retried, or fewer states are compared. They are sent only to nodes that are known to understand them:
 * the proposer of a comparison and its participants.
 */
public sealed interface StateComparisonMessage {
    /** Calls the handler of this message. */
    void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots);

    /** Handles the messages that compare checksums. */
    interface ComparisonHandler {
        void onChecksumReport(ChecksumReport message);

        void onViewReport(ViewReport message);

        void onReleaseMessage(ReleaseMessage message);

        void onChecksumComputed(ChecksumComputed message);

        void onVerdictOverdue(VerdictOverdue message);

        void onCheckSchedule();

        void onRepeatComparison();

        void onBudgetAvailable();

        void onRoundTimeout(RoundTimeout message);
    }

    /** Handles the messages that verify or replace the state of a replica. */
    interface RepairHandler {
        void onVerdict(ComparisonResult result);

        void onNotComparable();

        void onHoldExpired(int number);

        void onRetryRepair();
    }

    /** Handles the messages with which one replica obtains the snapshot of another. */
    interface SnapshotHandler {
        void onSnapshotRequest(SnapshotRequest message);

        void onSnapshotOffer(SnapshotOffer message);
    }

    /** A message between nodes. */
    sealed interface Remote extends StateComparisonMessage {}

    /**
     * The checksum of a state.
     *
     * @param schema identifies the classes of the state; only checksums with the same schema are comparable
     */
    record StateChecksum(String checksum, String schema) {}

    /**
     * The node and the incarnation of a replica.
     *
     * @param contact see {@link ConsistencyCheckSetup#contact()}
     */
    record Participant(NodeId node, String contact) {}

    /**
     * Reports the checksum of the state at {@code index} to the proposer of that comparison.
     *
     * @param release identifies the sender's release of the application; empty in a {@link ViewReport}, and before Uitto 0.6
     */
    record ChecksumReport(Participant from, long index, StateChecksum state, String release) implements Remote {
        public ChecksumReport(Participant from, long index, StateChecksum state) {
            this(from, index, state, "");
        }

        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            comparison.onChecksumReport(this);
        }
    }

    /** The checksums of a replica's views in its last comparison. Needs protocol version 5. */
    record ViewReport(ChecksumReport of, ByteString checksums, boolean isForProposer) implements Remote {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            comparison.onViewReport(this);
        }
    }

    /** A message about the releases of the application that the members run. */
    sealed interface ReleaseMessage extends Remote {
        Participant from();

        /** Identifies the sender's release. */
        long release();

        @Override
        default void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            comparison.onReleaseMessage(this);
        }
    }

    /**
     * Names the release that a member runs.
     *
     * @param rank how much it could not serve as the leader; {@link Long#MAX_VALUE} if that is not known yet
     */
    record ReleaseReport(Participant from, long release, long rank, StateOffer state, boolean wantsReply)
            implements ReleaseMessage {}

    /**
     * Asks a voter whether its release can read values with some uses. Needs protocol version 9.
     *
     * @param number identifies the question among those of its sender
     * @param index the index that the leader has applied
     */
    record UseQuery(Participant from, long release, long number, long index, List<ByteString> uses)
            implements ReleaseMessage {}

    /**
     * The reply to a {@link UseQuery}.
     *
     * @param objection why the voter cannot read such values; empty if it can
     * @param rank as in a {@link ReleaseReport}; also unknown while the voter is behind the index of the question
     * @param hasYielded whether the voter has given up its own leadership for an objection of the leader's release
     */
    record UseReply(Participant from, long release, long number, String objection, long rank, boolean hasYielded)
            implements ReleaseMessage {}

    /** The result of a comparison for one participant. */
    enum Verdict {
        /** A majority has the same state. */
        ALIKE,
        /** The state has diverged: a majority has a different one. */
        DIFFERS,
        /** There are several states, and none has a majority. */
        DISPUTED
    }

    /**
     * Informs a participant of its verdict in the comparison at {@code index}.
     *
     * @param sources for a diverged replica, the replicas that have the majority's state; otherwise empty
     * @param parts the parts of a shared log that differ, which only protocol version 7 has
     */
    record ComparisonResult(long index, Verdict verdict, List<Participant> sources, List<String> parts)
            implements Remote {
        public ComparisonResult {
            sources = List.copyOf(sources);
            parts = List.copyOf(parts);
        }

        public ComparisonResult(long index, Verdict verdict, List<Participant> sources) {
            this(index, verdict, sources, List.of());
        }

        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            repair.onVerdict(this);
        }
    }

    /**
     * Requests a snapshot from a replica that has the majority's state.
     *
     * @param minIndex the lowest acceptable index of the snapshot
     */
    record SnapshotRequest(Participant from, long minIndex) implements Remote {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            snapshots.onSnapshotRequest(this);
        }
    }

    /** The reply to {@link SnapshotRequest}: the snapshot can be fetched from {@code source} like any other. */
    record SnapshotOffer(NodeId source, SnapshotInfo snapshot) implements Remote {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            snapshots.onSnapshotOffer(this);
        }
    }

    /**
     * This replica has computed the checksum of its own state.
     *
     * @param proposer the proposer of the comparison
     * @param report empty if the state could not be serialized
     * @param costNanos the time that the computation took
     */
    record ChecksumComputed(Participant proposer, Optional<ChecksumReport> report, long costNanos)
            implements StateComparisonMessage {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            comparison.onChecksumComputed(this);
        }
    }

    /** No verdict on the restored state is to be expected. */
    record NotComparable() implements StateComparisonMessage {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            repair.onNotComparable();
        }
    }

    /** Requests have waited long enough for the verification of the restored state. */
    record HoldExpired(int number) implements StateComparisonMessage {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            repair.onHoldExpired(number);
        }
    }

    /** The checksum of an unverified state, or the verdict on it, may have been lost. */
    record VerdictOverdue(Participant proposer, ChecksumReport checksum, int attempt)
            implements StateComparisonMessage {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            comparison.onVerdictOverdue(this);
        }
    }

    /** A comparison may be due. */
    record CheckSchedule() implements StateComparisonMessage {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            comparison.onCheckSchedule();
        }
    }

    /** A dispute has lasted long enough to compare the states again. */
    record RepeatComparison() implements StateComparisonMessage {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            comparison.onRepeatComparison();
        }
    }

    /** The budget that was reserved for this group's comparison is now available. */
    record BudgetAvailable() implements StateComparisonMessage {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            comparison.onBudgetAvailable();
        }
    }

    /** The time for reporting checksums for the comparison at {@code index} is over. */
    record RoundTimeout(long index) implements StateComparisonMessage {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            comparison.onRoundTimeout(this);
        }
    }

    /** A diverged replica retries its repair. */
    record RetryRepair() implements StateComparisonMessage {
        @Override
        public void dispatch(ComparisonHandler comparison, RepairHandler repair, SnapshotHandler snapshots) {
            repair.onRetryRepair();
        }
    }
}
