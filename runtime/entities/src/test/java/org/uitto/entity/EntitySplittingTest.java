package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReadToken;
import org.uitto.replicated.ReplicatedFlow;
import org.uitto.replicated.ReplicationException;

/** Splits the groups of an entity type on three nodes while clients use it. */
@Tag("thorough")
@Timeout(300)
class EntitySplittingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final List<String> OWNERS =
            IntStream.range(0, 200).mapToObj(number -> "owner-" + number * 37).toList();

    @TempDir
    private Path folder = Path.of("");

    private final LoopbackCluster cluster = new LoopbackCluster(
            ConfigFactory.parseString("uitto.log.snapshot-store = \"uitto.snapshot-store\"")
                    .withFallback(Purse.REGISTRATIONS),
            NODES.toArray(String[]::new));

    @AfterEach
    void stop() {
        cluster.close();
        Purse.SEEN.clear();
    }

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private static Throwable failureOf(CompletionStage<?> stage) {
        return Objects.requireNonNull(
                assertThrows(ExecutionException.class, () -> joined(stage)).getCause());
    }

    private void start(String node) {
        ActorSystem<Void> system = cluster.startNode(
                node, """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                """.formatted(folder.resolve(node + "/journal"), folder.resolve(node + "/snapshots")));
        ClusterSharding.get(system).init(Purse.entity());
    }

    private static EntityRef<Purse.Command> purse(ActorSystem<?> system, String owner) {
        return ClusterSharding.get(system).entityRefFor(Purse.KEY, owner);
    }

    /** Sends each purse two commands without waiting, and checks that each took effect once and in order. */
    private static void putTwice(ActorSystem<?> system, long before) throws Exception {
        List<CompletionStage<Long>> replies = new ArrayList<>();
        for (int round = 0; round < 2; round++) {
            OWNERS.forEach(owner -> replies.add(purse(system, owner).ask(to -> new Purse.Put(1, to), TIMEOUT)));
        }
        for (int i = 0; i < replies.size(); i++) {
            assertEquals(before + 1 + i / OWNERS.size(), joined(replies.get(i)), OWNERS.get(i % OWNERS.size()));
        }
    }

    private static void streamTwice(ActorSystem<?> system, long before) throws Exception {
        ActorRef<ShardingEnvelope<Purse.Command>> host =
                ClusterSharding.get(system).init(Purse.entity());
        int count = 2 * OWNERS.size();
        List<Long> amounts = joined(Source.range(0, count - 1)
                .via(ReplicatedFlow.<Integer, ShardingEnvelope<Purse.Command>, Long>ask(
                        host,
                        count,
                        TIMEOUT,
                        (number, replyTo) -> new ShardingEnvelope<>(OWNERS.get(number / 2), new Purse.Put(1, replyTo))))
                .runWith(Sink.seq(), system));
        assertEquals(
                IntStream.range(0, count)
                        .mapToObj(number -> before + 1 + number % 2)
                        .toList(),
                amounts);
    }

    private static void assertAmounts(long expected, ActorSystem<?> system, Consistency consistency) throws Exception {
        List<CompletionStage<Long>> amounts = OWNERS.stream()
                .map(owner -> purse(system, owner).<Long>read(consistency, Purse.Look::new, TIMEOUT))
                .toList();
        for (CompletionStage<Long> amount : amounts) {
            assertEquals(expected, joined(amount));
        }
    }

    private static List<String> allIds(ActorSystem<?> system) throws Exception {
        List<String> ids = new ArrayList<>();
        Optional<String> after = Optional.empty();
        do {
            EntityPage page = joined(ClusterSharding.get(system).entityIds(Purse.KEY, after, 30, TIMEOUT));
            ids.addAll(page.entityIds());
            after = page.next();
        } while (after.isPresent());
        return ids.stream().sorted().toList();
    }

    @Test
    void groupsSplitWithoutFailingOrReorderingACommand() throws Exception {
        NODES.forEach(this::start);
        ActorSystem<Void> client = cluster.startClient("client");
        ActorSystem<Void> stale = cluster.startClient("stale");
        EntitySplitting splitting = EntitySplitting.of(cluster.system("a"));
        putTwice(client, 0);
        ReadToken earlyToken = joined(ClusterSharding.get(client).token(Purse.KEY, TIMEOUT));
        assertAmounts(2, stale, Consistency.after(earlyToken));
        ActorSystem<Void> streaming = cluster.startClient("streaming");
        assertAmounts(2, streaming, Consistency.linearizable());

        CompletableFuture<EntityGroup> splits = splitting
                .split(Purse.KEY, "entities-Purse", TIMEOUT)
                .thenCompose(second -> splitting.split(Purse.KEY, second.name(), TIMEOUT))
                .toCompletableFuture();
        long amount = 2;
        for (; !splits.isDone(); amount += 2) {
            Purse.SEEN.clear();
            putTwice(client, amount);
        }

        assertEquals(new EntityGroup("entities3-Purse", 768, 1023), joined(splits));
        assertEquals(joined(splits), joined(splitting.split(Purse.KEY, 768, TIMEOUT)));
        assertAmounts(
                amount,
                stale,
                Consistency.after(joined(ClusterSharding.get(client).token(Purse.KEY, TIMEOUT))));
        assertAmounts(amount, cluster.system("b"), Consistency.linearizable());
        assertTrue(joined(purse(client, OWNERS.getFirst())
                        .<Long>read(Consistency.after(earlyToken), Purse.Look::new, TIMEOUT))
                >= 2);
        assertEquals(
                OWNERS.size(), joined(ClusterSharding.get(cluster.system("c")).count(Purse.KEY, TIMEOUT)));
        assertEquals(OWNERS.stream().sorted().toList(), allIds(client));
        assertInstanceOf(
                IllegalArgumentException.class, failureOf(splitting.split(Purse.KEY, "entities9-Purse", TIMEOUT)));
        assertOldClientIsRefused(client);
        streamTwice(streaming, amount);
        amount += 2;

        NODES.forEach(cluster::stop);
        NODES.forEach(this::start);

        putTwice(cluster.system("b"), amount);
        assertEquals(
                List.of(
                        new EntityGroup("entities-Purse", 0, 511),
                        new EntityGroup("entities2-Purse", 512, 767),
                        new EntityGroup("entities3-Purse", 768, 1023)),
                joined(ClusterSharding.get(cluster.system("c")).groups(Purse.KEY, TIMEOUT)));
    }

    /** Sends what a client of release 0.2 sends to count the entities. */
    private static void assertOldClientIsRefused(ActorSystem<?> system) {
        Throwable refusal = failureOf(AskPattern.<Object, Integer>ask(
                Raft.get(system).ref(Object.class, Purse.KEY.group()),
                EntityCommand.Count::new,
                TIMEOUT,
                system.scheduler()));
        assertInstanceOf(ReplicationException.Rejected.class, refusal);
        assertTrue(String.valueOf(refusal.getMessage()).contains("Uitto 0.3 or later"), refusal::toString);
    }
}
