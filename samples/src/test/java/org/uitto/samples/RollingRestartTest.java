package org.uitto.samples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.NodeHostPlacement;
import org.uitto.laboratory.cluster.SampleActor;

/** A rolling restart that waits only for {@code /ready} never loses the quorum. */
@Tag("long")
@Timeout(600)
class RollingRestartTest {
    private static final int IN_FLIGHT = 8;

    /** Long, so that the load of starting nodes does not cause an election. */
    private static final Duration LONGEST_ELECTION_TIMEOUT = Duration.ofSeconds(10);

    private static final LocalCluster.Options OPTIONS = new LocalCluster.Options(
                    "uitto.raft.election-timeout { min = 5 s, max = " + LONGEST_ELECTION_TIMEOUT.toSeconds() + " s }",
                    List.of())
            .at(new NodeHostPlacement() {
                @Override
                public List<String> nodes() {
                    return LocalCluster.NODES;
                }

                @Override
                public Map<String, String> environment(String node) {
                    return Map.of("UITTO_RAFT_LOG_LEVEL", "INFO");
                }
            });

    @Test
    void noCommandFailsAndNoFollowerTimesOut() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER, OPTIONS)) {
            cluster.startAll();
            try (SteadyLoad load = new SteadyLoad(cluster, IN_FLIGHT)) {
                for (String node : LocalCluster.NODES) {
                    ReadinessProbe.await(cluster, node);
                }
                for (String node : LocalCluster.NODES) {
                    cluster.stopAndWait(node);
                    cluster.start(node);
                    ReadinessProbe.await(cluster, node);
                }
                load.awaitProgress();

                load.stop();
                System.out.println("A rolling update, " + IN_FLIGHT + " in flight: " + load.summary());
                String logs = logs(cluster);
                assertEquals("none yet", load.lastFailure(), logs);
                assertEquals(load.acknowledged(), load.sum(), "each addition is counted once");
                assertTrue(logs.contains(" became leader of group counter"), logs);
                assertFalse(logs.contains(" lost contact with leader "), logs);
                assertTrue(load.longestPause().compareTo(LONGEST_ELECTION_TIMEOUT) < 0, () -> load.summary() + logs);
            }
        }
    }

    /** Returns the output of all nodes. */
    private static String logs(LocalCluster cluster) throws IOException {
        StringBuilder logs = new StringBuilder();
        for (String node : LocalCluster.NODES) {
            logs.append('\n').append(Files.readString(cluster.outputOf(node)));
        }
        return logs.toString();
    }
}
