package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.Configuration;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.PlannedFault;
import org.uitto.testkit.internal.cluster.SimulatedCluster;
import org.uitto.testkit.internal.support.Fault;
import org.uitto.testkit.internal.world.NetworkConditions;
import org.uitto.testkit.internal.world.SimulatedNetwork;
import org.uitto.testkit.internal.world.World;

/** Injects faults into a {@link ClusterSimulation}. A stage of a split may last only milliseconds, so faults follow its start. */
public final class ClusterFaults {

    /** The kinds of faults, and of operator actions that overlap with a split. */
    public enum Kind {
        CRASH,
        /** A crash in the middle of a step. */
        CRASH_IN_STEP,
        CRASH_OF_ALL,
        PAUSE,
        PARTITION,
        ISOLATION,
        /** A period in which many messages are lost, delayed and duplicated. */
        BAD_NETWORK,
        ONE_WAY_CUT,
        PARTIAL_PARTITION,
        SLOW_LINK,
        SLOW_DISK,
        STALLED_DISK,
        LOST_DISK,
        CORRUPT_STORE,
        /** A period of I/O errors in the disk store of one node, or of all. */
        FAILING_STORE,
        SNAPSHOT,
        BACKUP,
        ERASURE,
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
    private final EntityCluster cluster;

    private final SplitInvariants invariants;
    private final List<NodeId> machines;
    private final SeededRandom random;
    private final List<Kind> kinds = new ArrayList<>();
    private final double chancePerStage;

    /** The only node that loses its disk, so that no change of members can make the losses a majority. */
    private final NodeId losesDisk;

    private NetworkConditions usualConditions = GOOD_CONDITIONS;
    private boolean isActive;

    /** Draws the kinds of faults of this run. Each is absent from many runs, because one fault can mask another. */
    ClusterFaults(EntityCluster cluster) {

        this.world = cluster.world();
        this.cluster = cluster;
        this.invariants = cluster.invariants();
        this.machines = cluster.setup().machines();
        this.random = world.random("faults");
        Stream.of(Kind.values()).filter(_ -> random.chance(0.5)).forEach(kinds::add);

        this.chancePerStage = random.between(20, 70) / 100.0;
        this.losesDisk = Draws.any(random, machines);
    }

    /** Starts injecting faults, until {@link #heal}. */
    void start() {
        isActive = !kinds.isEmpty();
        cluster.faults().activate(random.chance(0.5), NetworkConditions::milder);
        usualConditions = world.network().conditions();
        invariants.onStage(_ -> injectSoon());
        injectSoon();
    }

    void injectSoon() {
        for (int i = 0; i < 3 && isActive && random.chance(chancePerStage); i++) {
            long maxDelayMicros = Draws.any(random, List.of(0, 1_000, 10_000, 1_000_000));
            world.after(TimeUnit.MICROSECONDS.toNanos(random.between(0, maxDelayMicros)), this::inject);
        }
    }

    private void inject() {
        if (!isActive) {
            return;
        }
        Kind kind = Draws.any(random, kinds);
        CommittedGroup group =
                Draws.any(random, List.of(invariants.firstGroup(), invariants.parent(), invariants.newGroup()));
        NodeId node = cluster.leaderOf(group.id())
                .filter(_ -> random.chance(0.6))
                .orElseGet(() -> Draws.any(random, machines));
        Stage stage = invariants.stage();
        if (inject(kind, group, node)) {
            cluster.count(stage + ": " + kind);
        }
    }

    private String time() {
        return TimeUnit.NANOSECONDS.toMillis(world.nowNanos()) + " ms: ";
    }

    /** Returns whether the fault was possible. */
    private boolean inject(Kind kind, CommittedGroup group, NodeId node) {
        SimulatedNetwork network = world.network();
        switch (kind) {
            case CRASH, PAUSE, ISOLATION, STALLED_DISK, ONE_WAY_CUT, PARTIAL_PARTITION ->
                inject(Fault.valueOf(kind.name()), node, 0);
            case SLOW_LINK, SLOW_DISK -> inject(Fault.valueOf(kind.name()), node, random.between(2, 100));
            case CRASH_IN_STEP -> inject(Fault.CRASH, node, 1 + random.below(12));
            case CRASH_OF_ALL -> machines.forEach(each -> inject(Fault.CRASH, each, 0));
            case PARTITION -> during(() -> partition(node), network::healAll);

            case BAD_NETWORK ->
                during(() -> network.conditions(BAD_CONDITIONS), () -> network.conditions(usualConditions));
            case LOST_DISK -> inject(Fault.LOST_DISK, losesDisk, 0);
            case CORRUPT_STORE ->
                cluster.processOf(losesDisk)
                        .filter(_ -> cluster.setup().members().size() > 1)
                        .ifPresent(process -> process.storeProvider().corrupt(duration()));
            case FAILING_STORE -> failStores(random.chance(0.3) ? machines : List.of(node));
            case SNAPSHOT ->
                machines.forEach(each -> cluster.tell(each, group.id(), new ReplicaInput.TakeSnapshot(ignored())));
            case LEADER_TRANSFER -> cluster.faults().handOver();
            case BACKUP -> {
                return cluster.commands().startBackup();
            }
            case ERASURE -> {
                return cluster.erasures().startErasure();
            }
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

    private void inject(Fault fault, NodeId node, long extent) {
        cluster.faults()
                .inject(new PlannedFault(
                        0,
                        fault,
                        world.nowNanos(),
                        machines.indexOf(node),
                        false,
                        random.below(machines.size()),
                        duration(),
                        extent));
    }

    private void failStores(List<NodeId> nodes) {
        Duration period = duration();
        double chance = Draws.any(random, List.of(0.1, 1.0));
        nodes.forEach(node -> cluster.processOf(node)
                .ifPresent(process -> process.storeProvider().fail(period, chance)));
    }

    private <T> ActorRef<T> ignored() {
        return cluster.system().system().ignoreRef();
    }

    /** Returns the duration of a fault. A few outlast the wait for a handover, or the wait for the new group's bootstrap. */
    private Duration duration() {
        long maxMillis =
                random.chance(0.02) ? 45_000 : random.chance(0.15) ? 8_000 : Draws.any(random, List.of(50, 500, 2_000));
        return Duration.ofMillis(random.between(1, maxMillis));
    }

    private void during(Runnable onset, Runnable recovery) {
        onset.run();
        world.after(duration(), recovery);
    }

    private void partition(NodeId node) {
        Map<Boolean, List<NodeId>> sides = Stream.concat(machines.stream(), cluster.setup().clients().stream())
                .collect(Collectors.partitioningBy(each -> each.equals(node) || random.chance(0.3)));
        world.network().partition(sides.getOrDefault(true, List.of()), sides.getOrDefault(false, List.of()));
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
            change = change.adding(node, SimulatedCluster.memberAt(node));
        }
        if (!others.isEmpty() && random.chance(0.2)) {
            change = change.addingLearner(others.getFirst(), SimulatedCluster.memberAt(others.getFirst()));
        }
        while (!voters.isEmpty() && voters.size() + addedCount > 3 && random.chance(0.9)) {
            change = change.removing(voters.remove(random.below(voters.size())));
        }
        MembershipChange request = change;
        Optional<NodeId> leader = cluster.leaderOf(group.id()).filter(_ -> !request.equals(MembershipChange.NONE));
        leader.ifPresent(node -> {
            world.trace().add(time() + "change " + group + " by " + request);
            cluster.tell(node, group.id(), new ReplicaInput.ChangeMembers(request, ignored()));
        });
        return leader.isPresent();
    }

    /** Ends all faults, and starts the nodes that are down. */
    public void heal() {
        isActive = false;
        cluster.faults().healAll();
        machines.forEach(node -> cluster.processOf(node)
                .ifPresent(process -> process.storeProvider().fail(Duration.ZERO, 0)));
        usualConditions = GOOD_CONDITIONS;
        world.network().conditions(usualConditions);
    }
}
