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
import org.uitto.testkit.internal.run.RegisterStore;
import org.uitto.testkit.internal.support.StateCorruptor;

/** A replica whose state has come to differ from the others' is found within seconds, and gets theirs. */
class SpoiledStateTest extends ScriptedGroup {
    private static final Duration FOUND_WITHIN = Duration.ofSeconds(10);

    private final StateCorruptor states = new StateCorruptor();

    @BeforeEach
    void compareStates() {
        cluster.compareStates();
    }

    @Override
    void start(NodeId node) {
        cluster.start(node, new InterceptedBehavior<>(new RegisterStore(), states.on(node)));
    }

    private boolean areAlike() {
        List<ReplicaStatus> all = cluster.nodes().stream().map(this::status).toList();
        Set<String> digests = all.stream().map(ReplicaStatus::stateDigest).collect(Collectors.toSet());
        return digests.size() == 1
                && all.stream().map(ReplicaStatus::appliedIndex).distinct().count() == 1
                && all.stream().allMatch(status -> status.group().trouble().isEmpty());
    }

    private void spoil(NodeId node) {
        states.corrupt(node);
        done(new RegisterModel.Put("spoiled", "on " + node));
        await(node + " to have forgotten it", () -> states.corrupted().contains(node));
    }

    @Test
    @DisplayName("a follower that forgets an event gets the state of the majority, and has it after a restart too")
    void aFollowerIsMended() {
        startGroup();
        put(5);
        NodeId follower = follower();

        spoil(follower);

        assertTrue(holdsWithin(FOUND_WITHIN, this::areAlike), () -> "Not mended: " + statuses);
        world.node(follower).kill();
        start(follower);
        isFollowerAgain(follower);
        assertTrue(areAlike(), () -> "Spoiled again by its disk: " + statuses);
    }

    @Test
    @DisplayName("a leader that forgets an event hands over, and what was forgotten is there again")
    void aLeaderIsMended() {
        startGroup();
        put(5);
        NodeId before = leader();

        spoil(before);

        assertTrue(holdsWithin(FOUND_WITHIN, this::areAlike), () -> "Not mended: " + statuses);
        assertEquals("on " + before, done(new RegisterModel.Get("spoiled")));
        assertHas(5);
    }

    @Test
    @DisplayName("a state that differs is found while writes go on and on, and nodes die")
    void isFoundUnderLoad() {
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
        assertTrue(holdsWithin(FOUND_WITHIN, this::areAlike), () -> "Not mended: " + statuses);
        assertHas(10);
    }

    @Test
    @DisplayName("while one of three is away nobody can say which of two is right")
    void withoutAMajorityNobodyIsMended() {
        startGroup();
        put(5);
        NodeId away = follower();
        world.node(away).kill();
        NodeId other = follower();

        spoil(other);

        await(
                "both to say so",
                () -> List.of(other, leader()).stream()
                        .allMatch(node -> status(node).group().trouble().isPresent()));
        start(away);
        isFollowerAgain(away);
        done(new RegisterModel.Put("more", "writes"));
        assertTrue(holdsWithin(FOUND_WITHIN, this::areAlike), () -> "Not mended: " + statuses);
    }

    @Test
    @DisplayName("the comparison wakes no group, and keeps none from resting")
    void aGroupAtRestIsLeftAlone() {
        startGroup();
        put(5);
        await("a first comparison", () -> {
            world.runFor(Duration.ofSeconds(1));
            return areAlike();
        });
        long lastIndex = status(leader()).appliedIndex();

        world.runFor(Duration.ofMinutes(1));

        assertEquals(lastIndex, status(leader()).appliedIndex());
    }
}
