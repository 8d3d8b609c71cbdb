package org.uitto.testkit;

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
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.testkit.CrashableNode.Fate;
import org.uitto.testkit.SimulatedNetwork.Link;

/** Breaks and mends the machines of one run, as is planned, drawn or written in a script, and tells its story of it. */
final class FaultInjector {
    private static final Duration SHORTLY = Duration.ofMillis(10);

    private final World world;
    private final SimulatedCluster cluster;
    private final List<NodeId> nodes;
    private final Consumer<NodeId> starter;
    private final Story story;
    private final boolean isAboutRaft;
    private final Coverage coverage;
    private final boolean clocksAreTrusted;
    private final DiskLosses losses;
    private final PendingCrashes dooms;
    private final Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
    private final Map<NodeId, CrashableNode> haunted = new HashMap<>();
    private final Map<NodeId, DiskConditions> usualDisks = new HashMap<>();
    private Function<NodeId, Fate> fates;
    private Optional<NodeId> latestLeader = Optional.empty();
    private int failingDisks;
    private long chanceCount;
    private boolean atWork;

    /**
     * @param starter starts a node
     * @param isAboutRaft whether the story tells of votes and commits, too
     * @param coverage counts what nodes decide, and at which of their steps faults have struck
     */
    FaultInjector(
            SimulatedCluster cluster, Consumer<NodeId> starter, Story story, boolean isAboutRaft, Coverage coverage) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.nodes = cluster.nodes();
        this.starter = starter;
        this.story = story;
        this.isAboutRaft = isAboutRaft;
        this.coverage = coverage;
        this.clocksAreTrusted = cluster.goesByLeases();
        this.losses = new DiskLosses(cluster);
        this.dooms = new PendingCrashes(world);
        this.fates = node -> (moment, isYoungLeader, chance) -> dooms.due(node, moment, chance);
    }

    /** Has nodes that start from now on die in the midst of what they do when {@code drawn} says so, and not as planned. */
    void leaveTo(Function<NodeId, Fate> drawn) {
        fates = drawn;
    }

    /** How often each fault has struck. */
    Map<Fault, Integer> counts() {
        return counts;
    }

    DiskLosses losses() {
        return losses;
    }

    boolean areAtWork() {
        return atWork;
    }

    long nextChance() {
        return ++chanceCount;
    }

    /** From now on faults strike. {@code isRough} makes networks, disks and clocks what this run has drawn; else they are calm. */
    void begin(boolean isRough, UnaryOperator<NetworkConditions> tempered) {
        atWork = true;
        world.network().beforeEach(this::perhapsDieBeforeSending);
        nodes.forEach(node -> world.disks()
                .of(node)
                .beforeEachWrite(() -> haunted(node)
                        .perhapsDie(Fault.CRASH_AT_WRITE, false, haunted(node).role())));
        if (isRough) {
            world.network().conditions(tempered.apply(NetworkConditions.drawn(world.random("network conditions"))));
            for (NodeId node : nodes) {
                DiskConditions conditions = DiskConditions.drawn(world.random("disk conditions " + node));
                usualDisks.put(node, conditions);
                world.disks().of(node).conditions(conditions);
                world.node(node).clock().drift(world.random("drift " + node).between(-20_000, 20_000));
            }
        }
    }

    private void perhapsDieBeforeSending(NodeId from, Object message) {
        CrashableNode sender = haunted.get(from);
        if (sender != null && message instanceof PeerEnvelope envelope) {
            losses.speaks(from, envelope.start());
            sender.perhapsDie(
                    Fault.CRASH_AT_SEND, false, envelope.message().getClass().getSimpleName());
        }
    }

    private CrashableNode haunted(NodeId node) {
        CrashableNode known = haunted.get(node);
        return known == null ? haunting(node, InjectedBug.NONE) : known;
    }

    /** What watches the next life of {@code node}, breaks its rules as {@code sabotage} says, and may end it. */
    CrashableNode haunting(NodeId node, InjectedBug sabotage) {
        CrashableNode next = new CrashableNode(node, sabotage, coverage, fates.apply(node), this);
        haunted.put(node, next);
        return next;
    }

    /** {@code node} has begun to lead. */
    void leads(NodeId node) {
        latestLeader = Optional.of(node);
    }

    /** Has {@code fault} strike in the midst of what {@code node} does. */
    void strikeInMidst(NodeId node, PlannedFault fault, String at) {
        if (fault.kind() != Fault.CRASH) { // That was counted when it was announced.
            count(fault.kind(), at);
        }
        crash(node, fault.lasting());
    }

    private void count(Fault fault, String at) {
        counts.merge(fault, 1, Integer::sum);
        coverage.count(Coverage.Kind.FAULT, fault.at(at));
    }

    /** Has {@code fault} strike once its moment comes. */
    void announce(PlannedFault fault) {
        dooms.add(nodes.get(fault.node()), fault);
    }

    /** Has {@code fault} strike now; ends it again after a while if it is of that kind. */
    void strike(PlannedFault fault) {
        if (!atWork) {
            return;
        }
        NodeId drawn = nodes.get(fault.node());
        NodeId node = fault.isAtLeader() ? latestLeader.orElse(drawn) : drawn;
        Link link = new Link(node, nodes.get(fault.other()));
        Duration lasting = fault.lasting();
        SimulatedDisk disk = world.disks().of(node);
        count(fault.kind(), haunted(node).role());
        switch (fault.kind()) {
            case CRASH -> {
                if (fault.extent() > 0) {
                    dooms.add(node, fault.withExtent(chanceCount + fault.extent()));
                } else {
                    crash(node, lasting);
                }
            }
            case PAUSE -> during(lasting, () -> pause(node), () -> resume(node));
            case STALLED_DISK -> during(lasting, () -> stallDisk(node), () -> releaseDisk(node));
            case SLOW_DISK -> {
                DiskConditions usual = usualDisks.getOrDefault(node, DiskConditions.calm());
                disk.conditions(usual);
                slowDisk(node, (int) fault.extent());
                world.after(lasting, () -> disk.conditions(atWork ? usual : DiskConditions.calm()));
            }
            case FAILING_DISK -> fails(node, lasting, "refuses to write", disk::failWrites);
            case FULL_DISK -> fails(node, lasting, "has no room left", disk::fill);
            case PARTITION -> {
                int size = (int) fault.extent();
                partition(nodes.subList(0, size), nodes.subList(size, nodes.size()));
                world.after(lasting, this::heal);
            }
            case PARTIAL_PARTITION ->
                onLink(link, lasting, () -> partition(List.of(node), List.of(link.to())), () -> {
                    world.network().restore(link);
                    world.network().restore(link.reversed());
                });
            case ISOLATION -> during(lasting, () -> isolate(node), this::heal);
            case ONE_WAY_CUT ->
                onLink(
                        link,
                        lasting,
                        () -> cut(node, link.to()),
                        () -> world.network().restore(link));
            case SLOW_LINK ->
                onLink(
                        link,
                        lasting,
                        () -> slowLink(node, link.to(), Duration.ofMillis(fault.extent())),
                        () -> world.network().slow(link, Duration.ZERO));
            case LOST_DISK -> lose(node, lasting, "has lost its disk", disk::wipe);
            case DAMAGED_LOG -> lose(node, lasting, "has a damaged log", disk::damageEvents);
            case DAMAGED_SNAPSHOT -> lose(node, lasting, "has damaged snapshots", disk::damageSnapshots);
            case MISDIRECTED_WRITE -> misdirect(node);
            case SET_BACK_DISK -> losses.copyOf(node).ifPresent(copy -> setBack(node, copy));
            case CLOCK_JUMP -> {
                if (!clocksAreTrusted) {
                    jump(node, Duration.ofNanos(fault.extent()));
                }
            }
            case HAND_OVER -> handOver();
            default -> throw new IllegalArgumentException("This does not strike at a time of its own: " + fault);
        }
    }

    private void during(Duration lasting, Runnable begins, Runnable ends) {
        begins.run();
        world.after(lasting, ends);
    }

    private void onLink(Link link, Duration lasting, Runnable begins, Runnable ends) {
        if (!link.from().equals(link.to())) {
            during(lasting, begins, ends);
        }
    }

    /** The log latches shut at the first failure; an operator brings the node back. */
    private void fails(NodeId node, Duration lasting, String how, Consumer<Boolean> failing) {
        if (!losses.mayStartAnew()) {
            return;
        }
        note(node, "has a disk that " + how);
        failingDisks++;
        failing.accept(true);
        world.after(lasting, () -> {
            failingDisks--;
            failing.accept(false);
            crash(node, SHORTLY);
        });
    }

    private void lose(NodeId node, Duration downFor, String what, Runnable loss) {
        if (losses.isBearable(node)) {
            crash(node, downFor);
            lose(node, what, loss);
        }
    }

    private void lose(NodeId node, String what, Runnable loss) {
        note(node, what);
        loss.run();
        cluster.invariants().lost(node);
    }

    private void misdirect(NodeId node) {
        if (!haunted(node).role().isEmpty() && losses.misdirect(node)) {
            note(node, "has a disk that will write to the wrong place once");
        }
    }

    private void setBack(NodeId node, SimulatedDisk.DiskCopy copy) {
        if (failingDisks == 0) { // Whoever has such a disk is started anew before long.
            lose(node, SHORTLY, "has an old copy in place of its disk", () -> losses.putBack(node, copy));
        }
    }

    private void crash(NodeId node, Duration downFor) {
        if (world.node(node).isUp() && losses.mayStartAnew()) {
            crash(node);
            world.after(downFor, () -> start(node));
        }
    }

    void crash(NodeId node) {
        if (world.node(node).isUp()) {
            note(node, "crashes");
            world.node(node).kill();
            losses.died(node);
        }
    }

    void start(NodeId node) {
        if (!world.node(node).isUp()) {
            starter.accept(node);
            note(node, "starts");
        }
    }

    void pause(NodeId node) {
        if (world.node(node).isUp()) {
            note(node, "is paused");
            world.node(node).pause();
        }
    }

    void resume(NodeId node) {
        if (world.node(node).isPaused()) {
            note(node, "goes on");
            world.node(node).resume();
        }
    }

    void partition(Collection<NodeId> side, Collection<NodeId> otherSide) {
        story.toAll(world.nowNanos(), "partition of " + side + " from " + otherSide);
        world.network().partition(side, otherSide);
    }

    void isolate(NodeId node) {
        note(node, "is cut off from all, clients included");
        world.network().isolate(node);
    }

    void cut(NodeId from, NodeId to) {
        note(from, "is not heard by " + to + " any more");
        world.network().cut(new Link(from, to));
    }

    void slowLink(NodeId from, NodeId to, Duration extra) {
        note(from, "is heard by " + to + " " + extra.toMillis() + " ms later");
        world.network().slow(new Link(from, to), extra);
    }

    void heal() {
        story.toAll(world.nowNanos(), "the network is whole again");
        world.network().healAll();
    }

    void slowDisk(NodeId node, int factor) {
        note(node, "has a disk " + factor + " times as slow");
        SimulatedDisk disk = world.disks().of(node);
        disk.conditions(disk.conditions().slowedBy(factor));
    }

    void stallDisk(NodeId node) {
        note(node, "has a hanging disk");
        world.disks().of(node).stall();
    }

    void releaseDisk(NodeId node) {
        note(node, "has a disk that works again");
        world.disks().of(node).release();
    }

    /** The node dies and its disk is empty. */
    void loseDisk(NodeId node) {
        crash(node);
        lose(node, "has lost its disk", world.disks().of(node)::wipe);
    }

    void jump(NodeId node, Duration ahead) {
        note(node, "has its clock jump ahead by " + ahead.toMillis() + " ms");
        world.node(node).clock().jump(ahead.toNanos());
    }

    void handOver() {
        nodes.forEach(node -> cluster.handOver(
                node, Optional.empty(), cluster.system().system().ignoreRef()));
    }

    /** Ends all faults: everything that is broken works again and whoever is down comes back. */
    void mendAll() {
        atWork = false;
        world.network().healAll();
        world.network().conditions(NetworkConditions.calm());
        for (NodeId node : nodes) {
            SimulatedDisk disk = world.disks().of(node);
            disk.mend();
            disk.conditions(DiskConditions.calm());
            resume(node);
        }
        nodes.forEach(this::start);
    }

    private void note(NodeId node, String text) {
        tell(Story.Kind.FAULT, node, text);
    }

    void tell(Story.Kind kind, NodeId node, String text) {
        story.note(world.nowNanos(), kind, node.value(), text);
    }

    void tellOfRaft(NodeId node, String text) {
        if (isAboutRaft) {
            tell(Story.Kind.NOTE, node, text);
        }
    }
}
