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
import org.uitto.log.MembershipChange;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicationException;

/** Commands, events, replies and states of 8 MiB, where a message carries 240 KiB at most, while small commands go on. */
@Tag("long")
@Timeout(240)
class LargeValuesTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final int LARGE = 8 << 20;

    @TempDir
    private Path folder = Path.of("");

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static <Command, T> CompletionStage<T> ask(
            ActorSystem<?> system, ActorRef<Command> actor, Function<ActorRef<T>, Command> command) {
        return AskPattern.ask(actor, command, PATIENCE, system.scheduler());
    }

    private static String value(int number) {
        return Integer.toString(number).repeat(LARGE);
    }

    private static CompletionStage<Integer> put(ActorSystem<?> system, int number) {
        ActorRef<Shelf.Command> shelf = Raft.get(system).ref(Shelf.Command.class, "shelf");
        return ask(system, shelf, replyTo -> new Shelf.Put("key" + number, value(number), replyTo));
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
        Raft.get(system).start(ReplicatedActor.of("shelf", Shelf::new));
        Raft.get(system).start(ReplicatedActor.of("count", Counter::new));
    }

    /** One small command after the other, until it is to end. */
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
    void theyAreWrittenCaughtUpWithAndReadWhileSmallCommandsGoOn() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(
                ConfigFactory.parseString(LoopbackCluster.UNHURRIED + Shelf.REGISTRATIONS),
                NODES.toArray(String[]::new))) {
            NODES.forEach(node -> startNode(cluster, node));
            ActorSystem<Void> client = cluster.startClient("client");
            ActorRef<Shelf.Command> shelf = Raft.get(client).ref(Shelf.Command.class, "shelf");
            assertTrue(refusal(put(client, 1)).contains("131072 are allowed (uitto.proxy.max-command-bytes)"));

            MembershipOutcome agreed = joined(Raft.get(client)
                    .operations()
                    .changeMembers("shelf", MembershipChange.NONE.agreeingOn(2), PATIENCE));
            assertEquals(MembershipOutcome.Result.DONE, agreed.result());
            TestProbe<Object> probe = TestProbe.create(client);
            probe.awaitAssert(PATIENCE, () -> {
                assertEquals(LARGE, joined(put(client, 1))); // Clients hear of it a moment later.
                return null;
            });

            AtomicBoolean isOver = new AtomicBoolean();
            AtomicInteger counted = new AtomicInteger();
            CompletionStage<Integer> counting = count(client, isOver, counted);
            assertEquals(LARGE, joined(put(client, 2)));
            cluster.stop("c");
            assertEquals(LARGE, joined(put(client, 3)));
            assertEquals(LARGE, joined(put(cluster.system("a"), 4)));
            assertEquals(LARGE, joined(put(cluster.system("b"), 5)));
            startNode(cluster, "c");

            probe.awaitAssert(PATIENCE, () -> {
                for (int number = 1; number <= 5; number++) {
                    String key = "key" + number;
                    String found = joined(Raft.get(cluster.system("c"))
                            .<Shelf.Command, String>read(
                                    "shelf", Consistency.local(), replyTo -> new Shelf.Get(key, replyTo), PATIENCE));
                    assertTrue(found.equals(value(number)), key + " on the node that was away");
                }
                return null;
            });
            assertTrue(joined(LargeValuesTest.<Shelf.Command, String>ask(
                            client, shelf, replyTo -> new Shelf.Get("key5", replyTo)))
                    .equals(value(5)));
            assertTrue(joined(Raft.get(client)
                            .<Shelf.Command, String>read(
                                    "shelf", Consistency.local(), replyTo -> new Shelf.Get("key1", replyTo), PATIENCE))
                    .equals(value(1)));
            assertTrue(
                    joined(LargeValuesTest.<Shelf.Command, String>ask(
                                    client, shelf, replyTo -> new Shelf.Swap("key1", "", replyTo)))
                            .equals(value(1)),
                    "The reply of a command that changes something");

            int before = counted.get();
            isOver.set(true);
            assertTrue(joined(counting) >= before && before > 100, before + " small commands");
            checkLimit(client, shelf);
            checkEventsAndBackup(client);
        }
    }

    private static void checkLimit(ActorSystem<?> client, ActorRef<Shelf.Command> shelf) {
        String tooLarge = "x".repeat(10 << 20);
        assertTrue(refusal(LargeValuesTest.<Shelf.Command, Integer>ask(
                        client, shelf, replyTo -> new Shelf.Put("key", tooLarge, replyTo)))
                .contains("9437184 are allowed (uitto.pieces.max-bytes)"));
        assertTrue(refusal(LargeValuesTest.<Shelf.Command, String>ask(
                        client, shelf, replyTo -> new Shelf.Swap("key2", value(6), replyTo)))
                .contains("9437184 are allowed (uitto.pieces.max-bytes)"));
    }

    private void checkEventsAndBackup(ActorSystem<?> client) throws Exception {
        List<Integer> lengths = joined(Events.of(client)
                .currentEvents(Shelf.Stored.class, "shelf", EventOffset.NONE)
                .map(envelope -> envelope.event().value().length())
                .runWith(Sink.seq(), client));
        List<Integer> expected = new ArrayList<>(List.of(LARGE, LARGE, LARGE, LARGE, LARGE));
        expected.add(0);
        assertEquals(expected, lengths);
        BackupReport backup = joined(Raft.get(client)
                .operations()
                .backups()
                .make(new Wanted(List.of(), folder.resolve("backup"), Optional.empty(), PATIENCE)));
        assertTrue(backup.failed().isEmpty(), backup::toString);
    }
}
