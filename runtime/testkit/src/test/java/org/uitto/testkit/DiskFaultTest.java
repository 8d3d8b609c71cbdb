package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus.Role;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.world.DiskConditions;

/** Tests leadership and durability on three nodes whose disks hang or lose unsynced data. */
class DiskFaultTest extends ScriptedGroup {
    @Test
    @DisplayName("H12 a leader whose disk hangs steps down, although its followers are a quorum without it")
    void leaderStepsDownWhenItsDiskHangs() {
        startGroup();
        put(5);
        NodeId stalled = leader();

        world.disks().of(stalled).stall();
        done(new RegisterModel.Put("key6", "value6"));
        await("another leader", () -> hasLeader() && !leader().equals(stalled));
        world.runFor(LONG);

        assertNotEquals(stalled, leader());
        assertHas(6);
        world.disks().of(stalled).release();
        awaitFollower(stalled);
        assertVoteCounts(stalled);
        assertHas(6);
    }

    @Test
    @DisplayName("H13 a follower whose disk hangs blocks neither the leader nor the other follower")
    void hangingFollowerDiskDoesNotBlockTheGroup() {
        startGroup();
        put(5);
        NodeId leader = leader();
        NodeId stalled = follower();

        world.disks().of(stalled).stall();
        put(80);
        world.runFor(LONG);

        assertEquals(leader, leader());
        world.disks().of(stalled).release();
        awaitFollower(stalled);
        assertVoteCounts(stalled);
        assertHas(80);
    }

    @Test
    @DisplayName("H14 slow disks on all nodes cause no election, and only delay acknowledgements")
    void slowDisksCauseNoElection() {
        startGroup();
        put(5);
        NodeId leader = leader();
        long term = status(leader).group().term();

        // Longer than the longest time between two heartbeats, as long as the shortest election timeout.
        ALL.forEach(node -> world.disks().of(node).conditions(syncTakes(Duration.ofMillis(250))));
        put(40);
        world.runFor(LONG);

        assertEquals(leader, leader());
        assertEquals(term, status(leader).group().term());
        assertHas(40);
    }

    @Test
    @DisplayName("H14 A14 an election on slow disks ends after a few terms, although each vote waits for its write")
    void electionOnSlowDisksCompletes() {
        startGroup();
        put(5);
        NodeId lost = leader();
        long term = status(lost).group().term();

        ALL.forEach(node -> world.disks().of(node).conditions(syncTakes(Duration.ofMillis(250))));
        world.node(lost).kill();
        await("another leader", this::hasLeader);
        put(20);
        world.runFor(LONG);

        NodeId leader = leader();
        assertTrue(status(leader).group().term() <= term + 3, statuses::toString);
        assertHas(20);
    }

    private static DiskConditions syncTakes(Duration time) {
        return new DiskConditions(time.toNanos(), time.toNanos() + 1, 0, 0, 0);
    }

    @Test
    @DisplayName("H6 acknowledged writes survive a power loss of all nodes during a partition")
    void acknowledgedWritesSurviveATotalPowerLoss() {
        startGroup();
        put(20);
        NodeId cutOff = leader();
        world.network().isolate(cutOff);
        put(40);

        // All nodes lose their unsynced data at once.
        List<NodeId> others = ALL.stream().filter(node -> !node.equals(cutOff)).toList();
        executeAsync(new RegisterModel.Put("late", "perhaps"));
        ALL.forEach(node -> world.node(node).kill());
        ALL.forEach(this::start);
        await("a leader on the side of the two", () -> others.stream().anyMatch(node -> role(node) == Role.LEADER));
        assertHas(40);

        world.network().rejoin(cutOff);
        awaitFollower(cutOff);
        assertVoteCounts(cutOff);
        assertHas(40);
    }
}
