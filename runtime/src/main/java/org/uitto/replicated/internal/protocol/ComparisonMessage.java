package org.uitto.replicated.internal.protocol;

import java.util.List;
import java.util.Optional;
import org.uitto.log.NodeId;
import org.uitto.log.internal.SnapshotInfo;

/**
 * What replicas say to each other while they compare their states, and to themselves. Any of it may be lost: then less is compared,
 * or it is said again. Only those that understand it are told: who proposed a comparison, and who has taken part in it.
 */
public sealed interface ComparisonMessage {
    /** Goes to the one of the two whom it is for. */
    void reach(ComparisonHandler comparison, RepairHandler repair);

    /** Handles the messages that compare checksums. */
    interface ComparisonHandler {
        void onStateIs(StateIs message);

        void onSummed(Summed message);

        void onVerdictOverdue(VerdictOverdue message);

        void onMayBeDue();

        void onHasItsTurn();

        void onCloses(Closes message);
    }

    /** Handles the messages that verify or replace the state of a replica. */
    interface RepairHandler {
        void judged(Judged message);

        void onAskForSnapshot(AskForSnapshot message);

        void onSnapshotIs(SnapshotIs message);

        void onNotComparable();

        void onHoldExpired(int number);

        void onLooksForHelp();
    }

    /** What goes from node to node. */
    sealed interface Sent extends ComparisonMessage {}

    /**
     * The checksum of a state.
     *
     * @param shape names the classes that it is of: states of others are not to be compared with it
     */
    record StateChecksum(String checksum, String shape) {}

    /**
     * Where a replica is, and of which start.
     *
     * @param contact see {@code ConsistencyCheckSetup.contact()}
     */
    record Whereabouts(NodeId node, String contact) {}

    /** To the one who proposed the comparison at {@code index}: the state after it. */
    record StateIs(Whereabouts from, long index, StateChecksum state) implements Sent {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            comparison.onStateIs(this);
        }
    }

    /** What came of a comparison for one of those who took part. */
    enum Verdict {
        /** A majority has the same state. */
        ALIKE,
        /** A majority has another state. */
        DIFFERS,
        /** There are several states, and no majority for any. */
        DISPUTED
    }

    /**
     * What came of the comparison at {@code index} for the one who is told.
     *
     * @param sources those with the state of the majority, for who differs; else nobody
     */
    record Judged(long index, Verdict verdict, List<Whereabouts> sources) implements Sent {
        public Judged {
            sources = List.copyOf(sources);
        }

        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            repair.judged(this);
        }
    }

    /**
     * Asks one whose state is right for a snapshot of it.
     *
     * @param minIndex up to where it must reach at least
     */
    record AskForSnapshot(Whereabouts from, long minIndex) implements Sent {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            repair.onAskForSnapshot(this);
        }
    }

    /** The answer to {@link AskForSnapshot}: {@code source} has this one, to be fetched like any. */
    record SnapshotIs(NodeId source, SnapshotInfo snapshot) implements Sent {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            repair.onSnapshotIs(this);
        }
    }

    /**
     * This replica has made a checksum of its own state.
     *
     * @param proposer who compares
     * @param state empty if the state could not be turned to bytes
     * @param costNanos how long it took
     */
    record Summed(long index, Whereabouts proposer, Optional<StateChecksum> state, long costNanos)
            implements ComparisonMessage {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            comparison.onSummed(this);
        }
    }

    /** No verdict on the restored state is to be expected. */
    record NotComparable() implements ComparisonMessage {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            repair.onNotComparable();
        }
    }

    /** Requests have waited long enough for the verification of the restored state. */
    record HoldExpired(int number) implements ComparisonMessage {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            repair.onHoldExpired(number);
        }
    }

    /** The checksum of an unverified state, or the verdict on it, may have been lost. */
    record VerdictOverdue(Whereabouts proposer, StateIs checksum, int attempt) implements ComparisonMessage {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            comparison.onVerdictOverdue(this);
        }
    }

    /** It may be time to compare. */
    record MayBeDue() implements ComparisonMessage {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            comparison.onMayBeDue();
        }
    }

    /** It is this group's turn to compare. */
    record HasItsTurn() implements ComparisonMessage {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            comparison.onHasItsTurn();
        }
    }

    /** Whoever wanted to say something about the comparison at {@code index} has had the time for it. */
    record Closes(long index) implements ComparisonMessage {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            comparison.onCloses(this);
        }
    }

    /** A replica whose state differs looks whether there is something to be done about it. */
    record LooksForHelp() implements ComparisonMessage {
        @Override
        public void reach(ComparisonHandler comparison, RepairHandler repair) {
            repair.onLooksForHelp();
        }
    }
}
