package org.uitto.entity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Test;
import org.uitto.LoopbackCluster;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;

/** Tests access to entities over the network, from hosting nodes and from a client. */
class ClusterShardingTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private static final Config SETTINGS = ConfigFactory.parseString("""
                    uitto.log.journal = "pekko.persistence.journal.inmem"
                    uitto.proxy.give-up-after = 60 s
                    """).withFallback(Purse.REGISTRATIONS);

    private static <T> T joined(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    @Test
    void reachesEntitiesFromEveryNodeAndFromAClient() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(SETTINGS, "a", "b", "c")) {
            List<ActorSystem<Void>> systems = new ArrayList<>();
            for (String node : List.of("a", "b", "c")) {
                systems.add(cluster.startNode(node));
            }
            systems.add(cluster.startClient("client"));
            List<ActorRef<ShardingEnvelope<Purse.Command>>> hosts = systems.stream()
                    .map(system -> ClusterSharding.get(system)
                            .init(Purse.entity()
                                    .withStopMessage(new Purse.Rest())
                                    .withRole("backend")))
                    .toList();

            for (int i = 0; i < systems.size(); i++) {
                ActorSystem<Void> system = systems.get(i);
                EntityRef<Purse.Command> anna = ClusterSharding.get(system).entityRefFor(Purse.KEY, "anna");
                EntityRef<Purse.Command> own = ClusterSharding.get(system).entityRefFor(Purse.KEY, "own-" + i);
                long sum = 10L * (i + 1);

                assertEquals(sum, joined(anna.<Long>ask(replyTo -> new Purse.Put(10, replyTo), TIMEOUT)));
                assertTrue(Purse.SEEN.contains(new Purse.Coins("anna", sum, false)));
                own.tell(new Purse.Put(1, system.ignoreRef()));
                assertEquals(
                        3L,
                        joined(AskPattern.<ShardingEnvelope<Purse.Command>, Long>ask(
                                hosts.get(i),
                                replyTo -> new ShardingEnvelope<>(own.getEntityId(), new Purse.Put(2, replyTo)),
                                TIMEOUT,
                                system.scheduler())));
                assertEquals(2L, joined(own.<Long>askWithStatus(replyTo -> new Purse.Take(1, replyTo), TIMEOUT)));
                ExecutionException no = assertThrows(
                        ExecutionException.class,
                        () -> joined(own.<Long>askWithStatus(replyTo -> new Purse.Take(9, replyTo), TIMEOUT)));
                StatusReply.ErrorMessage words = assertInstanceOf(StatusReply.ErrorMessage.class, no.getCause());
                assertEquals("There are 2", words.getMessage());
                assertReadable(system, anna, sum);
            }
            assertListed(systems.get(3));
        }
    }

    private static void assertReadable(ActorSystem<?> system, EntityRef<Purse.Command> anna, long sum)
            throws Exception {
        ClusterSharding sharding = ClusterSharding.get(system);
        for (Consistency consistency : List.of(
                Consistency.linearizable(),
                Consistency.lease(),
                Consistency.boundedStale(Duration.ZERO),
                Consistency.after(joined(sharding.token(Purse.KEY, TIMEOUT))))) {
            assertEquals(sum, joined(anna.<Long>read(consistency, Purse.Look::new, TIMEOUT)));
        }
        long local = joined(anna.<Long>read(Consistency.local(), Purse.Look::new, TIMEOUT));
        assertTrue(local >= 0 && local <= sum, () -> "" + local);
        ExecutionException failure = assertThrows(
                ExecutionException.class,
                () -> joined(
                        anna.<Long>read(Consistency.linearizable(), replyTo -> new Purse.Put(1, replyTo), TIMEOUT)));
        assertInstanceOf(ReplicationException.Rejected.class, failure.getCause());
    }

    private static void assertListed(ActorSystem<?> system) throws Exception {
        ClusterSharding sharding = ClusterSharding.get(system);
        assertEquals(5, joined(sharding.count(Purse.KEY, TIMEOUT)));
        EntityPage first = joined(sharding.entityIds(Purse.KEY, Optional.empty(), 3, TIMEOUT));
        EntityPage second = joined(sharding.entityIds(Purse.KEY, first.next(), 3, TIMEOUT));
        List<String> all = new ArrayList<>(first.entityIds());
        all.addAll(second.entityIds());
        assertEquals(
                List.of("anna", "own-0", "own-1", "own-2", "own-3"),
                all.stream().sorted().toList());
        assertTrue(second.next().isEmpty());

        EntityRef<Purse.Command> anna = sharding.entityRefFor(Purse.KEY, "anna");
        assertEquals(Set.of(anna), new HashSet<>(List.of(anna, sharding.entityRefFor(Purse.KEY, "anna"))));
        assertTrue(joined(anna.delete(TIMEOUT)));
        assertFalse(joined(anna.delete(TIMEOUT)));
        assertEquals(0L, joined(anna.<Long>ask(Purse.Look::new, TIMEOUT)));
        assertEquals(4, joined(sharding.count(Purse.KEY, TIMEOUT)));
    }
}
