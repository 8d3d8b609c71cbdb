package org.uitto.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;

/** Real nodes measure each other's clocks without an upgrade or any command. */
@Tag("thorough")
class ClusterClockTest {
    @Test
    void aNodeMeasuresTheClockOfItsPeer() {
        var inMemory = ConfigFactory.parseString("uitto.log.journal = pekko.persistence.journal.inmem");
        try (LoopbackCluster cluster = new LoopbackCluster(inMemory, "a", "b")) {
            ClusterClock clock = ClusterClock.get(cluster.startNode("a"));
            Raft.get(cluster.system("a")).start(ReplicatedActor.of("one", Counter::new));

            Raft.get(cluster.startNode("b")).start(ReplicatedActor.of("one", Counter::new));

            waitAtMost(Duration.ofSeconds(60)).untilAsserted(() -> {
                assertEquals(1, clock.measuredPeers());
                assertEquals(0, clock.skewMillis() / 1_000);
            });
        }
    }
}
