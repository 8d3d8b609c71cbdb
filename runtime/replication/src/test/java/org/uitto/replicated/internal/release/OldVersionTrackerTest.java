package org.uitto.replicated.internal.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.replicated.internal.replica.ReplicaHarness.TIMEOUT;

import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.log.LogPosition;
import org.uitto.replicated.internal.Statuses;
import org.uitto.replicated.internal.replica.ReplicaHarness;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.SnapshotTaken;
import org.uitto.role.internal.StateMachineNotification.SnapshotEnded;

class OldVersionTrackerTest {
    /** The first snapshot has only carried the bytes of that type. */
    @Test
    void aTypeThatStartsAfterTheSnapshotOfARolloutIsConverted() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.withReleaseChecks(checks -> checks.versions.onOtherStateVersion("Early", false));
            harness.raft.expectMessageClass(GetStatus.class, TIMEOUT);
            // The only member completes the rollout.
            harness.withReleaseChecks(checks -> checks.onRaftStatus(Statuses.follower(new LogPosition(1, 1))));
            assertEquals(1, snapshotIndex(harness));
            harness.notices.tell(new SnapshotEnded(Optional.empty()));
            harness.committed(harness.entryOf(1, "later"));

            harness.withReleaseChecks(checks -> {
                checks.versions.onOtherStateVersion("Late", false);
                checks.onPartsChanged();
            });

            assertEquals(2, snapshotIndex(harness));
        }
    }

    /** The rollout is complete while this replica still applies what the previous release has written. */
    @Test
    void oldStatesThatFollowTheSnapshotOfARolloutAreConvertedInTheNextTerm() throws Exception {
        try (ReplicaHarness harness = new ReplicaHarness()) {
            harness.withReleaseChecks(checks -> checks.versions.onOtherStateVersion("Old", false));
            harness.raft.expectMessageClass(GetStatus.class, TIMEOUT);
            harness.withReleaseChecks(checks -> checks.onRaftStatus(Statuses.follower(new LogPosition(1, 1))));
            assertEquals(1, snapshotIndex(harness));
            harness.notices.tell(new SnapshotEnded(Optional.empty()));

            harness.withReleaseChecks(checks -> checks.versions.onOtherStateVersion("Old", false));
            harness.committed(harness.entryOf(1, "of the old leader"));
            harness.committed(harness.entryOf(2, "of the new leader"));

            assertEquals(3, snapshotIndex(harness));
        }
    }

    private static long snapshotIndex(ReplicaHarness harness) {
        return harness.raft.expectMessageClass(SnapshotTaken.class, TIMEOUT).index();
    }
}
