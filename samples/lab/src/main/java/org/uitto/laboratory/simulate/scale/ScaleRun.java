package org.uitto.laboratory.simulate.scale;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.balance.BalanceGoal;
import org.uitto.core.PeerMessage;
import org.uitto.core.RoleState;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.laboratory.simulate.scale.ScaleSimulation.Failover;
import org.uitto.laboratory.simulate.scale.ScaleSimulation.ListedNonMember;
import org.uitto.laboratory.simulate.scale.ScaleSimulation.NonMember;
import org.uitto.laboratory.simulate.scale.ScaleSimulation.Rebalancing;
import org.uitto.laboratory.simulate.scale.ScaleSimulation.Report;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.NodeHub;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.ObservedReplica;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.run.ReplicatedRegisters;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.SimulationFailure;
import org.uitto.testkit.internal.world.World;

/**
 * One run of {@link ScaleSimulation}. A real node runs a replica of every group. Here only the nodes that are added during the
 * run do, and their cost stands for that of the others, which omit a replica until it becomes a member. Single use.
 */
public final class ScaleRun {

    /** One period of the clock measurements between nodes, so that they are counted exactly once. */
    private static final Duration IDLE_WINDOW = Duration.ofSeconds(5);

    private static final Duration HELLO_WINDOW = Duration.ofSeconds(3);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final World world;
    private final SimulatedCluster cluster;
    private final List<GroupId> groups;
    /** The nodes that have been started, including a lost one. */
    private final List<NodeId> nodes = new ArrayList<>();
    /** The number of messages that each node has sent. A batch counts as one. */
    private final Map<NodeId, Long> sentCounts = new HashMap<>();

    private long helloCount;
    private long queryCount;

    /** Starts the nodes, without groups. They know no others, so that they do not search all nodes for each new group. */
    public ScaleRun(long seed, int nodeCount, int groupCount) {
        this.world = World.ofSeed(seed);
        SimulatedSystem system = world.boot(SimulationConfig.defaults());
        UittoSettings defaults = UittoSettings.of(system.system());
        this.cluster = new SimulatedCluster(
                world,
                system,
                SimulatedCluster.nodes("n", nodeCount + 2),
                new ClusterSettings(defaults.raft(), Long.MAX_VALUE).proxy(defaults.proxy()));
        this.groups = IntStream.range(0, groupCount)
                .mapToObj(number -> new GroupId("part-" + number))
                .toList();
        world.network().beforeEach(this::count);
        for (int i = 0; i < nodeCount; i++) {
            addNode(List.of());
        }
    }

    private void count(NodeId from, Object message) {
        sentCounts.merge(from, 1L, Long::sum);
        if (message instanceof ReplicaInput.GetLeader) {
            queryCount++;
        } else if (message instanceof NodeHub.Merged batch) {
            helloCount += batch.envelopes().stream()
                    .filter(envelope -> envelope.message() instanceof PeerMessage.Hello)
                    .count();
        }
    }

    List<GroupId> groups() {
        return groups;
    }

    private NodeId addNode(List<NodeId> contactPoints) {
        NodeId node = cluster.nodes().get(nodes.size());
        cluster.settings().configure(node, contactPoints);
        cluster.startProcess(node, SimulatedProcess::raft);
        nodes.add(node);
        return node;
    }

    /** Starts the replica of {@code group} on {@code node}, unless it runs. {@code members} is empty on a node that joins. */
    void start(NodeId node, GroupId group, List<NodeId> members) {
        Map<String, String> addresses =
                members.stream().collect(Collectors.toMap(NodeId::value, SimulatedCluster::addressOf));
        world.node(node)
                .execute(() -> cluster.processOf(node)
                        .orElseThrow()
                        .raft()
                        .start(ReplicatedActor.of(group.value(), ReplicatedRegisters::new)
                                .withInitialAddresses(addresses)));
    }

    private Rebalancing balance(BalanceGoal goal) {
        return new ScaleOperator(this, cluster.startOperator(nodes)).balance(goal);
    }

    /** Makes {@code node} refresh all member lists, as it does periodically, and returns the number of queries to other nodes. */
    private long refresh(NodeId node) {
        long before = queryCount;
        Raft raft = cluster.processOf(node).orElseThrow().raft();
        groups.forEach(group -> raft.ref(Object.class, group.value()).tell(ProxyInput.RefreshMembers.INSTANCE));
        world.runFor(Duration.ofMillis(100));
        return queryCount - before;
    }

    /** Starts and balances the groups, adds a node, loses a node, and adds a node that lists all nodes as members. */
    public Report run() {
        startGroups();
        awaitLeaders();
        balance(BalanceGoal.ALL_GROUPS);
        NodeId added = addNode(nodes);
        groups.forEach(group -> start(added, group, List.of()));
        awaitQuiescence();
        sentCounts.clear();
        world.runFor(IDLE_WINDOW);
        long[] rates = nodes.stream()
                .mapToLong(node -> sentCounts.getOrDefault(node, 0L) / IDLE_WINDOW.toSeconds())
                .toArray();
        LongSummaryStatistics idle = Arrays.stream(rates, 0, nodes.size() - 1).summaryStatistics();
        NonMember nonMember = new NonMember(rates[nodes.size() - 1], refresh(added), refresh(added));
        require(activeGroupCount() == 0, "A refresh of the member lists woke groups");

        Rebalancing afterAdding = balance(BalanceGoal.ALL_GROUPS.with(added, SimulatedCluster.addressOf(added)));
        awaitQuiescence();
        Failover failover = lose(nodes.getFirst());
        Rebalancing afterLoss = balance(BalanceGoal.ALL_GROUPS.without(nodes.getFirst()));
        awaitQuiescence();
        return new Report(
                Math.round(idle.getAverage()),
                idle.getMax(),
                nonMember,
                afterAdding,
                failover,
                afterLoss,
                addListedNode());
    }

    /** Places each group on the nodes with the fewest replicas, chosen at random. */
    private void startGroups() {
        SeededRandom random = world.random("placement");
        List<NodeId> unused = new ArrayList<>();
        for (GroupId group : groups) {
            List<NodeId> members = new ArrayList<>();
            while (members.size() < ScaleSimulation.REPLICAS) {
                if (unused.isEmpty()) {
                    unused.addAll(nodes);
                }
                int index = random.below(unused.size());
                if (!members.contains(unused.get(index))) {
                    members.add(unused.remove(index));
                }
            }
            members.forEach(node -> start(node, group, members));
        }
    }

    /** Stops {@code node} without closing its connections, as when its machine fails. */
    private Failover lose(NodeId node) {
        int ledCount = (int) groups.stream()
                .flatMap(group -> cluster.leaderOf(group).stream())
                .filter(node::equals)
                .count();
        long startNanos = world.nowNanos();
        world.node(node).kill();
        awaitLeaders();
        return new Failover(ledCount, TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - startNanos));
    }

    private ListedNonMember addListedNode() {
        NodeId listed = addNode(List.of());
        groups.forEach(group -> start(listed, group, nodes.subList(1, nodes.size())));
        world.runFor(cluster.settings().raft().electionTimeoutMax()); // Every replica sends hellos when it starts.
        long before = helloCount;
        world.runFor(HELLO_WINDOW);
        return new ListedNonMember((helloCount - before) / HELLO_WINDOW.toSeconds(), activeGroupCount());
    }

    private void awaitLeaders() {
        await("Some groups have no leader", () -> leaders().count() == groups.size());
    }

    /** Waits until the followers' nodes have acknowledged the quiescent groups too. */
    private void awaitQuiescence() {
        await("Some groups are not quiescent", () -> activeGroupCount() == 0);
        world.runFor(cluster.settings().raft().heartbeatInterval().multipliedBy(3));
    }

    private int activeGroupCount() {
        return groups.size()
                - (int) leaders().filter(RoleState.Leader::quiescent).count();
    }

    private Stream<RoleState.Leader> leaders() {
        return groups.stream()
                .flatMap(group -> cluster
                        .leaderOf(group)
                        .flatMap(node -> cluster.replicaOf(node, group))
                        .flatMap(ObservedReplica::asLeader)
                        .stream());
    }

    private void await(String problem, BooleanSupplier condition) {
        long endNanos = world.nowNanos() + MAX_WAIT.toNanos();
        while (!condition.getAsBoolean()) {
            require(world.nowNanos() < endNanos, problem);
            world.runFor(CHECK_INTERVAL);
        }
    }

    /** Fails the run with {@code problem} unless {@code condition} holds. */
    void require(boolean condition, String problem) {
        if (!condition) {
            throw new SimulationFailure(world, new AssertionError(problem));
        }
    }
}
