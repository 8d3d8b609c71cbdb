package org.uitto.replicated.internal.messaging;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.testkit.Faults;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.RunPlan;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/**
 * Checks that each peer has received exactly what each other one has sent it, in order, after crashes, partitions, restarts of all nodes,
 * splits, moves, stashes and failing handlers. {@code -Duitto.simulation.message-seeds} and {@code -Duitto.simulation.first-seed} choose the seeds.
 */
class MessageSimulationTest {
    private static final SimulationConfig CONFIG =
            PeerCluster.config("uitto.messages { max-attempts = 100, max-backoff = 400 ms, max-outbox-messages = 40 }");
    private static final Faults FAULTS = Faults.of(
            Faults.Kind.CRASH,
            Faults.Kind.PAUSE,
            Faults.Kind.PARTITION,
            Faults.Kind.ISOLATION,
            Faults.Kind.ONE_WAY_CUT,
            Faults.Kind.SLOW_LINK,
            Faults.Kind.STALLED_DISK,
            Faults.Kind.CLOCK_JUMP);
    private static final int STEPS = 80;

    @Test
    @Tag("thorough")
    void deliversExactlyOnceAndInOrder() {
        run(Long.getLong("uitto.simulation.first-seed", 1), Long.getLong("uitto.simulation.message-seeds", 12));
    }

    private static void run(long firstSeed, long count) {
        LongStream.range(firstSeed, firstSeed + count)
                .forEach(seed -> assertAll("seed " + seed, () -> new Run(seed).run()));
    }

    private static final class Run {
        private final World world;
        private final SeededRandom random;
        private final PeerCluster cluster;
        private final List<String> addresses = new ArrayList<>(List.of("solo"));
        private int textCount;

        Run(long seed) {
            world = World.ofSeed(seed);
            random = world.random("messages");
            cluster = new PeerCluster(world, CONFIG, 4);
            cluster.settings()
                    .diskStoreChance((seed % 3) / 2.0); // The heap store, a choice at each start, or the disk store.
            for (int i = 0; i < 8; i++) {
                addresses.add((i % 2 == 0 ? "A/" : "B/") + Long.toHexString(random.nextLong()));
            }
        }

        void run() {
            cluster.startAll();
            List<String> groups = cluster.groups();
            cluster.fails = _ -> random.chance(0.1);
            cluster.faults.activate(random.chance(0.5), UnaryOperator.identity());
            RunPlan.generate(world.seed(), 4, 0, 0, FAULTS)
                    .faults()
                    .forEach(fault -> world.after(fault.atNanos(), () -> cluster.faults.inject(fault)));
            for (int step = 0; step < STEPS; step++) {
                emit();
                operate(groups);
                world.runFor(Duration.ofMillis(random.between(0, 200)));
            }
            cluster.faults.healAll();
            world.runFor(ClusterSettings.GIVE_UP_AFTER);
            entities().forEach(address -> cluster.retry(() -> control(address, "open")));
            cluster.retry(this::emit);
            cluster.awaitDelivery();
            check();
        }

        private <T> T anyOf(List<T> values) {
            return values.get(random.below(values.size()));
        }

        private CompletionStage<Integer> emit() {
            List<String> path = Stream.generate(() -> anyOf(addresses))
                    .limit(random.between(1, 3))
                    .toList();
            List<String> texts = Stream.generate(() -> "t" + ++textCount)
                    .limit(random.between(1, 3))
                    .toList();
            return cluster.ask(anyOf(addresses), replyTo -> new Peer.Emit(path, texts, replyTo));
        }

        /** Any of these may fail because of a fault. */
        private void operate(List<String> groups) {
            if (random.chance(0.08)) {
                cluster.type(anyOf(List.of("A", "B"))).split((int) random.between(1, 1023), PeerCluster.TIMEOUT);
            } else if (random.chance(0.03)) {
                NodeId spare = cluster.nodes().get(3);
                cluster.client()
                        .operations()
                        .changeMembers(
                                anyOf(groups),
                                MembershipChange.NONE
                                        .adding(spare, SimulatedCluster.memberAt(spare))
                                        .removing(cluster.nodes().get(0)),
                                PeerCluster.TIMEOUT);
            } else if (random.chance(0.05)) {
                cluster.client().operations().transferLeadership(anyOf(groups), Optional.empty(), PeerCluster.TIMEOUT);
            } else if (random.chance(0.2)) {
                control(anyOf(entities()), anyOf(List.of("close", "open", "stop")));
            } else if (random.chance(0.01)) {
                cluster.restartAll();
            }
        }

        private List<String> entities() {
            return addresses.subList(1, addresses.size());
        }

        private CompletionStage<Integer> control(String address, String action) {
            return cluster.ask(address, replyTo -> new Peer.Control(action, replyTo));
        }

        private void check() {
            Map<String, Peer.Lines> states = new TreeMap<>();
            addresses.forEach(address -> states.put(address, cluster.linesOf(address)));
            states.forEach((from, sender) -> states.forEach((to, receiver) ->
                    assertEquals(sender.texts("sent", to), receiver.texts("received", from), from + " to " + to)));
            assertTrue(states.values().stream().anyMatch(lines -> !lines.all().isEmpty()));
            cluster.groups()
                    .forEach(group -> assertEquals(0, cluster.statusOf(group).gapCount(), "gaps in " + group));
        }
    }
}
