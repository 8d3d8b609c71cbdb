package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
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
    void aNodeIsReadyOnceAllItsReplicasParticipate() {
        try (LoopbackCluster cluster = new LoopbackCluster(IN_MEMORY, "a", "b", "c")) {
            ActorSystem<Void> a = cluster.startNode("a");
            assertEquals(List.of("No replicated actor runs on this node yet."), of(a).obstacles());

            Raft.get(a).start(ReplicatedActor.of("one", Counter::new));
            List<String> alone = of(a).obstacles();
            assertEquals(1, alone.size());
            assertTrue(alone.get(0).startsWith("one: "), alone::toString);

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
