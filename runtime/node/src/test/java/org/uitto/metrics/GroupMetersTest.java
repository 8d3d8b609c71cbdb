package org.uitto.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;
import org.uitto.role.PeerStatus.Mode;
import org.uitto.role.PeerStatus.Standing;

/** Tests the follower lag that a leader reports. */
class GroupMetersTest {
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final long COMMITTED = 5_000_000;
    private static final long IN_FLIGHT = 50_000;

    private static double lag(long matchIndex, Mode mode) {
        long last = COMMITTED + IN_FLIGHT;
        PeerStatus peer = new PeerStatus(B, matchIndex, last + 1, mode, Standing.COUNTS, last - matchIndex, 10, 0, 0);
        GroupStatus leader = new GroupStatus(
                new GroupId("g"),
                A,
                1,
                Role.LEADER,
                7,
                Optional.of(A),
                Optional.of(A),
                new LogStatus(LogPosition.ZERO, new LogPosition(7, last), COMMITTED, last, Optional.empty(), 0, 0),
                new DiskStatus(0, 0, 0),
                Configuration.of(List.of(A, B)),
                0,
                List.of(peer),
                Optional.empty(),
                false,
                Optional.empty(),
                ProtocolVersion.FIRST,
                false);
        return GroupMeters.lag(leader, B);
    }

    @Test
    void lagIsUnknownWhileANewLeaderProbes() {
        assertEquals(Double.NaN, lag(0, Mode.PROBE));
        assertEquals((double) COMMITTED, lag(0, Mode.SNAPSHOT));
    }

    @Test
    void uncommittedEntriesDoNotCountAsLag() {
        assertEquals(0, lag(COMMITTED, Mode.REPLICATE));
        assertEquals(0, lag(COMMITTED + 1, Mode.REPLICATE));
        assertEquals(3, lag(COMMITTED - 3, Mode.REPLICATE));
    }
}
