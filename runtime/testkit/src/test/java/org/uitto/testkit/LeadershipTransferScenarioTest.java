package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.TransferOutcome.Result;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.world.SimulatedNetwork;

/** Tests leadership transfer on request (thesis §3.10), under load and to nodes that cannot take over. */
class LeadershipTransferScenarioTest extends ScriptedGroup {
    private final AtomicReference<@Nullable ActorRef<TransferOutcome>> outcomes = new AtomicReference<>();
    private final List<TransferOutcome> received = new ArrayList<>();

    private TransferOutcome transfer(NodeId from, Optional<NodeId> target) {
        if (outcomes.get() == null) {
            system.spawn(
                    "outcomes",
                    Behaviors.<TransferOutcome>receiveMessage(outcome -> {
                        received.add(outcome);
                        return Behaviors.same();
                    }),
                    outcomes::set);
            world.runFor(Duration.ofMillis(10));
        }
        received.clear();
        cluster.transferLeadership(from, target, java.util.Objects.requireNonNull(outcomes.get()));
        await("an outcome", () -> !received.isEmpty());
        return received.getFirst();
    }

    @Test
    @DisplayName("G4 the node that is named leads, and no ask fails meanwhile")
    void namedTargetBecomesLeader() {
        startGroup();
        for (int round = 0; round < 10; round++) {
            NodeId before = leader();
            NodeId target = ALL.stream()
                    .filter(node -> !node.equals(before))
                    .skip(round % 2)
                    .findFirst()
                    .orElseThrow();
            List<CompletableFuture<String>> asks = new ArrayList<>();
            for (int i = 0; i < 40; i++) {
                asks.add(executeAsync(new RegisterModel.Put("key" + (i + 1), "value" + (i + 1)))
                        .toCompletableFuture());
            }

            assertEquals(
                    new TransferOutcome(Result.TRANSFERRED, Optional.of(target)),
                    transfer(before, Optional.of(target)));

            assertEquals(target, leader());
            await("all answers", () -> asks.stream().allMatch(CompletableFuture::isDone));
            asks.forEach(CompletableFuture::join);
        }
        assertHas(40);
    }

    @Test
    @DisplayName("without a target, the most up-to-date follower becomes leader")
    void transferWithoutATargetSelectsAFollower() {
        startGroup();
        put(5);
        NodeId before = leader();

        TransferOutcome outcome = transfer(before, Optional.empty());

        assertEquals(Result.TRANSFERRED, outcome.result());
        assertNotEquals(Optional.of(before), outcome.leader());
        assertHas(5);
    }

    @Test
    @DisplayName(
            "G2 a transfer to a down node, an unknown node or the leader itself is refused, as is one sent to a follower")
    void refusesAnIneligibleTarget() {
        startGroup();
        put(5);
        NodeId leader = leader();
        NodeId down = follower();
        world.node(down).kill();
        world.runFor(LONG);

        assertEquals(Result.NO_SUCCESSOR, transfer(leader, Optional.of(down)).result());
        assertEquals(Result.NO_SUCCESSOR, transfer(leader, Optional.of(leader)).result());
        assertEquals(
                Result.NO_SUCCESSOR,
                transfer(leader, Optional.of(new NodeId("n9"))).result());
        assertEquals(Result.NOT_LEADER, transfer(follower(), Optional.empty()).result());
        assertEquals(leader, leader());
    }

    @Test
    @DisplayName("G2 a transfer to a stalled node causes a pause, after which the leader continues")
    void abandonsATransferToAStalledNode() {
        startGroup();
        put(5);
        NodeId leader = leader();
        NodeId target = follower();
        world.disks().of(target).stall(); // It replies to heartbeats, but cannot take over.
        CompletableFuture<String> before =
                executeAsync(new RegisterModel.Put("key6", "value6")).toCompletableFuture();

        assertEquals(new TransferOutcome(Result.ABANDONED, Optional.of(leader)), transfer(leader, Optional.of(target)));

        await("the answer", before::isDone);
        assertEquals(leader, leader());
        assertHas(6);
        world.disks().of(target).release();
    }

    @Test
    @DisplayName("G5 after a transfer times out, a leader that is shutting down transfers to another node")
    void selectsAnotherTargetAfterATimedOutTransfer() {
        startGroup();
        put(5);
        NodeId leader = leader();
        NodeId target = follower();
        world.disks().of(target).stall();
        executeAsync(new RegisterModel.Put("key6", "value6"));
        assertEquals(Result.ABANDONED, transfer(leader, Optional.of(target)).result());

        TransferOutcome outcome = transfer(leader, Optional.empty());

        assertEquals(Result.TRANSFERRED, outcome.result());
        assertNotEquals(Optional.of(target), outcome.leader());
        assertHas(6);
        world.disks().of(target).release();
    }

    @Test
    @DisplayName("G5 repeated transfer requests delay commands by at most one attempt")
    void repeatedRequestsDoNotStarveCommands() {
        startGroup();
        put(5);
        NodeId leader = leader();
        NodeId target = follower();
        transfer(leader, Optional.of(leader)); // Refused; this only creates the actor that receives the outcomes.
        world.disks().of(target).stall();
        executeAsync(new RegisterModel.Put("key6", "value6"));
        world.runFor(Duration.ofMillis(300));
        AtomicBoolean running = new AtomicBoolean(true);
        requestRepeatedly(target, running);

        for (int i = 0; i < 10; i++) {
            long beganNanos = world.nowNanos();
            done(new RegisterModel.Put("key7", "value" + i));
            Duration waited = Duration.ofNanos(world.nowNanos() - beganNanos);
            assertTrue(waited.compareTo(Duration.ofSeconds(1)) < 0, "One attempt takes 500 ms, and this " + waited);
        }
        running.set(false);
        world.disks().of(target).release();
    }

    private void requestRepeatedly(NodeId target, AtomicBoolean running) {
        world.after(Duration.ofMillis(150), () -> {
            if (running.get()) {
                ALL.forEach(node -> cluster.transferLeadership(
                        node, Optional.of(target), java.util.Objects.requireNonNull(outcomes.get())));
                requestRepeatedly(target, running);
            }
        });
    }

    @Test
    @DisplayName("G6 a lost TimeoutNow causes a pause, but no election")
    void lostTimeoutNowCausesNoElection() {
        startGroup();
        put(5);
        NodeId leader = leader();
        NodeId target = follower();
        long term = status(leader).group().term();
        world.runFor(Duration.ofSeconds(1)); // So that the target has caught up, and only TimeoutNow is lost.

        world.network().cut(new SimulatedNetwork.Link(leader, target));

        assertEquals(new TransferOutcome(Result.ABANDONED, Optional.of(leader)), transfer(leader, Optional.of(target)));
        put(10);
        assertEquals(term, status(leader).group().term());
        world.network().healAll();
        awaitFollower(target);
        assertHas(10);
        assertEquals(term, status(leader).group().term());
    }
}
