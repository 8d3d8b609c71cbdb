package org.uitto;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests what three nodes log while one of them is temporarily down. */
@Tag("thorough")
@Timeout(180)
class FailoverLogTest {
    private static final int MAX_LINES = 12;
    private static final String SETTINGS =
            LoopbackCluster.UNHURRIED + "uitto.log.journal = \"pekko.persistence.journal.inmem\"";

    private static void awaitReady(LoopbackCluster cluster) {
        for (String node : List.of("a", "b", "c")) {
            waitAtMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
                Readiness readiness = Raft.get(cluster.system(node))
                        .operations()
                        .readiness(Duration.ofSeconds(10))
                        .toCompletableFuture()
                        .join();
                assertTrue(readiness.isReady(), readiness::toString);
            });
        }
    }

    @Test
    void logsAFailoverInAboutTenLines() {
        try (LoggedLines lines = new LoggedLines(Raft.class);
                LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(SETTINGS), "a", "b", "c")) {
            for (String node : List.of("a", "b", "c")) {
                Raft.get(cluster.startNode(node)).start(ReplicatedActor.of("one", Counter::new));
            }
            lines.await("Node \\w became leader of group one in term \\d+");
            String leader = lines.all().stream()
                    .filter(line -> line.contains(" became leader of group "))
                    .findFirst()
                    .orElseThrow()
                    .substring("Node ".length(), "Node ".length() + 1);
            lines.await("Node [^" + leader + "] follows leader " + leader + " of group one in term \\d+");
            awaitReady(cluster); // Otherwise the remaining nodes may lack a quorum.
            lines.clear();

            cluster.stop(leader);
            lines.await("Node [^" + leader + "] became leader of group one in term \\d+");
            lines.await("Leader [^" + leader + "] lost contact with " + leader);
            Raft.get(cluster.startNode(leader)).start(ReplicatedActor.of("one", Counter::new));
            lines.await("Node [^" + leader + "] regained contact with " + leader);
            lines.await("Node " + leader + " follows leader \\w of group one in term \\d+");

            assertTrue(lines.all().size() <= MAX_LINES, lines.all()::toString);
        }
    }
}
