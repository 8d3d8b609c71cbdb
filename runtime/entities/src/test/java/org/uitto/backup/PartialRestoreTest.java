package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Counter;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.Readiness;
import org.uitto.ReplicatedActor;
import org.uitto.metrics.UittoMetrics;

/** A backup is restored on one node, while the other two keep running with newer data. */
@Tag("thorough")
@Timeout(240)
class PartialRestoreTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder = Path.of("");

    private String dataIn(String name) {
        return """
                uitto.journal { directory = "%s", segment-size = 1 MiB, reserve = 1 MiB }
                uitto.snapshot-store.directory = "%s"
                uitto.log.snapshot-store = "uitto.snapshot-store"
                uitto.proxy.give-up-after = 60 s
                uitto.metrics.interval = 100 ms
                """.formatted(folder.resolve(name + "/journal"), folder.resolve(name + "/snapshots"));
    }

    private ActorSystem<Void> start(LoopbackCluster cluster, String node, String data) {
        ActorSystem<Void> system = cluster.startNode(node, dataIn(data));
        Raft.get(system).start(ReplicatedActor.of("one", Counter::new));
        return system;
    }

    private static Readiness readiness(ActorSystem<?> node) {
        return Raft.get(node)
                .operations()
                .readiness(TIMEOUT)
                .toCompletableFuture()
                .join();
    }

    @Test
    void theRestoredNodeReportsTheConflictAndTheMajorityStaysReady() throws Exception {
        try (LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.empty(), "a", "b", "c")) {
            List<ActorSystem<Void>> majority = List.of(start(cluster, "b", "b"), start(cluster, "c", "c"));
            start(cluster, "a", "a");
            ActorSystem<Void> b = majority.getFirst();
            LoopbackCluster.increment(b, "one", 10);
            Path file = folder.resolve("backup");
            Raft.get(b)
                    .operations()
                    .backups()
                    .make(new Backups.Wanted(List.of(), file, Optional.empty(), TIMEOUT))
                    .toCompletableFuture()
                    .join();
            LoopbackCluster.increment(b, "one", 5);
            cluster.stop("a");

            Restore.to(cluster.settingsOf("a", dataIn("restored")), BackupChain.endingWith(file));
            ActorSystem<Void> restored = start(cluster, "a", "restored");
            MeterRegistry meters = new SimpleMeterRegistry();
            UittoMetrics.bind(restored, meters);

            waitAtMost(TIMEOUT)
                    .alias("the metric")
                    .until(() -> meters.find("uitto.node.conflicts").gauges().stream()
                            .anyMatch(gauge -> gauge.value() == 1));
            waitAtMost(TIMEOUT)
                    .alias("the restored group has one voter of three")
                    .until(() -> meters.get("uitto.node.missing.voters").gauge().value() == 1);
            Readiness ofRestored = readiness(restored);
            assertFalse(ofRestored.isReady());
            assertTrue(ofRestored.toString().contains("another group of this name is running"), ofRestored::toString);
            waitAtMost(TIMEOUT)
                    .alias("b and c are ready")
                    .until(() ->
                            majority.stream().allMatch(node -> readiness(node).isReady()));
            cluster.stop("a");
            assertEquals(16, LoopbackCluster.increment(b, "one", 1));
        }
    }
}
