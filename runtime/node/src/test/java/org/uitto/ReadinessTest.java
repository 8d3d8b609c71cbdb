package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests when a node reports that it is ready. */
@Tag("thorough")
@Timeout(120)
class ReadinessTest {
    private static final Config IN_MEMORY =
            ConfigFactory.parseString("uitto.log.journal = \"pekko.persistence.journal.inmem\"");

    private static Readiness of(ActorSystem<?> node) {
        return Raft.get(node)
                .operations()
                .readiness(Duration.ofSeconds(5))
                .toCompletableFuture()
                .join();
    }

    private static void awaitReady(ActorSystem<?> node) {
        waitAtMost(Duration.ofMinutes(1)).until(() -> of(node), Readiness::isReady);
    }

    @Test
    void queriesOfANodeThatIsStartingDoNotWaitForTheirTimeout() throws Exception {
        Duration timeout = Duration.ofSeconds(100);
        try (LoopbackCluster cluster = new LoopbackCluster(IN_MEMORY, "a", "b")) {
            ActorSystem<Void> a = cluster.startNode("a");
            ActorSystem<Void> b = cluster.startNode("b");
            Raft.get(a).start(ReplicatedActor.of("one", Counter::new));
            Operations operations = Raft.get(a).operations();
            var status = operations.status("one", cluster.contact("b"), timeout).toCompletableFuture();
            var readiness = operations.readiness(timeout).toCompletableFuture();
            // This reply shows that b has received the earlier request, for which it had no replica.
            Adapter.toClassic(a)
                    .actorSelection(b.address() + "/user")
                    .resolveOne(timeout)
                    .toCompletableFuture()
                    .get();

            Raft.get(b).start(ReplicatedActor.of("one", Counter::new));

            CompletableFuture.allOf(status, readiness).get(50, TimeUnit.SECONDS);
            assertEquals("b", status.get().group().node().value());
        }
    }

    @Test
    void aNodeIsReadyOnceAllItsReplicasParticipate() {
        try (LoopbackCluster cluster = new LoopbackCluster(IN_MEMORY, "a", "b", "c")) {
            ActorSystem<Void> a = cluster.startNode("a");
            assertEquals(List.of("No replicated actor runs on this node yet."), of(a).reasons());

            Raft.get(a).start(ReplicatedActor.of("one", Counter::new));
            List<String> alone = of(a).reasons();
            assertEquals(1, alone.size());
            assertTrue(alone.getFirst().startsWith("one: "), alone::toString);

            ActorSystem<Void> b = cluster.startNode("b");
            ActorSystem<Void> c = cluster.startNode("c");
            Raft.get(b).start(ReplicatedActor.of("one", Counter::new));
            Raft.get(c).start(ReplicatedActor.of("one", Counter::new));
            List.of(a, b, c).forEach(ReadinessTest::awaitReady);

            cluster.stop("b");
            cluster.stop("c");
            waitAtMost(Duration.ofMinutes(1))
                    .alias("not ready without a majority")
                    .until(() -> !of(a).isReady());
        }
    }
}
