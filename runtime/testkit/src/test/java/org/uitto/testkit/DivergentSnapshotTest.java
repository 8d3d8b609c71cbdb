package org.uitto.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadResults;
import org.uitto.replicated.internal.protocol.ProxyInput.RepliedLocally;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.support.StateCorruptor;

/** A divergent state gets into a snapshot while a third node is down, so that no majority can replace it. Nothing is written afterwards. */
class DivergentSnapshotTest extends ScriptedGroup {
    private static final RegisterModel.Get GET = new RegisterModel.Get("key");

    private final StateCorruptor states = new StateCorruptor();
    private final AtomicReference<ActorRef<Object>> reader = new AtomicReference<>();
    private final List<Object> values = new ArrayList<>();
    private final List<String> backupObjections = new ArrayList<>();
    private NodeId absent = N1;
    private NodeId divergent = N1;
    private NodeId intact = N1;

    @Override
    void start(NodeId node) {
        startCorruptible(node, states);
    }

    @BeforeEach
    void storeADivergentSnapshot() {
        cluster.settings().comparesStates(true);
        startGroup();
        system.spawn("reader", Behaviors.receiveMessage(this::received), reader::set);
        done(new RegisterModel.Put("key", "old"));
        world.runFor(LONG);
        intact = leader();
        absent = follower();
        world.node(absent).kill();
        divergent = follower();
        states.corrupt(divergent);
        done(new RegisterModel.Put("key", "new"));
        world.runFor(LONG);
        cluster.tellReplica(
                divergent, new ReplicaInput.TakeSnapshot(system.system().ignoreRef()));
        await("the snapshot", () -> compactedAt.containsKey(divergent));
        world.runFor(Duration.ofSeconds(1));
    }

    private Behavior<Object> received(Object message) {
        if (message instanceof ReadResults answers && answers.results().getFirst() instanceof RepliedLocally reply) {
            values.add(reply.reply());
        } else if (message instanceof String objection) {
            backupObjections.add(objection);
        }
        return Behaviors.same();
    }

    private ActorRef<Object> reader() {
        return Objects.requireNonNull(reader.get());
    }

    /** Reads from the divergent node every 50 ms. */
    private void readFor(Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 50) {
            world.runFor(Duration.ofMillis(50));
            var read = new ReplicaInput.LocalCommands(List.of(new ReplicatedRegisters.Execute(GET, reader().narrow())));
            cluster.tellReplica(divergent, new ReplicaInput.ReadBatch(reader().narrow(), 1, 1, 1, read, true, false));
        }
    }

    private String backupObjection() {
        backupObjections.clear();
        cluster.tellReplica(divergent, new ReplicaInput.GetStateError(reader().narrow()));
        await("a reply", () -> !backupObjections.isEmpty());
        return backupObjections.getFirst();
    }

    private void restart(NodeId node) {
        world.node(node).kill();
        start(node);
    }

    @Test
    void theReturnOfTheThirdNodeSettlesTheDispute() {
        readFor(Duration.ofSeconds(1));
        assertEquals(List.of(), values, "a disputed follower redirects reads");

        start(absent);
        readFor(LONG);

        assertEquals(Set.of("new"), Set.copyOf(values));
    }

    /** A follower that has missed no entry finds no comparison in the log by which to verify its snapshot. */
    @Test
    void aRestartStartsAComparisonInAnIdleGroup() {
        start(absent);
        world.runFor(LONG.multipliedBy(3));
        long idleIndex = status(intact).appliedIndex();
        world.runFor(LONG);
        assertEquals(idleIndex, status(intact).appliedIndex());

        restart(divergent);
        world.runFor(LONG);

        assertEquals(idleIndex + 1, status(intact).appliedIndex());
    }

    @Test
    void aRestartDoesNotClearTheDispute() {
        restart(divergent);
        readFor(Duration.ofMillis(200));
        assertNotEquals("", backupObjection());

        readFor(LONG);

        assertEquals(List.of(), values);
        assertTrue(status(divergent).group().trouble().isPresent());
        assertNotEquals("", backupObjection());
    }

    @Test
    void aRestartedFollowerIsRepairedBeforeItAnswersARead() {
        world.node(divergent).kill();
        start(absent);
        world.runFor(LONG);

        start(divergent);
        readFor(LONG);

        assertEquals(Set.of("new"), Set.copyOf(values));
        assertEquals("", backupObjection());
    }

    @Test
    void aRestartedLeaderIsRepairedBeforeItAnswersAReadOrACommand() {
        world.node(intact).kill();
        restart(divergent);
        start(absent); // Its log is shorter, so the divergent node is elected.
        await("its election", () -> hasLeader() && leader().equals(divergent));
        var command = executeAsync(GET).toCompletableFuture();
        readFor(Duration.ofMillis(500));

        start(intact);
        readFor(LONG);

        assertEquals("new", command.getNow("no reply"));
        assertEquals(Set.of("new"), Set.copyOf(values));
    }

    @Test
    void aNodeWithoutAnyPeerAnswersLocalReadsAfterAWhile() {
        world.node(intact).kill();
        restart(divergent);

        readFor(Duration.ofSeconds(4));

        assertEquals(Set.of("old"), Set.copyOf(values));
    }
}
