package org.uitto.laboratory.simulate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.uitto.core.PeerMessage;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.internal.proxy.ReadOnlyRequest;
import org.uitto.role.internal.RaftSettings;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;
import org.uitto.testkit.internal.history.RegisterModel;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.world.DiskConditions;
import org.uitto.testkit.internal.world.NetworkConditions;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/** Linearizable reads of clients in the processes of the members. */
class FollowerReadTest {
    private static final Duration HEARTBEAT = Duration.ofMillis(100);
    private static final Duration ELECTION_MIN = Duration.ofMillis(500);
    private static final Duration DELAY = Duration.ofMillis(1);

    private final World world = World.ofSeed(Long.getLong("seed", 1));
    private final SimulatedSystem system = world.boot(SimulationConfig.defaults());
    private final List<NodeId> senders = new ArrayList<>();
    private final Map<NodeId, ActorRef<Object>> proxies = new HashMap<>();
    private final List<NodeId> leaders = new ArrayList<>();

    /** Returns the nodes, with the leader first. */
    private List<NodeId> start(int count) {
        List<NodeId> nodes = IntStream.rangeClosed(1, count)
                .mapToObj(i -> new NodeId("n" + i))
                .collect(Collectors.toList());
        RaftSettings settings = new RaftSettings(
                HEARTBEAT, ELECTION_MIN, ELECTION_MIN.multipliedBy(2), ELECTION_MIN, 4_096, 2, 64_000, 10_000, 100, 64);
        var cluster =
                new SingleGroupCluster(world, system, List.copyOf(nodes), settings, Long.MAX_VALUE, this::observerOf);
        world.network().conditions(NetworkConditions.calm().withDelay(DELAY, DELAY));
        for (NodeId node : nodes) {
            cluster.start(node, ReplicatedRegisters::new);
            cluster.useProxyOf(node, (proxy, _) -> proxies.put(node, proxy));
        }
        world.runFor(Duration.ofSeconds(10));
        nodes.forEach(node -> join(put(node, "old")));
        nodes.forEach(node -> assertEquals("old", join(get(node))));
        Collections.swap(nodes, 0, nodes.indexOf(leaders.getLast()));
        return nodes;
    }

    private RoleObserver observerOf(NodeId node) {
        return new RoleObserver() {
            @Override
            public void onSent(NodeId to, PeerMessage message) {
                if (message instanceof PeerMessage.AppendEntries) {
                    leaders.add(node);
                } else if ((message instanceof PeerMessage.Heartbeat heartbeat && heartbeat.awaited())
                        || (message instanceof PeerMessage.HeartbeatReply reply && reply.awaited())) {
                    senders.add(node);
                }
            }
        };
    }

    private CompletableFuture<String> ask(NodeId node, Function<ActorRef<String>, Object> message) {
        return AskPattern.<Object, String>ask(
                        Objects.requireNonNull(proxies.get(node)),
                        message::apply,
                        Duration.ofSeconds(20),
                        system.system().scheduler())
                .toCompletableFuture();
    }

    private CompletableFuture<String> put(NodeId node, String value) {
        return ask(node, replyTo -> new ReplicatedRegisters.Execute(new RegisterModel.Put("k", value), replyTo));
    }

    private CompletableFuture<String> get(NodeId node) {
        return ask(
                node,
                replyTo -> new ReadOnlyRequest(
                        Consistency.linearizable(),
                        new ReplicatedRegisters.Execute(new RegisterModel.Get("k"), replyTo)));
    }

    private String join(CompletableFuture<String> reply) {
        assertTrue(world.runUntil(reply::isDone, Duration.ofSeconds(30)));
        return reply.join();
    }

    @Test
    void aReadOnOneOfThreeVotersTakesTwoMessages() {
        List<NodeId> nodes = start(3);
        senders.clear();
        long startNanos = world.nowNanos();

        assertEquals("old", join(get(nodes.get(1))));

        assertEquals(List.of(nodes.get(1), nodes.get(0)), senders);
        assertTrue(world.nowNanos() - startNanos < 3 * DELAY.toNanos(), "It takes one round trip");
    }

    @ParameterizedTest
    @CsvSource({"3", "5"})
    void aReadAfterAWriteWaitsNeitherForASlowDiskNorForTheNextHeartbeat(int count) {
        NodeId slow = start(count).get(1);
        world.disks().of(slow).conditions(new DiskConditions(20_000_000, 20_000_000, 0, 0, 0));

        for (int i = 0; i < 10; i++) {
            join(put(slow, "v" + i));
            long startNanos = world.nowNanos();

            assertEquals("v" + i, join(get(slow)));

            assertTrue(world.nowNanos() - startNanos < 10 * DELAY.toNanos(), "Read " + i + " has waited");
            world.runFor(Duration.ofMillis(30));
        }
    }
}
