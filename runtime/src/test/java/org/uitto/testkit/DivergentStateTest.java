package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.behavior.InterceptedBehavior;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.support.StateCorruptor;

/** A replica whose state has diverged is detected within seconds, and gets the state of the majority. */
class DivergentStateTest extends ScriptedGroup {
    private static final Duration REPAIRED_WITHIN = Duration.ofSeconds(10);

    private final StateCorruptor states = new StateCorruptor();

    @BeforeEach
    void compareStates() {
        cluster.compareStates();
    }

    @Override
    void start(NodeId node) {
        cluster.start(node, new InterceptedBehavior<>(new ReplicatedRegisters(), states.on(node)));
    }

    private boolean replicasAgree() {
        List<ReplicaStatus> all = cluster.nodes().stream().map(this::status).toList();
        Set<String> digests = all.stream().map(ReplicaStatus::stateDigest).collect(Collectors.toSet());
        return digests.size() == 1
                && all.stream().map(ReplicaStatus::appliedIndex).distinct().count() == 1
                && all.stream().allMatch(status -> status.group().trouble().isEmpty());
    }

    private void diverge(NodeId node) {
        states.corrupt(node);
        done(new RegisterModel.Put("spoiled", "on " + node));
        await(node + " to have dropped the event", () -> states.corrupted().contains(node));
    }

    @Test
    @DisplayName("a follower that drops an event gets the state of the majority, and keeps it after a restart")
    void divergedFollowerIsRepaired() {
        startGroup();
        put(5);
        NodeId follower = follower();

        diverge(follower);

        assertTrue(holdsWithin(REPAIRED_WITHIN, this::replicasAgree), () -> "Not repaired: " + statuses);
        world.node(follower).kill();
        start(follower);
        awaitFollower(follower);
        assertTrue(replicasAgree(), () -> "Diverged again after recovery: " + statuses);
    }

    @Test
    @DisplayName("a leader that drops an event transfers leadership, and the event is restored")
    void divergedLeaderIsRepaired() {
        startGroup();
        put(5);
        NodeId before = leader();

        diverge(before);

        assertTrue(holdsWithin(REPAIRED_WITHIN, this::replicasAgree), () -> "Not repaired: " + statuses);
        assertEquals("on " + before, done(new RegisterModel.Get("spoiled")));
        assertHas(5);
    }

    @Test
    @DisplayName("divergence is detected under continuous writes and crashes")
    void divergenceIsRepairedUnderLoad() {
        startGroup();
        NodeId follower = follower();
        states.corrupt(follower);
        for (int round = 0; round < 20; round++) {
            put(10);
            if (round == 10) {
                NodeId leader = leader();
                world.node(leader).kill();
                start(leader);
            }
        }

        assertEquals(Set.of(follower), states.corrupted());
        assertTrue(holdsWithin(REPAIRED_WITHIN, this::replicasAgree), () -> "Not repaired: " + statuses);
        assertHas(10);
    }

    @Test
    @DisplayName("while one of three nodes is down, there is no majority to decide which state is correct")
    void repairWaitsForAMajority() {
        startGroup();
        put(5);
        NodeId away = follower();
        world.node(away).kill();
        NodeId other = follower();

        diverge(other);

        await(
                "both to report it",
                () -> List.of(other, leader()).stream()
                        .allMatch(node -> status(node).group().trouble().isPresent()));
        start(away);
        awaitFollower(away);
        done(new RegisterModel.Put("more", "writes"));
        assertTrue(holdsWithin(REPAIRED_WITHIN, this::replicasAgree), () -> "Not repaired: " + statuses);
    }

    @Test
    @DisplayName("the consistency check writes nothing in an idle group")
    void checkWritesNothingInAnIdleGroup() {
        startGroup();
        put(5);
        await("a first comparison", () -> {
            world.runFor(Duration.ofSeconds(1));
            return replicasAgree();
        });
        long lastIndex = status(leader()).appliedIndex();

        world.runFor(Duration.ofMinutes(1));

        assertEquals(lastIndex, status(leader()).appliedIndex());
    }
}
