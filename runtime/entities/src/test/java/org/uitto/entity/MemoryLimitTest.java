package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.await;

import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.NodeId;
import org.uitto.metrics.UittoMetrics;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.MemoryLimitExempt;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.ReplicationException.MemoryLimitReached;
import org.uitto.replicated.state.DurableStateBehavior;

/** A follower with a low memory limit, and leaders without one. All share the heap of the test. */
@Timeout(120)
@Tag("thorough")
class MemoryLimitTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final EntityTypeKey<Resize> LISTS = EntityTypeKey.create(Resize.class, "Lists");
    private static final EntityTypeKey<Resize> DURABLE = EntityTypeKey.create(Resize.class, "DurableLists");
    private static final List<String> GROUPS = List.of("single", "durable", LISTS.group(), DURABLE.group());

    /** A list with three lines has many rows, although it is smaller than one with four. */
    private static final View<Lines, Integer> SIZES = View.of(
            LISTS,
            "sizes",
            1,
            (_, lines) ->
                    Collections.nCopies(lines.count() == 3 ? 50 : 1, View.row(Key.of(lines.count()), lines.count())));

    /** More lines than the comparison of two states visits, so that their serialized sizes decide. */
    private static final int MANY = 15_000;

    private static final int BALLAST_ARRAY_BYTES = 100_000;

    /** Sets the number of lines, or only reads it if {@code count} is negative. */
    record Resize(int count, boolean isExempt, ActorRef<Integer> replyTo) implements KryoSerializable {}

    sealed interface Event extends KryoSerializable {
        int count();
    }

    record Resized(int count) implements Event {}

    record ExemptResized(int count) implements Event, MemoryLimitExempt {}

    record Line(String text) implements KryoSerializable {}

    record Lines(List<Line> all) implements KryoSerializable {
        static Lines of(int count) {
            List<Line> all = new ArrayList<>();
            while (all.size() < count) {
                all.add(new Line("line"));
            }
            return new Lines(List.copyOf(all));
        }

        int count() {
            return all.size();
        }
    }

    static final class EventSourcedLines extends ReplicatedBehavior<Resize, Event, Lines> {
        @Override
        protected Lines emptyState() {
            return Lines.of(0);
        }

        @Override
        protected CommandHandler<Resize, Event, Lines> commandHandler() {
            return (state, resize) -> resize.count() < 0
                    ? Effect().reply(resize.replyTo(), state.count())
                    : Effect()
                            .persist(
                                    resize.isExempt() ? new ExemptResized(resize.count()) : new Resized(resize.count()))
                            .thenReply(resize.replyTo(), Lines::count);
        }

        @Override
        protected EventHandler<Lines, Event> eventHandler() {
            return (_, event) -> Lines.of(event.count());
        }
    }

    static final class DurableLines extends DurableStateBehavior<Resize, Lines> {
        DurableLines(String id) {
            super(PersistenceId.of("DurableLists", id));
        }

        @Override
        public Lines emptyState() {
            return Lines.of(0);
        }

        @Override
        public org.uitto.replicated.state.CommandHandler<Resize, Lines> commandHandler() {
            return (state, resize) -> resize.count() < 0
                    ? Effect().reply(resize.replyTo(), state.count())
                    : Effect().persist(Lines.of(resize.count())).thenReply(resize.replyTo(), Lines::count);
        }
    }

    private interface Target {
        CompletionStage<Integer> ask(Function<ActorRef<Integer>, Resize> command);

        default int resize(int count) throws Exception {
            return joined(ask(replyTo -> new Resize(count, false, replyTo)));
        }
    }

    private final LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString("""
                    uitto.kryo.registrations {
                      "org.uitto.entity.MemoryLimitTest$Resize" = 7300
                      "org.uitto.entity.MemoryLimitTest$Resized" = 7301
                      "org.uitto.entity.MemoryLimitTest$ExemptResized" = 7302
                      "org.uitto.entity.MemoryLimitTest$Line" = 7303
                      "org.uitto.entity.MemoryLimitTest$Lines" = 7304
                    }
                    """), "a", "b");

    @TempDir
    private Path folder = Path.of("");

    private final List<byte[]> ballast = new ArrayList<>();

    @AfterEach
    void stop() {
        ballast.clear();
        cluster.close();
    }

    @Test
    void aFollowerAtItsLimitStopsOnlyTheGrowthOfItsGroups() throws Exception {
        Runtime runtime = Runtime.getRuntime();
        System.gc();
        long livePercent = (runtime.totalMemory() - runtime.freeMemory()) * 100 / runtime.maxMemory();
        start("a", "off");
        start("b", livePercent + 10 + "%");
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        UittoMetrics.bind(cluster.system("b"), meters);
        List<Target> targets = List.of(actor("single"), entity(LISTS, "1"), actor("durable"), entity(DURABLE, "1"));
        for (Target target : targets) {
            target.resize(5);
        }
        entity(LISTS, "2").resize(1);
        for (String group : GROUPS) {
            await().until(() -> {
                joined(operations().transferLeadership(group, Optional.of(new NodeId("a")), TIMEOUT));
                return status(group).group().leader().equals(Optional.of(new NodeId("a")));
            });
        }

        fillHeapUntil(() -> meters.get("uitto.node.memory.full").gauge().value() == 1);
        for (String group : GROUPS) {
            await().until(() -> {
                // The garbage collections above can cause an election.
                joined(operations().transferLeadership(group, Optional.of(new NodeId("a")), TIMEOUT));
                return status(group).memoryLimit().isPresent();
            });
        }

        assertEquals(1, meters.get("uitto.node.memory.full").gauge().value());
        assertEquals(Optional.empty(), status("single").group().trouble());
        for (Target target : targets) {
            assertRejected(target, 6);
            assertEquals(5, target.resize(-1));
            assertEquals(5, target.resize(5));
            assertEquals(4, target.resize(4));
        }
        assertRejected(entity(LISTS, "new"), 0);
        assertTrue(joined(ClusterSharding.get(cluster.system("b"))
                .entityRefFor(LISTS, "2")
                .delete(TIMEOUT)));
        assertRejected(targets.get(1), 3);
        assertEquals(
                List.of(new ViewRow<>("1", Key.of(4), 4)),
                joined(ClusterSharding.get(cluster.system("b")).query(SIZES).page(10, TIMEOUT))
                        .rows());
        assertEquals(9, joined(targets.get(1).ask(replyTo -> new Resize(9, true, replyTo))));
        assertEquals(MANY, joined(targets.get(0).ask(replyTo -> new Resize(MANY, true, replyTo))));
        assertRejected(targets.get(0), MANY + 1);
        assertEquals(MANY - 1, targets.get(0).resize(MANY - 1));

        ballast.clear();
        System.gc();
        for (String group : GROUPS) {
            await().until(() -> status(group).memoryLimit().isEmpty());
        }

        for (Target target : targets) {
            assertEquals(100, target.resize(100));
        }
    }

    /** No fixed amount is enough, because the objects of earlier tests in this process can be freed at any time. */
    private void fillHeapUntil(BooleanSupplier isFull) throws InterruptedException {
        int arraysPerPercent = (int) (Runtime.getRuntime().maxMemory() / 100 / BALLAST_ARRAY_BYTES);
        for (int percent = 0; !isFull.getAsBoolean(); percent += 2) {
            assertTrue(percent < 50, "The limit is not reached with half of the heap filled");
            while (ballast.size() < (percent + 2) * arraysPerPercent) {
                ballast.add(new byte[BALLAST_ARRAY_BYTES]);
            }
            System.gc();
            Thread.sleep(250); // The node samples the heap every 100 ms.
        }
    }

    private void start(String node, String limit) {
        ActorSystem<Void> system = cluster.startNode(
                node, """
                uitto.memory.limit = %s
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(limit, folder.resolve(node + "/journal"), folder.resolve(node + "/snapshots")));
        Raft.get(system).start(ReplicatedActor.of("single", EventSourcedLines::new));
        Raft.get(system).start(ReplicatedActor.of("durable", () -> new DurableLines("single")));
        ClusterSharding.get(system)
                .init(Entity.of(LISTS, _ -> new EventSourcedLines()).withViews(SIZES));
        ClusterSharding.get(system).init(Entity.of(DURABLE, context -> new DurableLines(context.getEntityId())));
    }

    private Target actor(String name) {
        ActorSystem<?> system = cluster.system("b");
        return command ->
                AskPattern.ask(Raft.get(system).ref(Resize.class, name), command::apply, TIMEOUT, system.scheduler());
    }

    private Target entity(EntityTypeKey<Resize> key, String id) {
        return command ->
                ClusterSharding.get(cluster.system("b")).entityRefFor(key, id).ask(command, TIMEOUT);
    }

    private Operations operations() {
        return Raft.get(cluster.system("b")).operations();
    }

    private ReplicaStatus status(String group) throws Exception {
        return joined(operations().status(group, cluster.contact("a"), TIMEOUT));
    }

    private static void assertRejected(Target target, int count) {
        Throwable failure = assertThrows(ExecutionException.class, () -> target.resize(count))
                .getCause();
        String message = String.valueOf(
                assertInstanceOf(MemoryLimitReached.class, failure).getMessage());
        assertTrue(message.contains("node b has reached uitto.memory.limit"), message);
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get();
    }
}
