package org.uitto.internal.admin;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.role.DiskStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.LogStatus;
import org.uitto.role.PeerStatus;

/** Tests when a search stops waiting for further replies. The voters are a, b and c. */
class LeaderSearchTest {
    private static final long RECENTLY = 50;
    private static final long LONG_AGO = 2_000;

    private static boolean isConclusive(GroupStatus... replies) {
        return LeaderSearch.isConclusive(List.of(replies), Duration.ofMillis(LONG_AGO));
    }

    private static GroupStatus leader(long bMillisAgo, long cMillisAgo) {
        return status("a", Role.LEADER, 2, List.of(peer("b", bMillisAgo), peer("c", cMillisAgo)));
    }

    private static GroupStatus follower(String node, long term) {
        return status(node, Role.FOLLOWER, term, List.of());
    }

    private static PeerStatus peer(String node, long heardMillisAgo) {
        return new PeerStatus(
                new NodeId(node), 0, 1, PeerStatus.Mode.REPLICATE, PeerStatus.Standing.COUNTS, 0, heardMillisAgo, 0, 0);
    }

    private static GroupStatus status(String node, Role role, long term, List<PeerStatus> peers) {
        return new GroupStatus(
                new GroupId("counter"),
                new NodeId(node),
                1,
                role,
                term,
                Optional.empty(),
                Optional.empty(),
                new LogStatus(LogPosition.ZERO, LogPosition.ZERO, 0, 0, Optional.empty(), 0, 0),
                new DiskStatus(0, 0, 0),
                Configuration.of(Map.of(
                        new NodeId("a"), Member.at("a:1"),
                        new NodeId("b"), Member.at("b:1"),
                        new NodeId("c"), Member.at("c:1"))),
                0,
                peers,
                Optional.empty(),
                false,
                Optional.empty(),
                ProtocolVersion.FIRST,
                false);
    }

    @Test
    void waitsOnlyForMembersThatTheLeaderHasRecentlyHeardFrom() {
        assertTrue(isConclusive(leader(RECENTLY, RECENTLY), follower("b", 2), follower("c", 2)));
        assertTrue(isConclusive(leader(RECENTLY, LONG_AGO), follower("b", 2)));
        assertFalse(isConclusive(leader(RECENTLY, RECENTLY), follower("b", 2)));
    }

    @Test
    void waitsWhileTheLeaderMayHaveBeenReplaced() {
        assertFalse(isConclusive(leader(LONG_AGO, LONG_AGO)));
        assertFalse(isConclusive(leader(RECENTLY, LONG_AGO), follower("b", 2), follower("c", 3)));
        assertFalse(isConclusive(follower("b", 2), follower("c", 2)));
        assertFalse(isConclusive());
    }
}
