package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.support.StateCorruptor;

/** A replica whose state has diverged is detected within seconds, and gets the state of the majority. */
class DivergentStateTest extends ScriptedGroup {
    private static final Duration REPAIRED_WITHIN = Duration.ofSeconds(10);

    private final StateCorruptor states = new StateCorruptor();

    @BeforeEach
    void compareStates() {
        cluster.settings().comparesStates(true);
    }

    @Override
    void start(NodeId node) {
        startCorruptible(node, states);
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

    private boolean isRejected(RegisterModel.Input input) {
        CompletableFuture<String> reply = executeAsync(input).toCompletableFuture();
        await("a reply", reply::isDone);
        return reply.handle((_, failure) -> String.valueOf(failure).contains("no state has a majority"))
                .join();
    }

    /** Stops a follower, which it returns, and makes the leader diverge from the other. */
    private NodeId dispute() {
        startGroup();
        put(5);
        NodeId away = follower();
        world.node(away).kill();
        diverge(leader());
        world.runFor(Duration.ofSeconds(2));
        return away;
    }

    @Test
    void aDisputedLeaderRejectsCommandsUntilAMajorityAgrees() {
        NodeId away = dispute();
        NodeId divergent = leader();

        var early = executeAsync(new RegisterModel.Get("spoiled")).toCompletableFuture();
        world.runFor(LONG);
        assertTrue(early.isCompletedExceptionally(), "no reply while the third checksum is awaited");
        assertTrue(isRejected(new RegisterModel.Get("spoiled")));
        assertTrue(isRejected(new RegisterModel.Put("key1", "rejected")));
        start(away);

        assertEquals("on " + divergent, done(new RegisterModel.Get("spoiled")));
        assertHas(5);
    }

    @Test
    void frequentComparisonsDoNotHideADispute() {
        dispute();

        assertTrue(IntStream.range(0, 10).anyMatch(second -> {
            world.runFor(Duration.ofSeconds(1));
            return isRejected(new RegisterModel.Put("second", "number " + second));
        }));
    }

    @Test
    void aDisputeEndsWhenOneMemberIsLeft() {
        NodeId away = dispute();
        world.runFor(LONG);
        assertTrue(isRejected(new RegisterModel.Get("key1")));

        cluster.changeMembers(
                leader(),
                MembershipChange.NONE.removing(away).removing(follower()),
                system.system().ignoreRef());
        world.runFor(LONG);

        assertFalse(isRejected(new RegisterModel.Get("key1")));
        assertHas(5);
    }

    @Test
    void aDisputeOfAllReplicasIsComparedAgainUntilTwoAreRebuilt() {
        startGroup();
        put(5);
        NodeId kept = leader();
        List<NodeId> others = ALL.stream().filter(node -> !node.equals(kept)).toList();
        for (NodeId node : others) {
            states.corrupt(node);
            done(new RegisterModel.Put(node.value(), "value"));
            await("the divergence", () -> states.corrupted().contains(node));
        }
        world.runFor(LONG);
        assertTrue(isRejected(new RegisterModel.Get("key1")));
        long index = status(kept).appliedIndex();
        await("two more comparisons", () -> status(kept).appliedIndex() >= index + 2);

        for (NodeId node : others) {
            world.node(node).kill();
            world.disks().of(node).wipe();
            cluster.invariants().onDataLoss(node);
            start(node);
            awaitFollower(node);
        }

        await("equal states", this::replicasAgree);
        assertHas(5);
    }
}
