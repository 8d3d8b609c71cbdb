package org.uitto.testkit.internal.split;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.log.Configuration;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.testkit.DiskConditions;
import org.uitto.testkit.NetworkConditions;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SimulatedNetwork;
import org.uitto.testkit.World;

/** Injects faults into a {@link SplitSimulation}. A stage of a split may last only milliseconds, so faults follow its start. */
final class SplitFaults {

    /** The kinds of faults. */
    enum Kind {
        CRASH,
        /** A crash in the middle of a step, before a message is sent or a write is queued. */
        CRASH_IN_STEP,
        CRASH_OF_ALL,
        PAUSE,
        PARTITION,
        ISOLATION,
        /** A period in which many messages are lost, delayed and duplicated. */
        BAD_NETWORK,
        SLOW_DISK,
        LOST_DISK,
        SNAPSHOT,
        LEADER_TRANSFER,
        MEMBERS_OF_FIRST_GROUP,
        MEMBERS_OF_PARENT,
        MEMBERS_OF_NEW_GROUP
    }

    /** Every message has the same delay, so that a link keeps their order, as a connection does. */
    static final NetworkConditions GOOD_CONDITIONS = new NetworkConditions(300_000, 300_000, 0, 0, 0, 0);

    private static final NetworkConditions BAD_CONDITIONS =
            new NetworkConditions(100_000, 20_000_000, 0.3, 0.2, 0.1, 2_000_000_000);

    private final World world;
    private final SplitCluster cluster;
    private final SplitInvariants invariants;
    private final List<NodeId> machines;
    private final SeededRandom random;
    private final List<Kind> kinds = new ArrayList<>();
    private final double chancePerStage;
    private final Map<String, Integer> counts = new TreeMap<>();

    /** The only node that loses its disk, so that no change of members can make the losses a majority. */
    private final NodeId losesDisk;

    /** For each node that is about to crash, the number of messages and writes before it does. */
    private final Map<NodeId, Integer> effectsBeforeCrash = new HashMap<>();

    private NetworkConditions usualConditions = GOOD_CONDITIONS;
    private boolean isActive;

    /** Draws the kinds of faults of this run. Each is absent from many runs, because one fault can mask another. */
    SplitFaults(SplitCluster cluster) {
        this.world = cluster.world();
        this.cluster = cluster;
        this.invariants = cluster.invariants();
        this.machines = cluster.setup().machines();
        this.random = world.random("faults");
        Stream.of(Kind.values()).filter(kind -> random.chance(0.5)).forEach(kinds::add);
        if (machines.size()
                > cluster.setup().members().size()) { // Only such runs can replace members, so they do it more often.
            Stream.of(Kind.MEMBERS_OF_FIRST_GROUP, Kind.MEMBERS_OF_PARENT, Kind.MEMBERS_OF_NEW_GROUP)
                    .filter(kind -> random.chance(0.6))
                    .forEach(kinds::add);
        }
        this.chancePerStage = random.between(20, 70) / 100.0;
        this.losesDisk = pick(machines);
    }

    /** Returns how often each kind of fault was injected in each stage. */
    Map<String, Integer> counts() {
        return counts;
    }

    /** Starts injecting faults, until {@link #heal}. */
    void start() {
        isActive = !kinds.isEmpty();
        if (random.chance(0.5)) {
            usualConditions = NetworkConditions.drawn(random).milder();
            machines.forEach(node -> world.disks().of(node).conditions(DiskConditions.drawn(random)));
        }
        world.network().conditions(usualConditions);
        world.network().beforeEach((from, message) -> beforeEffect(from));
        for (NodeId node : machines) {
            world.disks().of(node).beforeEachWrite(() -> beforeEffect(node));
            world.node(node).clock().drift(random.between(-20_000, 20_000));
        }
        invariants.onStage(stage -> injectSoon());
        injectSoon();
    }

    private void injectSoon() {
        for (int i = 0; i < 3 && isActive && random.chance(chancePerStage); i++) {
            long maxDelayMicros = pick(List.of(0, 1_000, 10_000, 1_000_000));
            world.after(TimeUnit.MICROSECONDS.toNanos(random.between(0, maxDelayMicros)), this::inject);
        }
    }

    private void inject() {
        if (!isActive) {
            return;
        }
        Kind kind = pick(kinds);
        CommittedGroup group = pick(List.of(invariants.firstGroup(), invariants.parent(), invariants.newGroup()));
        NodeId node =
                cluster.leaderOf(group).filter(leader -> random.chance(0.6)).orElseGet(() -> pick(machines));
        Stage stage = invariants.stage();
        if (inject(kind, group, node)) {
            world.trace().add(time() + kind + " in " + stage);
            counts.merge(stage + ": " + kind, 1, Integer::sum);
        }
    }

    private String time() {
        return TimeUnit.NANOSECONDS.toMillis(world.nowNanos()) + " ms: ";
    }

    /** Returns whether the fault was possible. */
    private boolean inject(Kind kind, CommittedGroup group, NodeId node) {
        SimulatedNetwork network = world.network();
        switch (kind) {
            case CRASH -> {
                return crash(node);
            }
            case CRASH_IN_STEP -> effectsBeforeCrash.put(node, random.below(6));
            case CRASH_OF_ALL -> machines.forEach(this::crash);
            case PAUSE -> during(world.node(node)::pause, world.node(node)::resume);
            case PARTITION -> during(() -> partition(node), network::healAll);
            case ISOLATION -> during(() -> network.isolate(node), () -> network.rejoin(node));
            case BAD_NETWORK ->
                during(() -> network.conditions(BAD_CONDITIONS), () -> network.conditions(usualConditions));
            case SLOW_DISK ->
                during(world.disks().of(node)::stall, world.disks().of(node)::release);
            case LOST_DISK -> {
                return loseDisk();
            }
            case SNAPSHOT -> machines.forEach(each -> cluster.tell(each, group, ReplicaInput.TakeSnapshot::new));
            case LEADER_TRANSFER ->
                machines.forEach(each -> cluster.<TransferOutcome>tell(
                        each, group, replyTo -> new ReplicaInput.RequestTransfer(Optional.empty(), replyTo)));
            case MEMBERS_OF_FIRST_GROUP -> {
                return changeMembers(invariants.firstGroup());
            }
            case MEMBERS_OF_PARENT -> {
                return changeMembers(invariants.parent());
            }
            case MEMBERS_OF_NEW_GROUP -> {
                return changeMembers(invariants.newGroup());
            }
        }
        return true;
    }

    /** Returns the duration of a fault. A few outlast the wait for a handover, or the wait for the new group's bootstrap. */
    private Duration duration() {
        long maxMillis = random.chance(0.02) ? 45_000 : random.chance(0.15) ? 8_000 : pick(List.of(50, 500, 2_000));
        return Duration.ofMillis(random.between(1, maxMillis));
    }

    private void during(Runnable onset, Runnable recovery) {
        onset.run();
        world.after(duration(), recovery);
    }

    private boolean crash(NodeId node) {
        boolean isUp = world.node(node).isUp();
        if (isUp) {
            during(world.node(node)::kill, () -> cluster.start(node));
        }
        return isUp;
    }

    private void beforeEffect(NodeId node) {
        Integer left = effectsBeforeCrash.computeIfPresent(node, (same, count) -> count - 1);
        if (left != null && left < 0) {
            effectsBeforeCrash.remove(node);
            crash(node);
        }
    }

    private void partition(NodeId node) {
        Map<Boolean, List<NodeId>> sides = Stream.concat(machines.stream(), cluster.setup().clients().stream())
                .collect(Collectors.partitioningBy(each -> each.equals(node) || random.chance(0.3)));
        world.network().partition(sides.getOrDefault(true, List.of()), sides.getOrDefault(false, List.of()));
    }

    private boolean loseDisk() {
        List<CommittedGroup> groups = invariants.groups();
        if (!groups.stream().allMatch(group -> group.raft().toleratesLossOf(Set.of(losesDisk))) || !crash(losesDisk)) {
            return false;
        }
        world.disks().of(losesDisk).wipe();
        groups.forEach(group -> group.raft().onDataLoss(losesDisk));
        return true;
    }

    /** Asks the leader to add, remove or replace members, up to all of them. A group never shrinks below three voters. */
    private boolean changeMembers(CommittedGroup group) {
        Configuration current = group.raft().committedConfiguration();
        List<NodeId> voters = new ArrayList<>(current.voters());
        List<NodeId> others = new ArrayList<>(machines);
        others.removeAll(voters);
        MembershipChange change = MembershipChange.NONE;
        int addedCount = random.chance(0.5) ? others.size() : random.below(others.size() + 1);
        for (int i = 0; i < addedCount; i++) {
            NodeId node = others.remove(random.below(others.size()));
            change = change.adding(node, SplitCluster.memberAt(node));
        }
        if (!others.isEmpty() && random.chance(0.2)) {
            change = change.addingLearner(others.get(0), SplitCluster.memberAt(others.get(0)));
        }
        while (!voters.isEmpty() && voters.size() + addedCount > 3 && random.chance(0.9)) {
            change = change.removing(voters.remove(random.below(voters.size())));
        }
        MembershipChange request = change;
        Optional<NodeId> leader = cluster.leaderOf(group).filter(any -> !request.equals(MembershipChange.NONE));
        leader.ifPresent(node -> {
            world.trace().add(time() + "change " + group + " by " + request);
            cluster.<MembershipOutcome>tell(node, group, replyTo -> new ReplicaInput.ChangeMembers(request, replyTo));
        });
        return leader.isPresent();
    }

    /** Ends all faults, and starts the nodes that are down. */
    void heal() {
        isActive = false;
        effectsBeforeCrash.clear();
        usualConditions = GOOD_CONDITIONS;
        world.network().conditions(usualConditions);
        world.network().healAll();
        for (NodeId node : machines) {
            world.disks().of(node).heal();
            world.disks().of(node).conditions(DiskConditions.calm());
            world.node(node).resume();
            cluster.start(node);
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.below(choices.size()));
    }
}
