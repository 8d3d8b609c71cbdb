package org.uitto.testkit.internal.scale;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.uitto.balance.BalanceGoal;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.testkit.ScaleSimulation;
import org.uitto.testkit.ScaleSimulation.Failover;
import org.uitto.testkit.ScaleSimulation.ListedNonMember;
import org.uitto.testkit.ScaleSimulation.NonMember;
import org.uitto.testkit.ScaleSimulation.Rebalancing;
import org.uitto.testkit.ScaleSimulation.Report;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.World;

/**
 * One run of {@link ScaleSimulation}. A real node runs a replica of every group. Here only the nodes that are added during the
 * run do, and their cost stands for that of the others, which omit a replica until it becomes a member. Single use.
 */
public final class ScaleRun {
    static final String GROUP_PREFIX = "part-";

    /** One period of the clock measurements between nodes, so that they are counted exactly once. */
    private static final Duration IDLE_WINDOW = Duration.ofSeconds(5);

    private static final Duration HELLO_WINDOW = Duration.ofSeconds(3);
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(10);
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private final World world;
    private final ScaleCluster cluster;
    private final List<GroupId> groups;
    private final ScaleOperator operator;

    /** Starts the nodes, without groups. */
    public ScaleRun(long seed, int nodeCount, int groupCount) {
        this.world = World.ofSeed(seed);
        this.cluster = new ScaleCluster(world);
        this.groups = IntStream.range(0, groupCount)
                .mapToObj(number -> new GroupId(GROUP_PREFIX + number))
                .toList();
        this.operator = new ScaleOperator(cluster, groups);
        for (int i = 0; i < nodeCount; i++) {
            cluster.addNode();
        }
    }

    /** Starts and balances the groups, adds a node, loses a node, and adds a node that lists all nodes as members. */
    public Report run() {
        startGroups();
        awaitLeaders();
        operator.balance(BalanceGoal.ALL_GROUPS);
        ScaleNode added = cluster.addNode();
        groups.forEach(group -> added.start(group, Configuration.UNKNOWN));
        awaitQuiescence();

        List<ScaleNode> nodes = cluster.nodes();
        long[] before = nodes.stream().mapToLong(ScaleNode::sentCount).toArray();
        world.runFor(IDLE_WINDOW);
        long[] rates = IntStream.range(0, nodes.size())
                .mapToLong(i -> (nodes.get(i).sentCount() - before[i]) / IDLE_WINDOW.toSeconds())
                .toArray();
        LongSummaryStatistics idle = Arrays.stream(rates, 0, nodes.size() - 1).summaryStatistics();
        IdleProxies proxies = new IdleProxies(cluster, added, groups);
        NonMember nonMember = new NonMember(rates[nodes.size() - 1], proxies.refresh(), proxies.refresh());
        cluster.require(activeGroupCount() == 0, "A refresh of the member lists woke groups");

        Rebalancing afterAdding = operator.balance(
                BalanceGoal.ALL_GROUPS.with(added.id(), added.contact().toString()));
        awaitQuiescence();
        Failover failover = lose(nodes.get(0));
        Rebalancing afterLoss =
                operator.balance(BalanceGoal.ALL_GROUPS.without(nodes.get(0).id()));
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
        List<ScaleNode> unused = new ArrayList<>();
        for (GroupId group : groups) {
            List<ScaleNode> members = new ArrayList<>();
            while (members.size() < ScaleSimulation.REPLICAS) {
                if (unused.isEmpty()) {
                    unused.addAll(cluster.nodes());
                }
                int index = random.below(unused.size());
                if (!members.contains(unused.get(index))) {
                    members.add(unused.remove(index));
                }
            }
            Configuration configuration = configurationOf(members);
            members.forEach(node -> node.start(group, configuration));
        }
    }

    private static Configuration configurationOf(List<ScaleNode> nodes) {
        Map<NodeId, Member> members = new TreeMap<>();
        nodes.forEach(node -> members.put(node.id(), Member.at(node.contact().toString())));
        return Configuration.of(members);
    }

    /** Stops {@code node} without closing its connections, as when its machine fails. */
    private Failover lose(ScaleNode node) {
        int ledCount = node.led().size();
        long startNanos = world.nowNanos();
        world.node(node.id()).kill();
        awaitLeaders();
        return new Failover(ledCount, TimeUnit.NANOSECONDS.toMillis(world.nowNanos() - startNanos));
    }

    private ListedNonMember addListedNode() {
        ScaleNode listed = cluster.addNode();
        Configuration all = configurationOf(cluster.nodes().stream()
                .filter(node -> node.process().isAlive())
                .toList());
        groups.forEach(group -> listed.start(group, all));
        world.runFor(cluster.settings().raft().electionTimeoutMax()); // Every replica sends hellos when it starts.
        long before = listed.helloCount();
        world.runFor(HELLO_WINDOW);
        return new ListedNonMember((listed.helloCount() - before) / HELLO_WINDOW.toSeconds(), activeGroupCount());
    }

    private void awaitLeaders() {
        await(
                "Some groups have no leader",
                () -> ledGroups().map(Map.Entry::getKey).distinct().count() == groups.size());
    }

    /** Waits until the followers' nodes have acknowledged the quiescent groups too. */
    private void awaitQuiescence() {
        await("Some groups are not quiescent", () -> activeGroupCount() == 0);
        world.runFor(cluster.settings().raft().heartbeatInterval().multipliedBy(3));
    }

    private int activeGroupCount() {
        return groups.size() - (int) ledGroups().filter(Map.Entry::getValue).count();
    }

    private Stream<Map.Entry<GroupId, Boolean>> ledGroups() {
        return cluster.nodes().stream().flatMap(node -> node.led().entrySet().stream());
    }

    private void await(String problem, BooleanSupplier condition) {
        long endNanos = world.nowNanos() + MAX_WAIT.toNanos();
        while (!condition.getAsBoolean()) {
            cluster.require(world.nowNanos() < endNanos, problem);
            world.runFor(CHECK_INTERVAL);
        }
    }
}
