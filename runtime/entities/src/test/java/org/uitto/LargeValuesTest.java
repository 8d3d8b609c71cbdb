package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.backup.BackupReport;
import org.uitto.backup.Backups.Wanted;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;

/**
 * Tests commands, events, replies and states of 8 MiB with a message size limit of 240 KiB, alongside small commands.
 */
@Tag("long")
@Timeout(240)
class LargeValuesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int LARGE = 8 << 20;

    @TempDir
    private Path folder = Path.of("");

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static <Command, T> CompletionStage<T> ask(
            ActorSystem<?> system, ActorRef<Command> actor, Function<ActorRef<T>, Command> command) {
        return AskPattern.ask(actor, command, TIMEOUT, system.scheduler());
    }

    private static String value(int number) {
        return Integer.toString(number).repeat(LARGE);
    }

    private static CompletionStage<Integer> put(ActorSystem<?> system, int number) {
        ActorRef<LargeValueStore.Command> shelf = Raft.get(system).ref(LargeValueStore.Command.class, "shelf");
        return ask(system, shelf, replyTo -> new LargeValueStore.Put("key" + number, value(number), replyTo));
    }

    private static String refusal(CompletionStage<?> refused) {
        ExecutionException failure = assertThrows(ExecutionException.class, () -> joined(refused));
        return assertInstanceOf(ReplicationException.Rejected.class, failure.getCause())
                .toString();
    }

    private void startNode(LoopbackCluster cluster, String node) {
        ActorSystem<Void> system = cluster.startNode(node, """
                uitto.journal { directory = "%s", segment-size = 16 MiB, reserve = 1 MiB }
                """.formatted(folder.resolve(node)));
        Raft.get(system).start(ReplicatedActor.of("shelf", LargeValueStore::new));
        Raft.get(system).start(ReplicatedActor.of("count", Counter::new));
    }

    /** Sends small commands one at a time until {@code isOver} is set. */
    private static CompletionStage<Integer> count(ActorSystem<?> system, AtomicBoolean isOver, AtomicInteger counted) {
        ActorRef<Counter.Command> counter = Raft.get(system).ref(Counter.Command.class, "count");
        return LargeValuesTest.<Counter.Command, Long>ask(system, counter, replyTo -> new Counter.Increment(1, replyTo))
                .thenCompose(value -> {
                    assertEquals(counted.incrementAndGet(), value);
                    return isOver.get()
                            ? java.util.concurrent.CompletableFuture.completedFuture(counted.get())
                            : count(system, isOver, counted);
                });
    }

    @Test
    void replicatesAndReadsLargeValuesAlongsideSmallCommands() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(
                ConfigFactory.parseString(LoopbackCluster.UNHURRIED + LargeValueStore.REGISTRATIONS),
                NODES.toArray(String[]::new))) {
            NODES.forEach(node -> startNode(cluster, node));
            ActorSystem<Void> client = cluster.startClient("client");
            ActorRef<LargeValueStore.Command> shelf = Raft.get(client).ref(LargeValueStore.Command.class, "shelf");
            TestProbe<Object> probe = TestProbe.create(client);
            assertEquals(LARGE, joined(put(client, 1)));

            AtomicBoolean isOver = new AtomicBoolean();
            AtomicInteger counted = new AtomicInteger();
            CompletionStage<Integer> counting = count(client, isOver, counted);
            assertEquals(LARGE, joined(put(client, 2)));
            cluster.stop("c");
            assertEquals(LARGE, joined(put(client, 3)));
            assertEquals(LARGE, joined(put(cluster.system("a"), 4)));
            assertEquals(LARGE, joined(put(cluster.system("b"), 5)));
            startNode(cluster, "c");

            probe.awaitAssert(TIMEOUT, () -> {
                for (int number = 1; number <= 5; number++) {
                    String key = "key" + number;
                    String found = joined(Raft.get(cluster.system("c"))
                            .<LargeValueStore.Command, String>read(
                                    "shelf",
                                    Consistency.local(),
                                    replyTo -> new LargeValueStore.Get(key, replyTo),
                                    TIMEOUT));
                    assertTrue(found.equals(value(number)), key + " on the restarted node");
                }
                return null;
            });
            assertTrue(joined(LargeValuesTest.<LargeValueStore.Command, String>ask(
                            client, shelf, replyTo -> new LargeValueStore.Get("key5", replyTo)))
                    .equals(value(5)));
            assertTrue(joined(Raft.get(client)
                            .<LargeValueStore.Command, String>read(
                                    "shelf",
                                    Consistency.local(),
                                    replyTo -> new LargeValueStore.Get("key1", replyTo),
                                    TIMEOUT))
                    .equals(value(1)));
            assertTrue(
                    joined(LargeValuesTest.<LargeValueStore.Command, String>ask(
                                    client, shelf, replyTo -> new LargeValueStore.Swap("key1", "", replyTo)))
                            .equals(value(1)),
                    "the reply to a command that persists an event");

            int before = counted.get();
            isOver.set(true);
            assertTrue(joined(counting) >= before && before > 100, before + " small commands");
            checkLimit(client, shelf);
            checkEventsAndBackup(client);
        }
    }

    private static void checkLimit(ActorSystem<?> client, ActorRef<LargeValueStore.Command> shelf) {
        String tooLarge = "x".repeat(10 << 20);
        assertTrue(refusal(LargeValuesTest.<LargeValueStore.Command, Integer>ask(
                        client, shelf, replyTo -> new LargeValueStore.Put("key", tooLarge, replyTo)))
                .contains("9437184 are allowed (uitto.pieces.max-bytes)"));
        assertTrue(refusal(LargeValuesTest.<LargeValueStore.Command, String>ask(
                        client, shelf, replyTo -> new LargeValueStore.Swap("key2", value(6), replyTo)))
                .contains("9437184 are allowed (uitto.pieces.max-bytes)"));
    }

    private void checkEventsAndBackup(ActorSystem<?> client) throws Exception {
        List<Integer> lengths = joined(Events.of(client)
                .currentEvents(LargeValueStore.Stored.class, "shelf", EventOffset.NONE)
                .map(envelope -> envelope.event().value().length())
                .runWith(Sink.seq(), client));
        List<Integer> expected = new ArrayList<>(List.of(LARGE, LARGE, LARGE, LARGE, LARGE));
        expected.add(0);
        assertEquals(expected, lengths);
        BackupReport backup = joined(Raft.get(client)
                .operations()
                .backups()
                .make(new Wanted(List.of(), folder.resolve("backup"), Optional.empty(), TIMEOUT)));
        assertTrue(backup.failed().isEmpty(), backup::toString);
    }
}
