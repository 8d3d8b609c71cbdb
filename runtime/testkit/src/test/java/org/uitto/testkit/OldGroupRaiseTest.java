package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.testkit.internal.run.ReplicatedRegisters;

/** Tests how nodes open a group that an earlier release has left below {@link ProtocolVersion#OLDEST}. */
class OldGroupRaiseTest extends ScriptedGroup {
    private static final int STORED = 5;
    private static final Duration SEVERAL_ELECTIONS = Duration.ofSeconds(5);

    /** Kills the next leader so long after its election, or all nodes if it is odd. */
    private @Nullable Duration killAfter;

    @Override
    void beforeApplying(NodeId node, Transition decision) {
        if (killAfter != null && decision.next() instanceof Leader) {
            List<NodeId> victims = killAfter.toMillis() % 2 == 0 ? List.of(node) : ALL;
            victims.forEach(victim -> world.after(killAfter, world.node(victim)::kill));
            killAfter = null;
        }
    }

    /** Starts the group with nodes that support versions up to {@code supported}, and writes {@code count} keys. */
    private void startOldGroup(int supported, int count) {
        cluster.settings().initialVersion(STORED);
        ALL.forEach(node -> cluster.settings().update(node, supported));
        startGroup();
        put(count);
        assertEquals(STORED, agreed());
    }

    private void restart(NodeId node, int supported) {
        world.node(node).kill();
        cluster.settings().update(node, supported);
        start(node);
    }

    private void updateAll() {
        ALL.forEach(node -> world.node(node).kill());
        ALL.forEach(node -> restart(node, ProtocolVersion.PRESENT));
    }

    private int agreed() {
        return cluster.invariants().committedConfiguration().version();
    }

    private void awaitRaised(List<NodeId> nodes) {
        for (NodeId node : nodes) {
            await(node + " to have a snapshot on the new version", () -> {
                GroupStatus group = status(node).group();
                return group.configuration().version() == ProtocolVersion.OLDEST
                        && group.log().snapshot().map(LogPosition::index).orElse(0L) >= group.configurationIndex();
            });
            assertTrue(status(node).group().trouble().isEmpty());
        }
        assertEquals(ProtocolVersion.OLDEST, agreed());
    }

    @ParameterizedTest(name = "with {0} keys")
    @ValueSource(ints = {3, 60})
    void theFirstElectionRaisesTheGroup(int count) {
        startOldGroup(STORED, count);

        updateAll();

        awaitRaised(ALL);
        assertHas(count);
    }

    @ParameterizedTest(name = "a kill {0} ms after the election")
    @ValueSource(ints = {0, 1, 2, 3, 6, 9, 20, 55})
    void losesNothingThroughAKillAroundTheRaise(int millis) {
        startOldGroup(STORED, 5);
        updateAll();
        killAfter = Duration.ofMillis(millis);

        await("the kill", () -> !ALL.stream().allMatch(node -> world.node(node).isUp()));
        ALL.stream().filter(node -> !world.node(node).isUp()).forEach(this::start);

        awaitRaised(ALL);
        assertHas(5);
    }

    @ParameterizedTest(name = "among nodes that support version {0}")
    @ValueSource(ints = {STORED, ProtocolVersion.EIGHTH})
    void aSingleUpdatedNodeAppliesNothingReportsWhyAndCanGoBack(int supported) {
        startOldGroup(supported, 5);

        restart(N1, ProtocolVersion.PRESENT);
        put(7);
        world.runFor(SEVERAL_ELECTIONS);

        ReplicaStatus refused = status(N1);
        String reason = refused.group().trouble().orElseThrow();
        assertTrue(reason.contains("is on protocol version 5 (n2 declares " + supported), reason);
        assertTrue(reason.contains("run \"upgrade\"; or update all nodes"), reason);
        assertEquals(0, refused.appliedIndex());
        assertEquals(STORED, agreed());

        restart(N1, supported);
        awaitFollower(N1);
        assertVoteCounts(N1);
        assertHas(7);
    }

    @Test
    void aMajorityRaisesTheGroupAndANodeOfTheLastReleaseFollows() {
        startOldGroup(ProtocolVersion.EIGHTH, 5);
        NodeId last = leader();
        List<NodeId> updated = ALL.stream().filter(node -> !node.equals(last)).toList();

        updated.forEach(node -> restart(node, ProtocolVersion.PRESENT));

        awaitRaised(updated);
        awaitFollower(last);
        assertVoteCounts(last);
        assertHas(5);
    }

    @Test
    void anOlderNodeIsLeftOutUntilItIsUpdated() {
        startOldGroup(STORED, 5);
        ALL.forEach(node -> world.node(node).kill());
        cluster.startWithForeignData(N3, ReplicatedRegisters::new, _ -> {});

        List.of(N1, N2).forEach(node -> restart(node, ProtocolVersion.PRESENT));
        awaitRaised(List.of(N1, N2));
        put(7);
        assertEquals(STORED, status(N3).group().configuration().version());

        restart(N3, ProtocolVersion.PRESENT);
        awaitRaised(List.of(N3));
        assertHas(7);
    }

    @Test
    void aNewGroupStartsWithTheOldestVersionIfALowerOneIsWanted() {
        cluster.settings().initialVersion(STORED);

        startGroup();
        put(1);

        assertEquals(ProtocolVersion.OLDEST, agreed());
        assertEquals(Map.of(), compactedAt, "nothing had to be raised");
    }
}
