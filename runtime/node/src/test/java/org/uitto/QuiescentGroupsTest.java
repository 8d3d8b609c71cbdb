package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.role.GroupStatus.Role;

/** Tests idle groups on a loopback cluster. */
class QuiescentGroupsTest extends LoopbackGroups {
    private static final List<String> NAMES = List.of("one", "two", "three", "four", "five", "six");

    /** A node stops without transferring leadership, so the others detect it only by timeout. */
    private static final Config SETTINGS = ConfigFactory.parseString(LoopbackCluster.UNHURRIED + """
        uitto.log.journal = "pekko.persistence.journal.inmem"
        uitto.raft { quiesce-after = 500 ms, notice-crashes = off }
        pekko.coordinated-shutdown.run-by-actor-system-terminate = off
        """);

    QuiescentGroupsTest() throws Exception {
        super(SETTINGS);
    }

    private void startAll() throws Exception {
        for (String name : NAMES) {
            startCounter(name);
        }
        for (String name : NAMES) {
            assertEquals(1, increment("a", name));
        }
    }

    private void awaitQuiescence(List<String> nodes) {
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    for (String node : nodes) {
                        for (String name : NAMES) {
                            assertTrue(statusOf(node, name).group().quiescent(), node + " is not quiescent in " + name);
                        }
                    }
                });
    }

    @Tag("thorough")
    @Test
    void becomeQuiescentAndWakeForACommand() throws Exception {
        startAll();
        awaitQuiescence(NODES);
        long term = statusOf("a", "one").group().term();

        assertEquals(2, increment("b", "one"));

        assertEquals(term, statusOf("a", "one").group().term());
        awaitQuiescence(NODES);
        assertEquals(3, increment("c", "one"));
    }

    @Tag("thorough")
    @Test
    void quiesceWhileANodeIsDownAndWakeOnItsReturn() throws Exception {
        startAll();
        cluster.stop("c");
        assertEquals(2, increment("a", "one")); // Node c misses this entry.

        awaitQuiescence(List.of("a", "b"));

        cluster.startNode("c");
        NAMES.forEach(name -> raft("c").start(ReplicatedActor.of(name, Counter::new)));
        awaitQuiescence(NODES);
        assertEquals(statusOf("a", "one").appliedIndex(), statusOf("c", "one").appliedIndex());
        assertEquals(3, increment("c", "one"));
    }

    @Test
    @Tag("thorough")
    void electANewLeaderWhenTheLeadersNodeStops() throws Exception {
        startAll();
        awaitQuiescence(NODES);
        Set<String> led = NAMES.stream()
                .filter(name -> statusOf("c", name).group().role() == Role.LEADER)
                .collect(Collectors.toSet());

        cluster.stop("c");

        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(100))
                .ignoreExceptions()
                .untilAsserted(() -> {
                    for (String name : led) {
                        assertTrue(
                                List.of("a", "b").stream()
                                        .anyMatch(node ->
                                                statusOf(node, name).group().role() == Role.LEADER),
                                name + " has no leader");
                    }
                });
        for (String name : NAMES) {
            assertEquals(2, increment("a", name));
        }
    }
}
