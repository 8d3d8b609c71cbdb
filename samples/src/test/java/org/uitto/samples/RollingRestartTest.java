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
import org.uitto.laboratory.cluster.Placement;
import org.uitto.laboratory.cluster.SampleActor;

/** Whoever updates nodes one after the other, and looks at nothing but {@code /ready}, loses no quorum. */
@Tag("long")
@Timeout(600)
class RollingRestartTest {
    private static final int IN_FLIGHT = 8;

    /** Long, so that a machine that is busy with starting nodes loses no leader to that. */
    private static final Duration LONGEST_ELECTION_TIMEOUT = Duration.ofSeconds(10);

    private static final LocalCluster.Options OPTIONS = new LocalCluster.Options(
                    "uitto.raft.election-timeout { min = 5 s, max = " + LONGEST_ELECTION_TIMEOUT.toSeconds() + " s }",
                    List.of())
            .at(new Placement() {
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
    void noCommandFailsAndNobodyMissesALeader() throws IOException {
        try (LocalCluster cluster = LocalCluster.create(SampleActor.COUNTER, OPTIONS)) {
            cluster.startAll();
            try (SteadyLoad load = new SteadyLoad(cluster, IN_FLIGHT)) {
                for (String node : LocalCluster.NODES) {
                    ReadyPage.await(cluster, node);
                }
                for (String node : LocalCluster.NODES) {
                    cluster.stopAndWait(node);
                    cluster.start(node);
                    ReadyPage.await(cluster, node);
                }
                load.awaitProgress();

                load.end();
                System.out.println("A rolling update, " + IN_FLIGHT + " in flight: " + load.inWords());
                String news = news(cluster);
                assertEquals("none yet", load.lastFailure(), news);
                assertEquals(load.acknowledged(), load.sum(), "each counts once");
                assertTrue(news.contains(" leads group counter from now on"), news);
                assertFalse(news.contains(" misses "), news);
                assertTrue(load.longestPause().compareTo(LONGEST_ELECTION_TIMEOUT) < 0, () -> load.inWords() + news);
            }
        }
    }

    /** What the nodes have said of their leaders. */
    private static String news(LocalCluster cluster) throws IOException {
        StringBuilder news = new StringBuilder();
        for (String node : LocalCluster.NODES) {
            news.append('\n').append(Files.readString(cluster.outputOf(node)));
        }
        return news.toString();
    }
}
