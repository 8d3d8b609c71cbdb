package org.uitto.testkit.internal.split;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Split;
import org.uitto.log.Configuration;
import org.uitto.log.MembershipChange;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.testkit.Coverage;
import org.uitto.testkit.RaftSimulation;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.invariants.RaftInvariants;

/**
 * One run in which the groups of an entity type are split under load, with faults and changes of members. The seed
 * determines the whole run.
 */
public final class SplitSimulation {

    private static final int TRACE_LINES = 100;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** The time for which the operator waits for a split during faults. */
    private static final Duration SPLIT_TIMEOUT = Duration.ofSeconds(40);

    /** The time that the cluster has for each step without faults. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final World world;
    private final SplitSetup setup;
    private final SplitCluster cluster;
    private final SplitInvariants invariants;
    private final SplitClients clients;
    private final SplitFaults faults;
    private final SeededRandom random;

    private SplitSimulation(World world) {
        this.world = world;
        this.setup = SplitSetup.drawn(world.random("setup"));
        this.cluster = new SplitCluster(world, setup);
        this.invariants = cluster.invariants();
        this.clients = new SplitClients(cluster);
        this.faults = new SplitFaults(cluster);
        this.random = world.random("splits");
    }

    /**
     * Runs a seed. The faults of the report are counted as "STAGE: KIND", and its splits as "OUTCOME: PHASE".
     *
     * @throws SimulationFailure at the first violation, with the steps that led to it
     */
    public static RaftSimulation.Report run(long seed) {
        World world = World.ofSeed(seed);
        world.trace().keepLast(TRACE_LINES);
        return new SplitSimulation(world).run();
    }

    private RaftSimulation.Report run() {
        world.trace().add(setup.toString());
        world.network().conditions(SplitFaults.GOOD_CONDITIONS);
        Stream.concat(setup.machines().stream(), setup.clients().stream()).forEach(cluster::start);
        await("The groups were not upgraded", this::upgrade);
        clients.connect();
        await("The first commands have no outcome", clients::isIdle);

        clients.start();
        if (setup.hasFaults()) {
            faults.start();
        }
        for (int left = setup.splitCount(); left > 0; ) {
            int count = left > 1 && random.chance(0.3) ? 2 : 1;
            split(count, !setup.hasFaults());
            left -= count;
        }
        world.runFor(Duration.ofMillis(random.between(0, 500)));

        faults.heal();
        clients.stop();
        await(
                "A split neither finished nor was cancelled",
                () -> invariants.layout().pending().isEmpty());
        await("Requests have no outcome", clients::isIdle);
        await("The replicas did not converge", this::hasConverged);
        if (invariants.layout().splits().stream().noneMatch(Split::isEffective)) {
            split(1, true);
        }
        clients.checkService();
        await("Requests have no outcome", clients::isIdle);
        await("Timers did not fire", () -> !invariants.histories().hasPendingTimers());
        return report();
    }

    private void await(String problem, BooleanSupplier condition) {
        long endNanos = world.nowNanos() + LIMIT.toNanos();
        do {
            world.runFor(POLL_INTERVAL);
            invariants
                    .violations()
                    .require(
                            world.nowNanos() < endNanos,
                            problem + " without faults",
                            invariants.layout(),
                            invariants.groups());
        } while (!condition.getAsBoolean());
    }

    /** Asks the groups for the protocol version of the run, and returns whether all have it. */
    private boolean upgrade() {
        List<CommittedGroup> old = invariants.groups().stream()
                .filter(group -> group.raft().committedConfiguration().version() < setup.version())
                .toList();
        MembershipChange change = MembershipChange.NONE.agreeingOn(setup.version());
        old.forEach(group -> cluster.leaderOf(group)
                .ifPresent(leader -> cluster.<MembershipOutcome>tell(
                        leader, group, replyTo -> new ReplicaInput.ChangeMembers(change, replyTo))));
        return old.isEmpty();
    }

    /** Requests {@code count} splits at once, and waits for their outcomes. */
    private void split(int count, boolean mustSucceed) {
        EntityProcess operator = cluster.processOf(setup.clients().get(2)).orElseThrow();
        List<Integer> ended = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int slice = chooseSlice();
            operator.process()
                    .execute(() -> operator.entities()
                            .split(slice, SPLIT_TIMEOUT)
                            .whenComplete((group, failure) -> {
                                boolean mayFail = !mustSucceed
                                        && (failure instanceof TimeoutException
                                                || failure instanceof IllegalStateException);
                                invariants
                                        .violations()
                                        .require(
                                                failure == null ? group.minSlice() == slice : mayFail,
                                                "A split failed",
                                                slice,
                                                group,
                                                failure);
                                ended.add(slice);
                            }));
        }
        world.runUntil(() -> ended.size() == count, LIMIT);
    }

    /** Returns a slice at which no group starts; mostly that of an entity or the next one, to find errors at the boundary. */
    private int chooseSlice() {
        List<EntityGroup> groups = invariants.layout().groups(HashChain.KEY);
        String id = setup.entityIds().get(random.below(setup.entityIds().size()));
        int slice = random.chance(0.8)
                ? (HashChain.KEY.sliceOf(id) + random.below(3) / 2) % EntityTypeKey.SLICES
                : random.below(EntityTypeKey.SLICES);
        return groups.stream().anyMatch(group -> group.minSlice() == slice) ? chooseSlice() : slice;
    }

    /** Returns whether each owner has a leader and settled members, all of which have applied the committed log. */
    private boolean hasConverged() {
        return invariants.groups().stream()
                .filter(group -> !group.slices().isEmpty())
                .allMatch(group -> {
                    Configuration members = group.raft().committedConfiguration();
                    return cluster.leaderOf(group).isPresent()
                            && !members.isJoint()
                            && members.target().isEmpty()
                            && members.members().keySet().stream()
                                    .allMatch(node -> cluster.replicaOf(node, group.id())
                                            .filter(replica -> replica.appliedIndex() == group.index())
                                            .isPresent());
                });
    }

    private RaftSimulation.Report report() {
        Map<String, Integer> counts = new TreeMap<>(faults.counts());
        invariants.layout().splits().forEach(split -> counts.merge("OUTCOME: " + split.phase(), 1, Integer::sum));
        return new RaftSimulation.Report(
                world.seed(),
                world.trace().hash(),
                world.steps(),
                world.nowNanos(),
                setup.machines().size(),
                sum(RaftInvariants::leaderCount),
                sum(RaftInvariants::committedCount),
                sum(RaftInvariants::compactionCount),
                sum(RaftInvariants::installationCount),
                sum(RaftInvariants::reconfigurationCount),
                clients.requestCount(),
                false,
                counts,
                world.network().countsByName(),
                new Coverage());
    }

    private int sum(ToIntFunction<RaftInvariants> count) {
        return invariants.groups().stream()
                .map(CommittedGroup::raft)
                .mapToInt(count)
                .sum();
    }
}
