package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.log.GroupId;
import org.uitto.role.GroupStatus.Role;

/** Tests many groups on the same nodes, each with its own lifecycle. */
@Tag("thorough")
class GroupsTest extends LoopbackGroups {
    private static final Config IN_MEMORY = ConfigFactory.parseString("""
        uitto.log.journal = "pekko.persistence.journal.inmem"
        uitto.leaders { check-interval = 50 ms, settle-after = 100 ms }
        uitto.proxy.give-up-after = 120 s
        """);

    GroupsTest() throws Exception {
        super(IN_MEMORY);
    }

    @Test
    void groupsStartAndStopIndependently() throws Exception {
        startCounter("one");
        startCounter("two");
        assertEquals(1, increment("a", "one"));
        assertEquals(1, increment("a", "two"));
        assertEquals(List.of(new GroupId("one"), new GroupId("two")), raft("a").groups());

        joined(raft("a").stop("one"));

        assertEquals(List.of(new GroupId("two")), raft("a").groups());
        assertEquals(List.of(new GroupId("two")), groupsAt("a"));
        assertEquals(List.of(new GroupId("one"), new GroupId("two")), groupsAt("b"));
        assertEquals(2, increment("a", "one"));
        assertEquals(2, increment("a", "two"));
    }

    private List<GroupId> groupsAt(String node) throws Exception {
        return joined(raft("c").operations().groups(cluster.contact(node), TIMEOUT));
    }

    @Test
    void aGroupStartedWhileStoppingEventuallyRuns() throws Exception {
        startCounter("one");
        increment("a", "one");

        CompletionStage<org.apache.pekko.Done> stopped = raft("a").stop("one");
        raft("a").start(ReplicatedActor.of("one", Counter::new));
        joined(stopped);
        raft("b").start(ReplicatedActor.of("one", Counter::new)); // Already running.

        waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() ->
                        assertEquals(List.of(new GroupId("one")), raft("a").groups()));
        assertEquals(2, increment("a", "one"));
    }

    @Test
    void stoppingAnUnknownGroupCompletesImmediately() throws Exception {
        joined(raft("a").stop("nothing"));

        assertEquals(List.of(), raft("a").groups());
    }

    @Test
    @DisplayName("G7 leadership moves to the preferred nodes")
    void leadersMoveToTheirPreferredNodes() throws Exception {
        for (String preferred : NODES) {
            NODES.forEach(node -> raft(node)
                    .start(ReplicatedActor.of("on-" + preferred, Counter::new).withPreferredNode(preferred)));
        }

        for (String preferred : NODES) {
            String name = "on-" + preferred;
            increment("a", name);
            waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .untilAsserted(() -> assertEquals(
                            Role.LEADER, statusOf(preferred, name).group().role()));
            assertEquals(2, increment("a", name));
        }
    }

    @Test
    @DisplayName("I8 a group that was stopped on all nodes keeps its state when it is restarted")
    void aGroupStoppedOnAllNodesKeepsItsState() throws Exception {
        startCounter("one");
        assertEquals(1, increment("b", "one"));

        for (int round = 2; round <= 4; round++) {
            for (String node : NODES) {
                joined(raft(node).stop("one"));
                assertEquals(List.of(), raft(node).groups());
            }
            startCounter("one");
            assertEquals(round, increment("b", "one"));
        }
    }

    @Test
    void manyGroupsAreStartedAndStoppedAtOnce() throws Exception {
        int count = 20;
        for (int i = 0; i < count; i++) {
            startCounter("group-" + i);
        }
        for (int i = 0; i < count; i++) {
            assertEquals(1, increment("b", "group-" + i));
        }
        assertEquals(count, groupsAt("c").size());

        CompletableFuture<?>[] stopped = raft("c").groups().stream()
                .map(group -> raft("c").stop(group.value()).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        joined(CompletableFuture.allOf(stopped));

        assertEquals(List.of(), groupsAt("c"));
        for (int i = 0; i < count; i++) {
            assertEquals(2, increment("a", "group-" + i));
        }
    }

    @Test
    @DisplayName("L6 a group stops on all nodes at once, also during an election, a leadership transfer and a snapshot")
    void aGroupStopsOnAllNodesAtOnce() throws Exception {
        long counted = 0;
        for (int round = 0; round < 3; round++) {
            startCounter("one");
            if (round > 0) { // In round 0, the group stops before a leader is elected.
                assertEquals(++counted, increment("a", "one"));
            }
            if (round == 2) {
                for (String node : NODES) {
                    raft(node).operations().takeSnapshot("one", cluster.contact(node), TIMEOUT);
                }
                raft("a").operations().transferLeadership("one", Optional.empty(), TIMEOUT);
            }

            CompletableFuture<?>[] stopped = NODES.stream()
                    .map(node -> raft(node).stop("one").toCompletableFuture())
                    .toArray(CompletableFuture<?>[]::new);
            joined(CompletableFuture.allOf(stopped));

            for (String node : NODES) {
                assertEquals(List.of(), raft(node).groups());
            }
        }
        startCounter("one");
        assertEquals(counted + 1, increment("a", "one"));
    }

    @Test
    @DisplayName("I7 groups that restart together all elect leaders, and have no threads of their own")
    void manyGroupsRestartTogether() throws Exception {
        int count = 100;
        startCounter("first");
        increment("a", "first");
        int threads = ManagementFactory.getThreadMXBean().getThreadCount();

        for (int round = 1; round <= 2; round++) {
            for (int i = 0; i < count; i++) {
                startCounter("group-" + i);
            }
            for (int i = 0; i < count; i++) {
                assertEquals(round, increment(NODES.get(i % 3), "group-" + i));
            }
            assertTrue(ManagementFactory.getThreadMXBean().getThreadCount() < threads + count);
            List<CompletableFuture<?>> stopped = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                for (String node : NODES) {
                    stopped.add(raft(node).stop("group-" + i).toCompletableFuture());
                }
            }
            joined(CompletableFuture.allOf(stopped.toArray(CompletableFuture<?>[]::new)));
        }
    }
}
