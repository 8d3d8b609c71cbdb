package org.uitto.testkit.internal.cluster;

import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.uitto.log.NodeId;
import org.uitto.node.NodeHub;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.cluster.CrashableNode.CrashPolicy;
import org.uitto.testkit.internal.invariants.Coverage;
import org.uitto.testkit.internal.support.Fault;
import org.uitto.testkit.internal.support.InjectedBug;
import org.uitto.testkit.internal.world.DiskConditions;
import org.uitto.testkit.internal.world.NetworkConditions;
import org.uitto.testkit.internal.world.SimulatedDisk;
import org.uitto.testkit.internal.world.SimulatedNetwork.Link;
import org.uitto.testkit.internal.world.World;

/**
 * Injects and heals the faults of one run, whether planned, random or scripted, and records them for the sequence
 * diagram.
 */
public final class FaultInjector {
    private static final Duration QUICK_RESTART = Duration.ofMillis(10);

    private final World world;
    private final SimulatedCluster cluster;
    private final List<NodeId> nodes;
    private final Consumer<NodeId> starter;
    private final Story story;
    private final boolean recordsRaftSteps;
    private final Coverage coverage;
    private final boolean clocksAreTrusted;
    private final DataLossLimiter losses;
    private final PendingCrashes pendingCrashes;
    private final Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
    private final Map<NodeId, CrashableNode> observers = new HashMap<>();
    private final Map<NodeId, DiskConditions> normalDisks = new HashMap<>();
    private Function<NodeId, CrashPolicy> crashPolicies;
    private Optional<NodeId> latestLeader = Optional.empty();
    private int failingDisks;
    private long crashPointCount;
    private boolean active;

    /**
     * Creates an injector.
     *
     * @param starter starts a node
     * @param recordsRaftSteps whether the diagram also shows votes and commits
     * @param coverage counts the nodes' decisions, and the steps at which faults hit them
     */
    public FaultInjector(
            SimulatedCluster cluster,
            Consumer<NodeId> starter,
            Story story,
            boolean recordsRaftSteps,
            Coverage coverage) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.starter = starter;
        this.story = story;
        this.recordsRaftSteps = recordsRaftSteps;
        this.coverage = coverage;
        this.clocksAreTrusted = !cluster.settings().raft().lease().isZero();
        this.losses = new DataLossLimiter(cluster);
        this.pendingCrashes = new PendingCrashes(world);
        this.crashPolicies = node -> (point, _, crashPointNumber) -> pendingCrashes.due(node, point, crashPointNumber);
    }

    /** Makes nodes that start from now on crash according to {@code policies}, instead of the plan. */
    public void useCrashPolicies(Function<NodeId, CrashPolicy> policies) {
        crashPolicies = policies;
    }

    /** Returns how often each fault was injected. */
    public Map<Fault, Integer> counts() {
        return counts;
    }

    public DataLossLimiter losses() {
        return losses;
    }

    public boolean isActive() {
        return active;
    }

    long nextCrashPoint() {
        return ++crashPointCount;
    }

    /**
     * Enables faults. If {@code isRough}, the network, disks and clocks get random conditions; otherwise they are
     * healthy.
     */
    public void activate(boolean isRough, UnaryOperator<NetworkConditions> adjustment) {
        active = true;
        world.network().beforeEach(this::maybeCrashBeforeSend);
        nodes.forEach(node -> world.disks()
                .of(node)
                .beforeEachWrite(() -> observerOf(node)
                        .maybeCrash(
                                Fault.CRASH_AT_WRITE, false, observerOf(node).role())));
        if (isRough) {
            world.network().conditions(adjustment.apply(NetworkConditions.drawn(world.random("network conditions"))));
            for (NodeId node : nodes) {
                DiskConditions conditions = DiskConditions.drawn(world.random("disk conditions " + node));
                normalDisks.put(node, conditions);
                world.disks().of(node).conditions(conditions);
                world.node(node).clock().drift(world.random("drift " + node).between(-20_000, 20_000));
            }
        }
    }

    private void maybeCrashBeforeSend(NodeId from, Object message) {
        if (message instanceof NodeHub.Merged merged) {
            merged.envelopes().forEach(envelope -> maybeCrashBeforeSend(from, envelope));
        }
        CrashableNode sender = observers.get(from);
        if (sender != null && message instanceof PeerEnvelope envelope) {
            losses.onSend(from, envelope.start());
            sender.maybeCrash(
                    Fault.CRASH_AT_SEND, false, envelope.message().getClass().getSimpleName());
        }
    }

    private CrashableNode observerOf(NodeId node) {
        CrashableNode known = observers.get(node);
        return known == null ? observeNextIncarnation(node, InjectedBug.NONE) : known;
    }

    /** Returns the observer of the next incarnation of {@code node}, which injects {@code bug} and may crash it. */
    public CrashableNode observeNextIncarnation(NodeId node, InjectedBug bug) {
        CrashableNode next = new CrashableNode(node, bug, coverage, crashPolicies.apply(node), this);
        observers.put(node, next);
        return next;
    }

    /** Records that {@code node} has become leader. */
    void onLeader(NodeId node) {
        latestLeader = Optional.of(node);
    }

    /** Crashes {@code node} in the middle of a step. */
    void crashMidStep(NodeId node, PlannedFault fault, String at) {
        if (fault.kind() != Fault.CRASH) { // A plain crash was counted when it was scheduled.
            count(fault.kind(), at);
        }
        crash(node, fault.lasting());
    }

    private void count(Fault fault, String at) {
        counts.merge(fault, 1, Integer::sum);
        coverage.count(Coverage.Kind.FAULT, fault.at(at));
    }

    /** Schedules {@code fault} for when its crash point is reached. */
    public void schedule(PlannedFault fault) {
        pendingCrashes.add(nodes.get(fault.node()), fault);
    }

    /** Injects {@code fault} now, and heals it after its duration if it has one. */
    public void inject(PlannedFault fault) {
        if (!active) {
            return;
        }
        NodeId planned = nodes.get(fault.node());
        NodeId node = fault.isAtLeader() ? latestLeader.orElse(planned) : planned;
        Link link = new Link(node, nodes.get(fault.other()));
        Duration duration = fault.lasting();
        SimulatedDisk disk = world.disks().of(node);
        count(fault.kind(), observerOf(node).role());
        switch (fault.kind()) {
            case CRASH -> {
                if (fault.extent() > 0) {
                    pendingCrashes.add(node, fault.withExtent(crashPointCount + fault.extent()));
                } else {
                    crash(node, duration);
                }
            }
            case PAUSE -> during(duration, () -> pause(node), () -> resume(node));
            case STALLED_DISK -> during(duration, () -> stallDisk(node), () -> releaseDisk(node));
            case SLOW_DISK -> {
                DiskConditions normal = normalDisks.getOrDefault(node, DiskConditions.calm());
                disk.conditions(normal);
                slowDisk(node, (int) fault.extent());
                world.after(duration, () -> disk.conditions(active ? normal : DiskConditions.calm()));
            }
            case FAILING_DISK -> failDisk(node, duration, "fails writes", disk::failWrites);
            case FULL_DISK -> failDisk(node, duration, "is full", disk::fill);
            case PARTITION -> {
                int size = (int) fault.extent();
                partition(nodes.subList(0, size), nodes.subList(size, nodes.size()));
                world.after(duration, this::heal);
            }
            case PARTIAL_PARTITION ->
                onLink(link, duration, () -> partition(List.of(node), List.of(link.to())), () -> {
                    world.network().restore(link);
                    world.network().restore(link.reversed());
                });
            case ISOLATION -> during(duration, () -> isolate(node), this::heal);
            case ONE_WAY_CUT ->
                onLink(
                        link,
                        duration,
                        () -> cut(node, link.to()),
                        () -> world.network().restore(link));
            case SLOW_LINK ->
                onLink(
                        link,
                        duration,
                        () -> slowLink(node, link.to(), Duration.ofMillis(fault.extent())),
                        () -> world.network().slow(link, Duration.ZERO));
            case LOST_DISK -> lose(node, duration, "has lost its disk", disk::wipe);
            case DAMAGED_LOG -> lose(node, duration, "has a corrupt log", disk::damageEvents);
            case DAMAGED_SNAPSHOT -> lose(node, duration, "has corrupt snapshots", disk::damageSnapshots);
            case MISDIRECTED_WRITE -> misdirect(node);
            case SET_BACK_DISK -> losses.copyOf(node).ifPresent(copy -> rollBack(node, copy));
            case CLOCK_JUMP -> {
                if (!clocksAreTrusted) {
                    jump(node, Duration.ofNanos(fault.extent()));
                }
            }
            case HAND_OVER -> handOver();
            default -> throw new IllegalArgumentException("This fault cannot be injected at a given time: " + fault);
        }
    }

    private void during(Duration duration, Runnable onset, Runnable recovery) {
        onset.run();
        world.after(duration, recovery);
    }

    private void onLink(Link link, Duration duration, Runnable onset, Runnable recovery) {
        if (!link.from().equals(link.to())) {
            during(duration, onset, recovery);
        }
    }

    /** The log is fail-stop after the first failure, so the node is restarted afterwards, as an operator would. */
    private void failDisk(NodeId node, Duration duration, String how, Consumer<Boolean> failing) {
        if (!losses.mayRestart()) {
            return;
        }
        note(node, "has a disk that " + how);
        failingDisks++;
        failing.accept(true);
        world.after(duration, () -> {
            failingDisks--;
            failing.accept(false);
            crash(node, QUICK_RESTART);
        });
    }

    private void lose(NodeId node, Duration downFor, String what, Runnable loss) {
        if (losses.isTolerable(node)) {
            crash(node, downFor);
            lose(node, what, loss);
        }
    }

    private void lose(NodeId node, String what, Runnable loss) {
        note(node, what);
        loss.run();
        losses.onDataLoss(node);
    }

    private void misdirect(NodeId node) {
        if (!observerOf(node).role().isEmpty() && losses.misdirect(node)) {
            note(node, "has a disk that will write to the wrong place once");
        }
    }

    private void rollBack(NodeId node, SimulatedDisk.DiskCopy copy) {
        if (failingDisks == 0) { // A node with a failing disk will soon be restarted.
            lose(node, QUICK_RESTART, "has its disk rolled back to an old copy", () -> losses.rollBack(node, copy));
        }
    }

    private void crash(NodeId node, Duration downFor) {
        if (world.node(node).isUp() && losses.mayRestart()) {
            crash(node);
            world.after(downFor, () -> start(node));
        }
    }

    public void crash(NodeId node) {
        if (world.node(node).isUp()) {
            note(node, "crashes");
            world.node(node).kill();
            losses.onCrash(node);
        }
    }

    public void start(NodeId node) {
        if (!world.node(node).isUp()) {
            starter.accept(node);
            note(node, "starts");
        }
    }

    public void pause(NodeId node) {
        if (world.node(node).isUp()) {
            note(node, "is paused");
            world.node(node).pause();
        }
    }

    public void resume(NodeId node) {
        if (world.node(node).isPaused()) {
            note(node, "resumes");
            world.node(node).resume();
        }
    }

    public void partition(Collection<NodeId> side, Collection<NodeId> otherSide) {
        story.noteForAll(world.nowNanos(), "partition of " + side + " from " + otherSide);
        world.network().partition(side, otherSide);
    }

    public void isolate(NodeId node) {
        note(node, "is isolated from all nodes and clients");
        world.network().isolate(node);
    }

    public void cut(NodeId from, NodeId to) {
        note(from, "can no longer reach " + to);
        world.network().cut(new Link(from, to));
    }

    public void slowLink(NodeId from, NodeId to, Duration extra) {
        note(from, "reaches " + to + " with a delay of " + extra.toMillis() + " ms");
        world.network().slow(new Link(from, to), extra);
    }

    public void heal() {
        story.noteForAll(world.nowNanos(), "the network is healed");
        world.network().healAll();
    }

    public void slowDisk(NodeId node, int factor) {
        note(node, "has a disk " + factor + " times as slow");
        SimulatedDisk disk = world.disks().of(node);
        disk.conditions(disk.conditions().slowedBy(factor));
    }

    public void stallDisk(NodeId node) {
        note(node, "has a hanging disk");
        world.disks().of(node).stall();
    }

    public void releaseDisk(NodeId node) {
        note(node, "has a disk that works again");
        world.disks().of(node).release();
    }

    /** Crashes the node and wipes its disk. */
    public void loseDisk(NodeId node) {
        crash(node);
        lose(node, "has lost its disk", world.disks().of(node)::wipe);
    }

    public void jump(NodeId node, Duration ahead) {
        note(node, "has its clock jump ahead by " + ahead.toMillis() + " ms");
        world.node(node).clock().jump(ahead.toNanos());
    }

    public void handOver() {
        RequestTransfer request =
                new RequestTransfer(Optional.empty(), cluster.system().system().ignoreRef());
        cluster.checkedGroups().keySet().forEach(group -> nodes.forEach(node -> cluster.tell(node, group, request)));
    }

    /** Heals all faults, and restarts all nodes that are down. */
    public void healAll() {
        active = false;
        world.network().healAll();
        world.network().conditions(NetworkConditions.calm());
        for (NodeId node : nodes) {
            SimulatedDisk disk = world.disks().of(node);
            disk.heal();
            disk.conditions(DiskConditions.calm());
            resume(node);
        }
        nodes.forEach(this::start);
    }

    private void note(NodeId node, String text) {
        recordStep(Story.Kind.FAULT, node, text);
    }

    void recordStep(Story.Kind kind, NodeId node, String text) {
        story.note(world.nowNanos(), kind, node.value(), text);
    }

    void recordRaftStep(NodeId node, String text) {
        if (recordsRaftSteps) {
            recordStep(Story.Kind.NOTE, node, text);
        }
    }
}
