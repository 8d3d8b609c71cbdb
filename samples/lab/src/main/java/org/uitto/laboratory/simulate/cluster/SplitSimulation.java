package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.uitto.Readiness;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Split;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.World;

/** The first part of a {@link ClusterSimulation}: groups are split under load, with faults, changes of members, backups and erasures. */
final class SplitSimulation {

    /** The time for which the operator waits for a split during faults. */
    private static final Duration SPLIT_TIMEOUT = Duration.ofSeconds(40);

    private final World world;
    private final ClusterSetup setup;
    private final EntityCluster cluster;
    private final OperatorCommands commands;
    private final Erasures erasures;
    private final SplitInvariants invariants;
    private final SplitClients clients;
    private final SplitFaults faults;
    private final SeededRandom random;

    SplitSimulation(EntityCluster cluster, OperatorCommands commands, Erasures erasures) {
        this.world = cluster.world();
        this.setup = cluster.setup();
        this.cluster = cluster;
        this.commands = commands;
        this.erasures = erasures;
        this.invariants = cluster.invariants();
        this.clients = new SplitClients(cluster);
        this.faults = new SplitFaults(cluster, commands, erasures);
        this.random = world.random("splits");
    }

    int requestCount() {
        return clients.requestCount();
    }

    /** Bootstraps the cluster and runs the splits. Returns the faults as "STAGE: KIND", and the splits as "OUTCOME: PHASE". */
    Map<String, Integer> run(boolean hasRebuilds) {
        cluster.histories().switchTo(cluster.histories().newHistory(), Map.of());
        world.network().conditions(SplitFaults.GOOD_CONDITIONS);
        Stream.concat(setup.machines().stream(), setup.clients().stream()).forEach(cluster::start);
        commands.connectTo(setup.machines());
        commands.upgrade(random.chance(0.5) && !hasRebuilds ? ProtocolVersion.THIRD : ProtocolVersion.PRESENT);
        erasures.writeSecrets();
        clients.connect();
        await("The first commands have no outcome", clients::isIdle);

        clients.start();
        Rebuilds rebuilds = new Rebuilds(cluster);
        if (hasRebuilds) {
            rebuilds.start();
        }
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
        rebuilds.stop();
        await(
                "A split neither finished nor was cancelled",
                () -> invariants.layout().pending().isEmpty());
        await("Requests have no outcome", clients::isIdle);
        await("The replicas did not converge", this::hasConverged);
        cluster.await(
                "A member did not become ready without faults",
                () -> reasonsNotReady().isEmpty(),
                this::reasonsNotReady);
        if (invariants.layout().splits().stream().noneMatch(Split::isEffective)) {
            split(1, true);
        }
        clients.checkService();
        await("Requests have no outcome", clients::isIdle);
        await("Timers did not fire", () -> !invariants.histories().hasPendingTimers());
        erasures.complete();
        Map<String, Integer> counts = new TreeMap<>(faults.counts());
        counts.putAll(rebuilds.counts());
        invariants.layout().splits().forEach(split -> counts.merge("OUTCOME: " + split.phase(), 1, Integer::sum));
        return counts;
    }

    private void await(String problem, BooleanSupplier condition) {
        world.runFor(Duration.ZERO); // Sends the requests that are due.
        cluster.await(problem + " without faults", condition, () -> List.of(invariants.layout(), invariants.groups()));
    }

    /** Requests {@code count} splits at once, and waits for their outcomes. */
    private void split(int count, boolean mustSucceed) {
        EntityProcess operator = cluster.entitiesOn(setup.clients().get(2)).orElseThrow();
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
        world.runUntil(() -> ended.size() == count, EntityCluster.LIMIT);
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

    /** Runs the readiness check on each node that is a member of an owner. */
    private List<String> reasonsNotReady() {
        return invariants.groups().stream()
                .filter(group -> !group.slices().isEmpty())
                .flatMap(group -> group.raft().committedConfiguration().members().keySet().stream())
                .distinct()
                .toList()
                .stream()
                .flatMap(node -> readinessOf(node).reasons().stream().map(reason -> node + ": " + reason))
                .toList();
    }

    private Readiness readinessOf(NodeId node) {
        return cluster.processOf(node)
                .map(process -> cluster.join(process.raft().operations().readiness(Duration.ofSeconds(1))))
                .orElse(new Readiness(List.of("It is down.")));
    }

    /** Returns whether each owner has a leader and settled members, all of which have applied the committed log. */
    private boolean hasConverged() {
        return invariants.groups().stream()
                .filter(group -> !group.slices().isEmpty())
                .allMatch(group -> {
                    Configuration members = group.raft().committedConfiguration();
                    return cluster.leaderOf(group.id()).isPresent()
                            && !members.isJoint()
                            && members.target().isEmpty()
                            && members.members().keySet().stream().allMatch(group::isAppliedOn);
                });
    }
}
