package org.uitto;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.log.GroupId;
import org.uitto.role.GroupStatus.Role;

/** Tests thousands of groups that start at once, with production timeouts and journals. */
@Tag("long")
@Timeout(900)
class ThousandsOfGroupsTest extends LoopbackGroups {
    private static final int COUNT = 2_000;

    /** In an election storm, a group has a dozen leaders before one is stable. */
    private static final int MAX_LEADERS = 5;

    /** Long enough for a slow machine. The numbers of elections reveal a storm. */
    private static final Duration ALL_LED_WITHIN = Duration.ofMinutes(10);

    /** Counts the elections started and won, from the nodes' role changes. */
    private static final class Elections {
        private final AtomicInteger started = new AtomicInteger();
        private final Map<GroupId, Integer> won = new ConcurrentHashMap<>();

        void subscribeTo(ActorSystem<Void> system) {
            Behavior<RoleChanged> listener = Behaviors.receiveMessage(changed -> {
                record(changed);
                return Behaviors.same();
            });
            system.eventStream()
                    .tell(new EventStream.Subscribe<>(
                            RoleChanged.class, system.systemActorOf(listener, "elections", Props.empty())));
        }

        private void record(RoleChanged changed) {
            if (changed.role() == Role.CANDIDATE) {
                started.incrementAndGet();
            } else if (changed.role() == Role.LEADER) {
                won.merge(changed.group(), 1, Integer::sum);
            }
        }

        int wonCount() {
            return won.values().stream().mapToInt(Integer::intValue).sum();
        }
    }

    ThousandsOfGroupsTest(@TempDir Path folder) throws Exception {
        super(settings(folder));
    }

    private static Config settings(Path folder) {
        return ConfigFactory.parseString("""
                uitto.raft.election-timeout { min = 500 ms, max = 1000 ms }
                # Many times while groups await their turns, however fast the machine is.
                uitto.proxy.ask-around-interval = 1 s
                uitto.proxy.give-up-after = 10 minutes
                uitto.journal { directory = "%s/"${uitto.node}"/journal", segment-size = 16 MiB, reserve = 0 }
                """.formatted(folder));
    }

    @Test
    void electLeadersWithoutAnElectionStorm(TestReporter reporter) throws Exception {
        Elections elections = new Elections();
        NODES.forEach(node -> elections.subscribeTo(cluster.system(node)));
        long beganAtNanos = System.nanoTime();
        for (int i = 0; i < COUNT; i++) {
            startCounter("group-" + i);
        }
        long startedMillis = millisSince(beganAtNanos);

        assertEquals(1, startIncrement("b", "group-" + (COUNT - 1)).get());
        int ledAtAnswer = elections.won.size();
        long answeredMillis = millisSince(beganAtNanos);
        waitAtMost(ALL_LED_WITHIN).untilAsserted(() -> assertEquals(COUNT, elections.won.size()));
        long allLedMillis = millisSince(beganAtNanos);
        for (int i = 0; i < COUNT; i += 100) {
            assertEquals(1, increment("c", "group-" + i));
        }

        reporter.publishEntry(Map.of(
                "all were started after", startedMillis + " ms",
                "an answer came after", answeredMillis + " ms, when " + ledAtAnswer + " groups had leaders",
                "all had leaders after", allLedMillis + " ms",
                "elections", elections.started + ", won " + elections.wonCount()));
        assertTrue(ledAtAnswer < COUNT / 2, "the requested group had to wait for " + ledAtAnswer + " others");
        assertTrue(elections.started.get() < 2 * COUNT, "elections: " + elections.started);
        assertTrue(
                elections.won.values().stream().allMatch(leaders -> leaders <= MAX_LEADERS),
                () -> "leaders of each: " + elections.won);
    }

    @Test
    void electLastingLeadersWhileEveryNodeSendsEachACommand(TestReporter reporter) throws Exception {
        Elections elections = new Elections();
        NODES.forEach(node -> elections.subscribeTo(cluster.system(node)));
        long beganAtNanos = System.nanoTime();
        List<List<CompletableFuture<Long>>> replies = new ArrayList<>();
        for (int i = 0; i < COUNT; i++) {
            String group = "group-" + i;
            startCounter(group);
            replies.add(NODES.stream().map(node -> startIncrement(node, group)).toList());
        }

        for (List<CompletableFuture<Long>> ofGroup : replies) {
            Set<Long> values = new HashSet<>();
            for (CompletableFuture<Long> reply : ofGroup) {
                values.add(reply.get());
            }
            assertEquals(Set.of(1L, 2L, 3L), values);
        }

        reporter.publishEntry(Map.of(
                "all had replied after", millisSince(beganAtNanos) + " ms",
                "elections", elections.started + ", won " + elections.wonCount()));
        assertTrue(elections.started.get() < 2 * COUNT, "elections: " + elections.started);
        assertTrue(elections.wonCount() < COUNT * 5 / 4, "leaders: " + elections.wonCount());
    }

    private CompletableFuture<Long> startIncrement(String node, String group) {
        return AskPattern.<Counter.Command, Long>ask(
                        raft(node).ref(Counter.Command.class, group),
                        replyTo -> new Counter.Increment(1, replyTo),
                        ALL_LED_WITHIN,
                        cluster.system(node).scheduler())
                .toCompletableFuture();
    }

    private static long millisSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - nanos);
    }
}
