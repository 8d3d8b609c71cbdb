package org.uitto.laboratory.cluster;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;

/** Evaluation of the status replies of a cluster's nodes. */
class ReplicaStatusesTest {
    private static ReplicaStatus following(String node, String digest) {
        LogPosition last = new LogPosition(1, 9);
        GroupStatus group = new GroupStatus(
                new GroupId("counter"),
                new NodeId(node),
                1,
                Role.FOLLOWER,
                1,
                Optional.empty(),
                Optional.empty(),
                new LogStatus(LogPosition.ZERO, last, 9, 9, Optional.empty(), 0, 100),
                new DiskStatus(0, 0, 9),
                Configuration.UNKNOWN,
                0,
                List.of(),
                Optional.empty(),
                false,
                Optional.empty(),
                ProtocolVersion.FIRST,
                false);
        return new ReplicaStatus(
                group,
                9,
                false,
                1,
                digest,
                FailedEntities.NONE,
                Optional.empty(),
                OldVersions.UNKNOWN,
                List.of(),
                ReleaseStatus.COMPATIBLE,
                List.of());
    }

    @Test
    void sameStateRequiresEqualDigestsFromAllNodes() {
        ReplicaStatus a = following("a", "12");
        ReplicaStatus b = following("b", "12");

        assertFalse(new ReplicaStatuses(3, Map.of("a", a, "b", b)).haveSameState());
        assertTrue(new ReplicaStatuses(3, Map.of("a", a, "b", b, "c", following("c", "12"))).haveSameState());
        assertFalse(new ReplicaStatuses(3, Map.of("a", a, "b", b, "c", following("c", "13"))).haveSameState());
    }
}
