package org.uitto.internal.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.util.ByteString;
import org.uitto.Counter;
import org.uitto.Operations;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.balance.NodesStatus;
import org.uitto.balance.NodesStatus.State;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.core.PeerMessage;
import org.uitto.core.RoleState;
import org.uitto.core.Transition;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.internal.settings.RepairSettings;
import org.uitto.internal.settings.UittoSettings;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.SnapshotBytes;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RoleObserver;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;
import org.uitto.testkit.internal.cluster.ClusterSettings;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.cluster.SimulatedProcess;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.SimulationConfig;
import org.uitto.testkit.internal.world.World;

/**
 * Simulated production nodes that host counters. Node i is in zone i mod 3, and the first three are in {@code uitto.members}. Checks Raft's
 * invariants, that no group ever has fewer than three voters, and that no acknowledged increment is lost.
 */
final class RepairCluster extends SimulatedCluster {
    static final Duration REPAIR_AFTER = Duration.ofSeconds(20);
    static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final NodeId CLIENT = new NodeId("client");
    private static final SimulationConfig CONFIG = SimulationConfig.of(ConfigFactory.parseString("""
    uitto.kryo.registrations {
      "org.uitto.Counter$Increment" = 1000
      "org.uitto.Counter$GetValue" = 1001
      "org.uitto.Counter$Fail" = 1002
      "org.uitto.Counter$Incremented" = 1003
      "org.uitto.Counter$State" = 1004
    }
    """));

    final List<GroupId> groups = new ArrayList<>();
    final Set<NodeId> full = new HashSet<>();

    /** The number of changes of voters that leaders have committed. */
    int moveCount;

    /** The number of hellos and pre-votes that replicas have sent. */
    int callCount;

    int mostMovesAtOnce;

    /** The nodes that have been joining two groups at once. */
    final Set<NodeId> nodesInSeveralMoves = new HashSet<>();

    int failedCount;
    boolean isEnabled = true;
    private final Map<GroupId, Configuration> committed = new HashMap<>();
    private final Map<GroupId, Long> committedAt = new HashMap<>();
    private long acknowledgedCount;
    private boolean isLoaded;
    private boolean isChecking = true;

    private RepairCluster(World world, SimulatedSystem system, int nodeCount) {
        super(
                world,
                system,
                nodes("n", nodeCount),
                new ClusterSettings(UittoSettings.of(system.system()).raft(), 2_000));
        settings()
                .proxy(UittoSettings.of(system.system()).proxy())
                .bootstrapDelay(Duration.ofSeconds(1))
                .repair(node -> new RepairSettings(Optional.of(zoneOf(node)), isEnabled, REPAIR_AFTER));
        nodes().forEach(node -> settings().configure(node, nodes().subList(0, 3)));
    }

    static RepairCluster of(long seed, int nodeCount, int groupCount) {
        World world = World.ofSeed(seed);
        RepairCluster cluster = new RepairCluster(world, world.boot(CONFIG), nodeCount);
        for (int i = 0; i < groupCount; i++) {
            cluster.addGroup("g" + i, cluster.nodes().subList(0, 3));
        }
        return cluster;
    }

    /** Returns a balanced cluster under load. */
    static RepairCluster balanced(long seed, int nodeCount) {
        RepairCluster cluster = of(seed, nodeCount, 4);
        cluster.nodes().forEach(cluster::start);
        cluster.startLoad();
        cluster.awaitBalanced();
        cluster.moveCount = 0;
        return cluster;
    }

    static NodeId n(int number) {
        return new NodeId("n" + number);
    }

    String zoneOf(NodeId node) {
        return "z" + Math.floorMod(nodes().indexOf(node) + 1, 3);
    }

    /** Starts a group on all nodes, and expects it to bootstrap on {@code members}. */
    GroupId addGroup(String name, List<NodeId> members) {
        GroupId group = new GroupId(name);
        check(group, members);
        groups.add(group);
        up().forEach(node ->
                world().node(node).execute(() -> raft(node).start(ReplicatedActor.of(name, Counter::new))));
        return group;
    }

    void start(NodeId node) {
        if (!world().node(node).isUp()) {
            startProcess(
                    node,
                    process -> groups.forEach(
                            group -> process.raft().start(ReplicatedActor.of(group.value(), Counter::new))));
        }
    }

    /** Starts a group with the given initial members on {@code hosts}, which also get a proxy for it. */
    void startGroup(GroupId group, List<NodeId> members, List<NodeId> hosts) {
        ReplicatedActor<?> actor = ReplicatedActor.of(group.value(), Counter::new)
                .withInitialAddresses(
                        members.stream().collect(Collectors.toMap(NodeId::value, SimulatedCluster::addressOf)));
        hosts.forEach(node -> world().node(node).execute(() -> {
            raft(node).start(actor);
            raft(node).ref(Counter.Command.class, group.value());
        }));
    }

    void replace(String group, NodeId old, NodeId added) {
        MembershipChange change = MembershipChange.NONE.replacing(old, added, memberAt(added));
        assertEquals(
                MembershipOutcome.Result.DONE,
                join(operator().changeMembers(group, change, Duration.ofSeconds(20)))
                        .result());
    }

    void kill(NodeId node) {
        world().node(node).kill();
    }

    /** Starts {@code node} without checks, and passes one of its replicas a snapshot that no restart would make readable. */
    void startWithHaltedReplica(NodeId node, GroupId group) {
        isChecking = false;
        start(node);
        run(2);
        isChecking = true;
        SnapshotBytes unreadable = new SnapshotBytes.Held(ByteString.fromArray(new byte[] {99, 1, 2}));
        tell(node, group, new ReplicaInput.FromRaft(new SnapshotRestored(new LogPosition(1, 9), unreadable)));
    }

    void wipe(NodeId node) {
        world().disks().of(node).wipe();
        checkedGroups().values().forEach(invariants -> invariants.onDataLoss(node));
    }

    /** Ends the checks for the replicas that start from now on, which may belong to another history. */
    void stopChecking() {
        isChecking = false;
    }

    void run(long seconds) {
        world().runFor(Duration.ofSeconds(seconds));
    }

    Raft raft(NodeId machine) {
        return processOf(machine).orElseThrow().raft();
    }

    List<NodeId> up() {
        return nodes().stream().filter(node -> world().node(node).isUp()).toList();
    }

    Operations operator() {
        return startOperator(up()).raft().operations();
    }

    Optional<NodesStatus> status() {
        return raft(up().getFirst()).operations().nodes().localStatus();
    }

    NodeId coordinator() {
        return status().orElseThrow().coordinator();
    }

    boolean isIn(State state, String reason) {
        return status().filter(
                        status -> status.state() == state && status.reason().contains(reason))
                .isPresent();
    }

    boolean hasDecided(String text) {
        return status().orElseThrow().decisions().stream()
                .anyMatch(decision -> decision.text().contains(text));
    }

    Configuration configuration(GroupId group) {
        return committed.getOrDefault(group, Configuration.UNKNOWN);
    }

    long replicasOn(NodeId node) {
        return committed.values().stream().filter(known -> known.isMember(node)).count();
    }

    void await(BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertTrue(
                    step < 3_000, () -> "Seed " + world().seed() + ", up " + up() + ": " + committed + ", " + status());
            world().runFor(Duration.ofMillis(100));
        }
    }

    /** Waits until each group is on three running nodes in as many zones as possible, and the nodes of a zone have equal shares. */
    void awaitBalanced() {
        long zoneCount = up().stream().map(this::zoneOf).distinct().count();
        await(() -> isIn(State.IDLE, "")
                && groups.stream()
                        .map(group -> configuration(group).members().keySet())
                        .allMatch(members -> members.size() == 3
                                && up().containsAll(members)
                                && members.stream().map(this::zoneOf).distinct().count() == zoneCount)
                && up().stream()
                        .allMatch(one -> up().stream()
                                .allMatch(other -> !zoneOf(one).equals(zoneOf(other))
                                        || replicasOn(one) - replicasOn(other) < 2)));
    }

    void startLoad() {
        await(() -> committed.size() == groups.size());
        settings().configure(CLIENT, nodes().subList(0, 3));
        isLoaded = true;
        startProcess(CLIENT, _ -> sendNext(0));
    }

    private void sendNext(int number) {
        if (isLoaded) {
            var _ = add(groups.get(number % groups.size()), 1).whenComplete((_, failure) -> {
                if (failure == null) {
                    acknowledgedCount++;
                } else {
                    failedCount++;
                }
            });
            world().after(Duration.ofSeconds(1), () -> world().node(CLIENT).execute(() -> sendNext(number + 1)));
        }
    }

    private CompletionStage<Long> add(GroupId group, long amount) {
        return CompletionStageConverter.direct(AskPattern.<Counter.Command, Long>ask(
                raft(CLIENT).ref(Counter.Command.class, group.value()),
                replyTo -> new Counter.Increment(amount, replyTo),
                Duration.ofSeconds(30),
                system().system().scheduler()));
    }

    /** Stops the load, and compares the counters with the replies. */
    void verify(boolean mayFail) {
        isLoaded = false;
        run(mayFail ? 30 : 5);
        long sum = groups.stream().mapToLong(group -> join(add(group, 0))).sum();
        assertTrue(mayFail || failedCount == 0, failedCount + " commands failed");
        assertTrue(
                acknowledgedCount > 0 && sum >= acknowledgedCount && sum <= acknowledgedCount + failedCount,
                sum + " of " + acknowledgedCount);
    }

    @Override
    protected boolean hasCapacity(NodeId node) {
        return !full.contains(node);
    }

    @Override
    protected ReplicaInstrumentation instrument(SimulatedProcess process, GroupId group) {
        if (!isChecking) {
            return observe(process, group, Optional.empty(), List.of());
        }
        return observe(process, group, Optional.ofNullable(checkedGroups().get(group)), List.of(new RoleObserver() {
            @Override
            public void onTransition(RoleState before, Transition transition, LogView log) {
                long index = transition.next().commitIndex();
                if (index > committedAt.getOrDefault(group, 0L)) {
                    committedAt.put(group, index);
                    log.configurationAt(index).ifPresent(next -> onCommitted(group, next));
                }
            }

            @Override
            public void onSent(NodeId to, PeerMessage message) {
                callCount +=
                        message instanceof PeerMessage.Hello || message instanceof PeerMessage.RequestPreVote ? 1 : 0;
            }
        }));
    }

    private void onCommitted(GroupId group, Configuration next) {
        Configuration before = committed.put(group, next);
        if (next.voters().size() < 3) {
            world().fail(new AssertionError(group + " has shrunk from " + before + " to " + next));
        }
        List<Configuration> changing = committed.values().stream()
                .filter(known -> !known.target().isEmpty())
                .toList();
        mostMovesAtOnce = Math.max(mostMovesAtOnce, changing.size());
        Set<NodeId> joining = new HashSet<>();
        changing.forEach(known -> known.target().stream()
                .filter(node -> !known.isVoter(node) && !joining.add(node))
                .forEach(nodesInSeveralMoves::add));
        moveCount += before != null && !before.voters().equals(next.voters()) ? 1 : 0;
    }
}
