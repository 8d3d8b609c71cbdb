package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.uitto.internal.hosting.ReplicaInstrumentation;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.NodeId;
import org.uitto.node.Contact;
import org.uitto.platform.Platform;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.internal.RoleObserver;
import org.uitto.testkit.internal.invariants.Coverage;
import org.uitto.testkit.internal.invariants.RaftInvariants;
import org.uitto.testkit.internal.invariants.SnapshotFileInvariants;
import org.uitto.testkit.internal.world.SimulatedSystem;
import org.uitto.testkit.internal.world.World;

/** Production nodes and clients on simulated machines, disks and network. A subclass chooses what the nodes host, and adds checks for it. */
public class SimulatedCluster {
    /** The machine of the operator's commands. Faults do not affect its links, so it reaches every node that is up. */
    public static final NodeId OPERATOR = new NodeId("uitto-operator");

    private static final Duration OPERATOR_DELAY = Duration.ofNanos(200_000);

    private final World world;
    private final SimulatedSystem system;
    private final List<NodeId> nodes;
    private final ClusterSettings settings;
    private final Map<NodeId, SimulatedSystem> updatedSystems = new HashMap<>();
    private final Map<NodeId, SimulatedProcess> processes = new HashMap<>();
    private final Map<GroupId, Map<NodeId, ObservedReplica>> replicas = new HashMap<>();
    private final Map<GroupId, RaftInvariants> checkedGroups = new TreeMap<>();
    private final Map<NodeId, NodeId> misdirected = new HashMap<>();
    private final Map<NodeId, Duration> clockOffsets = new HashMap<>();
    private BiPredicate<NodeId, Object> isDropped = (_, _) -> false;
    private int incarnationCount;

    /** Creates a cluster in which {@code nodes}, which are down, may host replicas. Any other machine is a client. */
    public SimulatedCluster(World world, SimulatedSystem system, List<NodeId> nodes, ClusterSettings settings) {
        this.world = world;
        this.system = system;
        this.nodes = nodes;
        this.settings = settings;
    }

    /** Returns the ids from {@code prefix + 1} to {@code prefix + count}. */
    public static List<NodeId> nodes(String prefix, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> new NodeId(prefix + number))
                .toList();
    }

    /** Returns all nodes that may host a replica. */
    public final List<NodeId> nodes() {
        return nodes;
    }

    static Contact contactOf(NodeId node) {
        return new Contact(node.value(), 1);
    }

    /** Returns the address of {@code node}, which exists only in the simulated network. */
    public static String addressOf(NodeId node) {
        return contactOf(node).toString();
    }

    public static Member memberAt(NodeId node) {
        return Member.at(addressOf(node));
    }

    public final World world() {
        return world;
    }

    public final SimulatedSystem system() {
        return system;
    }

    /** Returns the actor system in which the next process of {@code machine} runs. */
    public final SimulatedSystem systemOf(NodeId machine) {
        return updatedSystems.getOrDefault(machine, system);
    }

    /** Makes the later processes of {@code machine} run in another actor system, whose serializers may know other classes. */
    public final void update(NodeId machine, SimulatedSystem next) {
        updatedSystems.put(machine, next);
    }

    public final ClusterSettings settings() {
        return settings;
    }

    /** Runs the world until {@code stage} is complete, and returns its result. */
    public <T> T join(CompletionStage<T> stage) {
        return Platform.of(system.system()).join(stage);
    }

    /** Starts a process on {@code machine}, which must be down, and runs {@code main} as its first step. */
    public final SimulatedProcess startProcess(NodeId machine, Consumer<SimulatedProcess> main) {
        SimulatedProcess process =
                new SimulatedProcess(this, world.node(machine), settings.of(machine, nodes.contains(machine)));
        processes.put(machine, process);
        world.node(machine).execute(() -> main.accept(process));
        return process;
    }

    /** Replaces the operator's process by one with these contact points, as a new command does. */
    public final SimulatedProcess startOperator(List<NodeId> contactPoints) {
        world.node(OPERATOR).kill();
        settings.configure(OPERATOR, contactPoints);
        return startProcess(OPERATOR, SimulatedProcess::raft);
    }

    /** Returns the process that {@code machine} runs; empty if it is down. */
    public final Optional<SimulatedProcess> processOf(NodeId machine) {
        return Optional.ofNullable(processes.get(machine)).filter(SimulatedProcess::isAlive);
    }

    /** Returns the latest replica of {@code group} that the running process of {@code node} has started. */
    public final Optional<ObservedReplica> replicaOf(NodeId node, GroupId group) {
        return Optional.ofNullable(replicas.getOrDefault(group, Map.of()).get(node))
                .filter(ObservedReplica::isAlive);
    }

    /** Returns the running node that takes itself for the leader of {@code group} in the highest term. */
    public final Optional<NodeId> leaderOf(GroupId group) {
        return replicas.getOrDefault(group, Map.of()).entrySet().stream()
                .filter(each ->
                        each.getValue().isAlive() && each.getValue().asLeader().isPresent())
                .max(Comparator.comparingLong(
                        each -> each.getValue().asLeader().orElseThrow().term()))
                .map(Map.Entry::getKey);
    }

    /** Passes {@code message} directly to a replica, if that runs. */
    public final void tell(NodeId node, GroupId group, ReplicaInput message) {
        replicaOf(node, group).flatMap(ObservedReplica::ref).ifPresent(replica -> replica.tell(message));
    }

    /** Checks Raft's invariants on the replicas of a new group that start from now on. */
    public final RaftInvariants check(GroupId group, List<NodeId> initialMembers) {
        RaftInvariants invariants =
                new RaftInvariants(Configuration.of(initialMembers), violation -> onViolation(group, violation));
        checkedGroups.put(group, invariants);
        return invariants;
    }

    /** Returns whether {@code node} reports free memory and disk space. */
    protected boolean hasCapacity(NodeId node) {
        return true;
    }

    /** Returns the Raft group that has the data of an entity type's group: its shared log, or else itself. */
    public String raftGroupOf(String name) {
        return name;
    }

    /** Fails the run. */
    protected void onViolation(GroupId group, AssertionError violation) {
        world.fail(violation);
    }

    /** Returns the checker of each group that has one. */
    public final Map<GroupId, RaftInvariants> checkedGroups() {
        return checkedGroups;
    }

    /** Returns the instrumentation for a replica that {@code process} starts. An override must build on {@link #observe}. */
    protected ReplicaInstrumentation instrument(SimulatedProcess process, GroupId group) {
        return observe(process, group, Optional.ofNullable(checkedGroups.get(group)), List.of());
    }

    /** Registers a replica, and returns the instrumentation that reports its steps to {@code invariants} and {@code observers}. */
    protected final ReplicaInstrumentation observe(
            SimulatedProcess process,
            GroupId group,
            Optional<RaftInvariants> invariants,
            List<RoleObserver> observers) {
        ObservedReplica replica = new ObservedReplica(process, invariants.map(checker -> checker.watch(process.id())));
        replicas.computeIfAbsent(group, _ -> new TreeMap<>()).put(process.id(), replica);
        RoleObserver files = new SnapshotFileInvariants(world, process.id(), group, process::isAlive);
        return replica.instrumentation(
                Stream.concat(Stream.of(files), observers.stream()).toList());
    }

    /** Sets the time of day of {@code machine} to its monotonic time plus {@code offset}. */
    public final void setClockOffset(NodeId machine, Duration offset) {
        clockOffsets.put(machine, offset);
    }

    final long millisOf(NodeId machine) {
        return TimeUnit.NANOSECONDS.toMillis(world.node(machine).clock().nanoTime())
                + clockOffsets.getOrDefault(machine, Duration.ZERO).toMillis();
    }

    final int nextIncarnation() {
        return ++incarnationCount;
    }

    /** Delivers the messages for {@code node} to {@code other} from now on, as with a wrong or reassigned address. */
    public final void misdirect(NodeId node, NodeId other) {
        misdirected.put(node, other);
    }

    /** Drops the messages that {@code filter} accepts, given their senders. Replaces the previous filter. */
    public final void dropIf(BiPredicate<NodeId, Object> filter) {
        isDropped = filter;
    }

    /** Sends a message, and passes the receiving process to {@code onArrival} each time it arrives. */
    final void send(NodeId from, NodeId addressee, Object message, Consumer<SimulatedProcess> onArrival) {
        if (isDropped.test(from, message)) {
            return;
        }
        NodeId to = misdirected.getOrDefault(addressee, addressee);
        if (from.equals(OPERATOR) || to.equals(OPERATOR)) {
            world.after(OPERATOR_DELAY, () -> processOf(to).ifPresent(onArrival));
        } else {
            world.network().send(from, to, message, _ -> processOf(to).ifPresent(onArrival));
        }
    }

    /** Collects the statistics of the run. */
    public final RunReport report(Map<?, Integer> faults, int operationCount, boolean isUndecided, Coverage coverage) {
        Map<String, Integer> named = new TreeMap<>();
        faults.forEach((fault, count) -> named.put(fault.toString(), count));
        return new RunReport(
                world.seed(),
                world.trace().hash(),
                world.steps(),
                world.nowNanos(),
                nodes.size(),
                sum(RaftInvariants::leaderCount),
                sum(RaftInvariants::committedCount),
                sum(RaftInvariants::compactionCount),
                sum(RaftInvariants::installationCount),
                sum(RaftInvariants::reconfigurationCount),
                operationCount,
                isUndecided,
                named,
                world.network().countsByName(),
                coverage);
    }

    private int sum(ToIntFunction<RaftInvariants> count) {
        return checkedGroups.values().stream().mapToInt(count).sum();
    }
}
