package org.uitto.internal.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.internal.settings.LeaderSettings;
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

/** Tests when leadership is transferred, and to which node. */
class LeaderPlacementTest {
    private static final GroupId GROUP = new GroupId("g");
    private static final NodeId A = new NodeId("a");
    private static final NodeId B = new NodeId("b");
    private static final NodeId C = new NodeId("c");
    private static final long SETTLE_SECONDS = 30;
    private static final long COMMIT_INDEX = 100;

    private final Map<GroupId, NodeId> preferred = new HashMap<>(Map.of(GROUP, B));
    private final Map<GroupId, Integer> turns = new HashMap<>();
    private final LeaderPlacement placement = placement(false);

    private LeaderPlacement placement(boolean spread) {
        return new LeaderPlacement(
                new LeaderPlacement.Policy(spread, Duration.ofSeconds(SETTLE_SECONDS), 500), preferred, turns);
    }

    private static PeerStatus peer(NodeId node) {
        return peer(node, Mode.REPLICATE, Standing.COUNTS, COMMIT_INDEX, 10);
    }

    private static PeerStatus peer(NodeId node, Mode mode, Standing standing, long matchIndex, long heardMillisAgo) {
        return new PeerStatus(
                node, matchIndex, matchIndex + 1, mode, standing, COMMIT_INDEX - matchIndex, heardMillisAgo, 0, 0);
    }

    private static GroupStatus leading(GroupId group, NodeId self, long term, PeerStatus... peers) {
        return status(group, self, Role.LEADER, term, 0, Optional.empty(), peers);
    }

    private static GroupStatus status(
            GroupId group,
            NodeId self,
            Role role,
            long term,
            long configurationIndex,
            Optional<NodeId> transferTarget,
            PeerStatus... peers) {
        LogPosition last = new LogPosition(term, COMMIT_INDEX);
        return new GroupStatus(
                group,
                self,
                1,
                role,
                term,
                Optional.empty(),
                Optional.empty(),
                new LogStatus(LogPosition.ZERO, last, COMMIT_INDEX, COMMIT_INDEX, Optional.empty(), 0, 0),
                new DiskStatus(0, 0, 0),
                Configuration.of(List.of(A, B, C)),
                configurationIndex,
                List.of(peers),
                transferTarget,
                false,
                Optional.empty(),
                ProtocolVersion.FIRST,
                false);
    }

    private Optional<NodeId> at(long seconds, GroupStatus status) {
        return placement.successor(status, Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    @DisplayName("G7 leadership moves to the preferred node once it has been eligible for long enough")
    void transfersToThePreferredNodeOnceItHasSettled() {
        GroupStatus status = leading(GROUP, A, 1, peer(B), peer(C));

        assertEquals(Optional.empty(), at(0, status));
        assertEquals(Optional.empty(), at(SETTLE_SECONDS - 1, status));
        assertEquals(Optional.of(B), at(SETTLE_SECONDS, status));
    }

    @Test
    @DisplayName("G7 a flapping preferred node does not get leadership")
    void doesNotTransferToAFlappingNode() {
        GroupStatus up = leading(GROUP, A, 1, peer(B), peer(C));
        GroupStatus away = leading(GROUP, A, 1, peer(B, Mode.REPLICATE, Standing.COUNTS, COMMIT_INDEX, 700), peer(C));

        for (long second = 0; second < 20 * SETTLE_SECONDS; second += SETTLE_SECONDS) {
            assertEquals(Optional.empty(), at(second, up));
            assertEquals(Optional.empty(), at(second + SETTLE_SECONDS - 1, away));
        }
    }

    @Test
    @DisplayName("G7 leadership is not transferred to a lagging, probed or non-voting node")
    void leadershipIsHandedToCaughtUpVotersOnly() {
        List<PeerStatus> unfit = List.of(
                peer(B, Mode.REPLICATE, Standing.COUNTS, COMMIT_INDEX - 1, 10),
                peer(B, Mode.PROBE, Standing.COUNTS, COMMIT_INDEX, 10),
                peer(B, Mode.SNAPSHOT, Standing.COUNTS, COMMIT_INDEX, 10),
                peer(B, Mode.REPLICATE, Standing.RESTARTED, COMMIT_INDEX, 10),
                peer(B, Mode.REPLICATE, Standing.NEWCOMER, COMMIT_INDEX, 10),
                peer(B, Mode.REPLICATE, Standing.FORGETFUL, COMMIT_INDEX, 10));

        for (PeerStatus b : unfit) {
            GroupStatus status = leading(GROUP, A, 1, b, peer(C));
            assertEquals(Optional.empty(), at(0, status));
            assertEquals(Optional.empty(), at(10 * SETTLE_SECONDS, status), b.toString());
        }
    }

    @Test
    @DisplayName("G3 G7 nothing is moved while a configuration or another transfer is pending")
    void nothingIsMovedWhileSomethingIsPending() {
        PeerStatus[] peers = {peer(B), peer(C)};
        GroupStatus changing = status(GROUP, A, Role.LEADER, 1, COMMIT_INDEX + 1, Optional.empty(), peers);
        GroupStatus handingOver = status(GROUP, A, Role.LEADER, 1, 0, Optional.of(C), peers);

        for (GroupStatus pending : List.of(changing, handingOver)) {
            assertEquals(Optional.empty(), at(0, pending));
            assertEquals(Optional.empty(), at(10 * SETTLE_SECONDS, pending));
        }
    }

    @Test
    void aFollowerTransfersNothing() {
        GroupStatus following = status(GROUP, A, Role.FOLLOWER, 1, 0, Optional.empty());

        assertEquals(Optional.empty(), at(0, following));
        assertEquals(Optional.empty(), at(10 * SETTLE_SECONDS, following));
    }

    @Test
    void thePreferredNodeKeepsTheLead() {
        GroupStatus status = leading(GROUP, B, 1, peer(A), peer(C));

        assertEquals(Optional.empty(), at(0, status));
        assertEquals(Optional.empty(), at(10 * SETTLE_SECONDS, status));
    }

    @Test
    @DisplayName("G7 the delay doubles each time that leadership returns immediately")
    void doublesTheDelayEachTimeLeadershipReturns() {
        long second = 0;
        long expectedWait = SETTLE_SECONDS;
        for (int term = 1; term <= 10; term++) {
            GroupStatus status = leading(GROUP, A, term, peer(B), peer(C));
            assertEquals(Optional.empty(), at(second, status));
            assertEquals(Optional.empty(), at(second + expectedWait - 1, status), "term " + term);
            assertEquals(Optional.of(B), at(second + expectedWait, status), "term " + term);

            second += expectedWait + 1; // B leads for a second, and then A again.
            expectedWait = Math.min(2 * expectedWait, 64 * SETTLE_SECONDS);
        }
    }

    @Test
    @DisplayName("G7 the backoff also works with a long check interval")
    void backsOffEvenWithALongCheckInterval() {
        long interval = 60;
        LeaderPlacement seldom = new LeaderPlacement(
                new LeaderSettings(false, Duration.ofSeconds(interval), Duration.ofSeconds(5)).policy(500),
                preferred,
                turns);
        long attempts = 0;
        for (long look = 0; look < 1000; look++) { // B returns leadership immediately each time.
            GroupStatus status = leading(GROUP, A, attempts + 1, peer(B), peer(C));
            attempts += seldom.successor(status, TimeUnit.SECONDS.toNanos(look * interval))
                            .isPresent()
                    ? 1
                    : 0;
        }

        assertTrue(attempts < 50, attempts + " times");
    }

    @Test
    @DisplayName("G2 G7 a failed transfer is retried with a doubled delay")
    void retriesAFailedTransferWithBackoff() {
        GroupStatus status = leading(GROUP, A, 1, peer(B), peer(C));
        at(0, status);
        assertEquals(Optional.of(B), at(SETTLE_SECONDS, status));

        at(SETTLE_SECONDS + 1, status);

        assertEquals(Optional.of(B), at(2 * SETTLE_SECONDS + 1, status));
        at(2 * SETTLE_SECONDS + 2, status);
        assertEquals(Optional.empty(), at(4 * SETTLE_SECONDS + 1, status));
        assertEquals(Optional.of(B), at(4 * SETTLE_SECONDS + 2, status));
    }

    @Test
    void withoutAPreferredNodeNothingIsMoved() {
        preferred.clear();
        GroupStatus status = leading(GROUP, A, 1, peer(B), peer(C));

        assertEquals(Optional.empty(), at(0, status));
        assertEquals(Optional.empty(), at(10 * SETTLE_SECONDS, status));
    }

    @Test
    @DisplayName("G7 round-robin placement chooses the same leader on every node")
    void assignsLeadersRoundRobin() {
        preferred.clear();
        List<NodeId> expected = List.of(B, C, A, B);
        for (int turn = 1; turn <= expected.size(); turn++) {
            GroupId group = new GroupId("group-" + turn);
            turns.put(group, turn);
            for (List<NodeId> nodes : List.of(List.of(A, B, C), List.of(B, C, A), List.of(C, A, B))) {
                GroupStatus status = leading(group, nodes.get(0), 1, peer(nodes.get(1)), peer(nodes.get(2)));
                LeaderPlacement looking = placement(false);
                looking.successor(status, 0);

                assertEquals(
                        expected.get(turn - 1),
                        looking.successor(
                                        status,
                                        Duration.ofSeconds(SETTLE_SECONDS).toNanos())
                                .orElse(nodes.get(0)));
            }
        }
    }

    /** Returns a copy of {@code status} with other voters. */
    private static GroupStatus on(List<NodeId> voters, GroupStatus status) {
        return new GroupStatus(
                status.group(),
                status.node(),
                status.incarnation(),
                status.role(),
                status.term(),
                status.votedFor(),
                status.leader(),
                status.log(),
                status.disk(),
                Configuration.of(voters),
                status.configurationIndex(),
                status.peers(),
                status.transferTarget(),
                status.quiescent(),
                status.trouble(),
                ProtocolVersion.FIRST,
                false);
    }

    @Test
    @DisplayName("G7 round-robin placement is disabled if groups have different voters")
    void skipsRoundRobinIfGroupsHaveDifferentVoters() {
        preferred.clear();
        GroupId other = new GroupId("more-" + GROUP);
        turns.put(new GroupId("of-another-type"), 3);
        at(0, on(List.of(B), status(new GroupId("of-another-type"), A, Role.FOLLOWER, 1, 0, Optional.empty())));
        turns.put(GROUP, 1);
        turns.put(other, 2);
        GroupStatus led = leading(GROUP, A, 1, peer(B), peer(C));
        GroupStatus elsewhere =
                on(List.of(B, C, new NodeId("d")), status(other, A, Role.FOLLOWER, 1, 0, Optional.empty()));

        at(0, led);
        at(0, elsewhere);

        assertEquals(Optional.empty(), at(SETTLE_SECONDS, led));
        at(SETTLE_SECONDS, status(other, A, Role.FOLLOWER, 1, 0, Optional.empty()));
        at(SETTLE_SECONDS, led);
        assertEquals(Optional.of(B), at(2 * SETTLE_SECONDS, led), "all groups have the same voters again");
    }

    @Test
    @DisplayName("G7 with spreading, all nodes choose the same leader and each node gets its share")
    void spreadsLeadersEvenlyAndConsistently() {
        preferred.clear();
        Map<NodeId, Integer> led = new HashMap<>();
        for (int i = 0; i < 300; i++) {
            GroupId group = new GroupId("group-" + i);
            NodeId fromA = finalLeader(group, A, B, C);
            assertEquals(fromA, finalLeader(group, B, A, C));
            assertEquals(fromA, finalLeader(group, C, A, B));
            led.merge(fromA, 1, Integer::sum);
        }

        assertTrue(led.values().stream().allMatch(count -> count > 70 && count < 130), led.toString());
    }

    private NodeId finalLeader(GroupId group, NodeId leader, NodeId peer, NodeId other) {
        LeaderPlacement spreading = placement(true);
        GroupStatus status = leading(group, leader, 1, peer(peer), peer(other));
        spreading.successor(status, 0);
        return spreading
                .successor(status, Duration.ofSeconds(SETTLE_SECONDS).toNanos())
                .orElse(leader);
    }
}
