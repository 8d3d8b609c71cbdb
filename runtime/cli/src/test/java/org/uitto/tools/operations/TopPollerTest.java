package org.uitto.tools.operations;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.uitto.NodeStatus;
import org.uitto.internal.census.NodeCensus;
import org.uitto.role.GroupStatus.Role;

/** The polling of nodes by {@code top}, and its timeouts. */
class TopPollerTest {
    private static final Duration LONG = Duration.ofSeconds(5);

    private final Map<String, Duration> timeouts = new ConcurrentHashMap<>();

    private CompletionStage<NodeCensus> ask(String contact, Duration timeout) {
        timeouts.put(contact, timeout);
        return contact.equals("away:1")
                ? CompletableFuture.failedFuture(new TimeoutException())
                : CompletableFuture.completedFuture(NodeCensus.of(contact, List.of(), List.of()));
    }

    @Test
    void shortensTheTimeoutOnlyForUnresponsiveNodes() {
        TopPoller poller = new TopPoller(
                new ClusterStatusQuery(List.of("away:1", "there:2"), this::ask), LONG, Duration.ofMillis(1));

        poller.next();
        assertEquals(Map.of("away:1", LONG, "there:2", LONG), timeouts);

        poller.next();
        assertEquals(Map.of("away:1", Duration.ofSeconds(1), "there:2", LONG), timeouts);
    }

    @Test
    void aContactPointIsNotStaleWhileNoGroupReportsItsMembers() {
        ClusterView view = new ClusterStatusQuery(List.of("away:1", "there:2"), this::ask)
                .sample(_ -> LONG)
                .view();

        assertEquals(List.of("The node at away:1 does not respond."), view.problems());
        assertEquals(List.of(), view.advice());
    }

    @Test
    void findsMembersAfterAllContactPointsAreGone() {
        Set<String> up = new HashSet<>(Set.of("one:1", "two:2"));
        NodeStatus status =
                new NodeStatus(List.of(TopScreenTest.replica("kv", Role.LEADER, 1, 0, Optional.empty())), List.of());
        ClusterStatusQuery query = new ClusterStatusQuery(
                List.of("one:1"),
                (contact, _) -> up.contains(contact)
                        ? CompletableFuture.completedFuture(NodeCensus.of(contact, status.groups(), List.of()))
                        : CompletableFuture.failedFuture(new TimeoutException()));
        query.sample(_ -> LONG);
        up.remove("one:1");

        for (int i = 0; i < 2; i++) {
            ClusterView view = query.sample(_ -> LONG).view();

            assertEquals(Set.of("two:2"), view.replies().keySet());
        }
    }

    @Test
    void anUnresponsiveNodeDoesNotSkewOtherReplyTimes() {
        AtomicLong gaveUp = new AtomicLong();
        CompletionStage<NodeCensus> away = new CompletableFuture<NodeCensus>()
                .orTimeout(50, TimeUnit.MILLISECONDS)
                .whenComplete((_, _) -> gaveUp.set(System.nanoTime()));

        TimestampedClusterView sample = new ClusterStatusQuery(
                        List.of("away:1", "there:2"),
                        (contact, timeout) -> contact.equals("away:1") ? away : ask(contact, timeout))
                .sample(_ -> LONG);

        assertEquals(Set.of("there:2"), sample.nanos().keySet());
        assertTrue(sample.nanos().getOrDefault("there:2", gaveUp.get()) < gaveUp.get());
    }
}
