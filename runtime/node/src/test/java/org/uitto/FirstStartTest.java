package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.role.internal.RaftSetup;

/** Tests what the nodes of a new cluster log while they are started manually, one after the other. */
@Tag("thorough")
@Timeout(180)
class FirstStartTest {
    private static final String NEW = ": group one is new here, and bootstraps once all its members have been started";

    /** The election timeout is short enough that a line logged on every timeout would appear repeatedly. */
    private static final String SETTINGS = """
            uitto.log.journal = "pekko.persistence.journal.inmem"
            uitto.raft.election-timeout { min = 400 ms, max = 600 ms }
            """;

    @Test
    void logsMissingMembersOnceAndReportsANewDisk() throws Exception {
        try (LoggedLines lines = new LoggedLines(RaftSetup.class);
                LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString(SETTINGS), "a", "b", "c")) {
            ReplicatedActor<Counter.Command> one = ReplicatedActor.of("one", Counter::new);
            Raft.get(cluster.startNode("a")).start(one);
            lines.await("Node a waits for b and c" + NEW);
            Raft.get(cluster.startNode("b")).start(one);
            lines.await("Node b waits for c" + NEW);
            lines.await("Node a waits for c" + NEW);
            Raft.get(cluster.startNode("c")).start(one);
            for (String node : List.of("a", "b", "c")) {
                lines.await("Node " + node + " was admitted to group one with storage");
            }

            List<String> waits = lines.all().stream()
                    .filter(line -> line.contains(" waits for "))
                    .toList();
            assertEquals(waits.size(), Set.copyOf(waits).size(), waits::toString);

            cluster.stop("b"); // Loses all its data.
            lines.clear();
            Raft.get(cluster.startNode("b")).start(one);
            lines.await(
                    "Node b does not vote in group one yet: its disk is new to the group, so it copies all data from the other members. ");
            lines.await("Node b was admitted to group one with storage");
        }
    }
}
