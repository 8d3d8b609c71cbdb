package org.uitto.internal.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.repair.RepairCluster.TIMEOUT;
import static org.uitto.internal.repair.RepairCluster.n;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.Counter;
import org.uitto.Readiness;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.internal.settings.RepairSettings;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** The cost of a node in a large cluster, in which every node runs every group and is probed as the Helm chart does it. */
class LargeClusterSimulationTest {
    private static final Duration PROBE_PERIOD = Duration.ofSeconds(5);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    /** A multiple of the periods of pings and of member list refreshes. */
    private static final int WINDOW_SECONDS = 30;

    private final Map<NodeId, Readiness> readiness = new TreeMap<>();

    private void probe(RepairCluster cluster) {
        for (NodeId node : cluster.up()) {
            cluster.world()
                    .node(node)
                    .execute(() -> cluster.raft(node)
                            .operations()
                            .readiness(PROBE_TIMEOUT)
                            .thenAccept(result -> readiness.put(node, result)));
        }
        cluster.world().after(PROBE_PERIOD, () -> probe(cluster));
    }

    /** Starts groups on three consecutive nodes each, which are in three zones, and on all others as non-members with a proxy. */
    private static void addGroups(RepairCluster cluster, int firstNode, int lastNode) {
        for (int first = firstNode; first + 2 <= lastNode; first += 3) {
            List<NodeId> members = List.of(n(first), n(first + 1), n(first + 2));
            GroupId group = new GroupId("g" + cluster.groups.size());
            cluster.check(group, members);
            cluster.groups.add(group);
            cluster.startGroup(group, members, cluster.nodes());
        }
        cluster.await(() -> cluster.groups.stream()
                .allMatch(group -> cluster.leaderOf(group).isPresent()));
    }

    /** Returns the messages that {@code node} sends in a window, by type. */
    private static Map<String, Integer> idleMessages(RepairCluster cluster, NodeId node) {
        cluster.run(20);
        Map<String, Integer> counts = new TreeMap<>();
        cluster.world().network().beforeEach((from, message) -> {
            if (from.equals(node)) {
                counts.merge(message.getClass().getSimpleName(), 1, Integer::sum);
            }
        });
        cluster.run(WINDOW_SECONDS);
        cluster.world().network().beforeEach((_, _) -> {});
        return counts;
    }

    private static int total(Map<String, Integer> counts) {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    private void growAndLoseAZone(int nodeCount) {
        RepairCluster cluster = RepairCluster.of(1, nodeCount, 0);
        // The shortest silence with the default intervals.
        Duration silence = Duration.ofSeconds(50);
        cluster.settings()
                .bootstrapDelay(Duration.ZERO)
                .repair(node -> new RepairSettings(Optional.of(cluster.zoneOf(node)), true, silence));
        cluster.nodes().forEach(cluster::start);
        addGroups(cluster, 1, nodeCount);
        cluster.run(15);
        cluster.join(cluster.operator().nodes().pause(TIMEOUT));
        probe(cluster);
        NodeId observed = n(4);

        Map<String, Integer> few = idleMessages(cluster, observed);
        int fewGroups = cluster.groups.size();
        addGroups(cluster, 7, nodeCount);
        addGroups(cluster, 7, nodeCount);
        Map<String, Integer> many = idleMessages(cluster, observed);

        String counts = few + " with " + fewGroups + " groups, " + many + " with " + cluster.groups.size();
        System.out.println("Messages of an idle node in " + WINDOW_SECONDS + " s: " + counts);
        assertEquals(1, cluster.replicasOn(observed));
        assertTrue(total(many) <= total(few) + 2, counts);
        assertEquals(
                nodeCount,
                readiness.values().stream().filter(Readiness::isReady).count(),
                readiness::toString);

        cluster.join(cluster.operator().nodes().resume(TIMEOUT));
        cluster.world().node(SimulatedCluster.OPERATOR).kill();
        loseAZone(cluster, silence);
    }

    private void loseAZone(RepairCluster cluster, Duration silence) {
        String lostZone = cluster.zoneOf(cluster.coordinator());
        List<NodeId> zone = cluster.nodes().stream()
                .filter(node -> cluster.zoneOf(node).equals(lostZone))
                .toList();
        cluster.moveCount = 0;
        cluster.mostMovesAtOnce = 0;
        long startNanos = cluster.world().nowNanos();

        zone.forEach(cluster::kill);
        cluster.await(() -> zone.stream().allMatch(node -> cluster.replicasOn(node) == 0));

        System.out.println("Moved " + cluster.moveCount + " replicas of " + zone.size() + " nodes, up to "
                + cluster.mostMovesAtOnce + " at once, in "
                + Duration.ofNanos(cluster.world().nowNanos() - startNanos)
                        .minus(silence)
                        .toSeconds() + " s after repair-after");
        assertTrue(cluster.mostMovesAtOnce > 1);
        assertEquals(Set.of(), cluster.nodesInSeveralMoves);
        cluster.await(() -> cluster.up().stream()
                .allMatch(node -> Objects.requireNonNull(readiness.get(node)).isReady()));
    }

    @Tag("thorough")
    @Test
    void idleMessagesFollowTheOwnGroupsAndALostZoneIsRepaired() {
        growAndLoseAZone(15);
    }

    @Tag("long")
    @Timeout(1_800)
    @Test
    void theSameHoldsForAHundredNodes() {
        growAndLoseAZone(100);
    }

    /** Returns the number of status requests and surveys that one probe of {@code node} sends. */
    private static int requestsOfAProbe(RepairCluster cluster, NodeId node, boolean isReady) {
        List<Object> requests = new ArrayList<>();
        cluster.world().network().beforeEach((from, message) -> {
            if (from.equals(node) && message.getClass().getSimpleName().matches("GetReplica.*|ListGroups")) {
                requests.add(message);
            }
        });
        assertEquals(
                isReady,
                cluster.join(cluster.raft(node).operations().readiness(PROBE_TIMEOUT))
                        .isReady());
        return requests.size();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 8})
    void aProbeAsksAboutOtherGroupsOnceAndNoticesANewMembership(int groupCount) {
        RepairCluster cluster = RepairCluster.of(1, 4, groupCount);
        cluster.isEnabled = false;
        cluster.nodes().forEach(cluster::start);
        cluster.run(6);

        assertTrue(requestsOfAProbe(cluster, n(4), false) > 0);
        assertEquals(0, requestsOfAProbe(cluster, n(4), false));

        cluster.replace("g0", n(3), n(4));
        cluster.run(1);
        assertTrue(requestsOfAProbe(cluster, n(4), true) <= 2);

        List.of(n(1), n(2)).forEach(cluster::kill);
        cluster.run(5);
        List<String> reasons = cluster.join(cluster.raft(n(4)).operations().readiness(PROBE_TIMEOUT))
                .reasons();
        assertEquals(1, reasons.size(), reasons::toString);
        assertTrue(reasons.getFirst().startsWith("g0: "), reasons::toString);
    }

    @Tag("thorough")
    @Test
    void aJoiningNodeLoadsAllItsReplicasAtOnceAndRegisters() {
        RepairCluster cluster = RepairCluster.of(1, 4, 200);
        cluster.isEnabled = false;
        cluster.nodes().subList(0, 3).forEach(cluster::start);
        cluster.await(() -> cluster.groups.stream()
                .allMatch(group -> cluster.leaderOf(group).isPresent()));

        cluster.start(n(4));
        cluster.run(1);

        assertEquals(
                200,
                cluster.join(cluster.raft(n(4)).operations().statuses(TIMEOUT)).groups().stream()
                        .filter(replica -> replica.group().role() != GroupStatus.Role.RECOVERING)
                        .count());
        cluster.run(6);
        assertEquals(4, cluster.status().orElseThrow().nodes().size());
    }

    @Tag("thorough")
    @ParameterizedTest
    @ValueSource(ints = {1, 5})
    void theTypesThatANodeIsNotInShareOneReadOfALayout(int typeCount) {
        RepairCluster cluster = RepairCluster.of(1, 4, 0);
        cluster.isEnabled = false;
        for (NodeId node : cluster.nodes()) {
            cluster.startProcess(
                    node,
                    process -> IntStream.range(0, typeCount)
                            .mapToObj(type -> EntityTypeKey.create(Counter.Command.class, "Type" + type))
                            .forEach(key -> new SimulatedEntityType<>(
                                            process.raft(),
                                            Entity.of(key, _ -> new Counter()).withGroups(2))
                                    .host(typeCount)));
        }
        cluster.run(20);

        Map<String, Integer> counts = idleMessages(cluster, n(4));

        assertEquals(2 * typeCount, cluster.raft(n(4)).groups().size());
        assertEquals(15, counts.getOrDefault("ReadBatch", 0), 1, counts::toString);
        assertFalse(counts.containsKey("GetLeader"), counts::toString);
    }

    @Tag("thorough")
    @Test
    void theActorsThatANodeHasLeftTakeTurnsToCheckTheirData() {
        RepairCluster cluster = RepairCluster.of(1, 4, 24);
        cluster.isEnabled = false;
        cluster.nodes().forEach(cluster::start);
        cluster.run(10);
        cluster.groups.forEach(group -> cluster.replace(group.value(), n(3), n(4)));
        cluster.run(120);

        // Each check ends with one query to the leader.
        List<Object> queries = new ArrayList<>();
        cluster.world().network().beforeEach((from, message) -> {
            if (from.equals(n(3)) && message instanceof ReplicaInput.GetLeader) {
                queries.add(message);
            }
        });
        cluster.run(240);

        assertEquals(24, queries.size());
    }

    @Tag("thorough")
    @Test
    void twoDozenProbedNodesStartANewTypeAndThenAskNothingAboutIt() {
        RepairCluster cluster = RepairCluster.of(1, 24, 1);
        cluster.isEnabled = false;
        cluster.nodes().forEach(cluster::start);
        cluster.run(15);
        probe(cluster);
        EntityTypeKey<Counter.Command> key = EntityTypeKey.create(Counter.Command.class, "Added");

        cluster.nodes()
                .forEach(node -> cluster.world()
                        .node(node)
                        .execute(() -> new SimulatedEntityType<>(
                                        cluster.raft(node),
                                        Entity.of(key, _ -> new Counter()).withGroups(16))
                                .host()));
        cluster.run(15);

        cluster.nodes()
                .forEach(node -> assertEquals(17, cluster.raft(node).groups().size(), node::toString));
        assertEquals(
                Set.of("NodeReport", "Ping", "ReadBatch"),
                idleMessages(cluster, n(24)).keySet());
    }
}
