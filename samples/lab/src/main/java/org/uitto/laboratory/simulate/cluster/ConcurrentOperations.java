package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.RebuildReport;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.internal.layout.Split;
import org.uitto.internal.admin.SplitChecks;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.world.World;

/** The first phase of a {@link ClusterSimulation}: {@linkplain Operation operations} overlap under load and faults, while the logs are checked. */
final class ConcurrentOperations {
    /** The time for which the operator waits for a split during faults. */
    private static final Duration SPLIT_TIMEOUT = Duration.ofSeconds(40);

    private final World world;
    private final ClusterSetup setup;
    private final EntityCluster cluster;
    private final OperatorCommands commands;
    private final SplitInvariants invariants;
    private final ClusterFaults faults;
    private final SeededRandom random;
    private boolean isOnDisk;

    ConcurrentOperations(EntityCluster cluster) {
        this.world = cluster.world();
        this.setup = cluster.setup();
        this.cluster = cluster;
        this.commands = cluster.commands();
        this.invariants = cluster.invariants();
        this.faults = new ClusterFaults(cluster);
        this.random = world.random("operations");
        this.isOnDisk = setup.diskStoreChance() > 0;
    }

    /** Bootstraps the cluster, runs the operations, heals the faults and checks the result. */
    void run() {
        cluster.histories().switchTo(cluster.histories().newHistory(), false);
        world.network().conditions(ClusterFaults.GOOD_CONDITIONS);
        Stream.concat(setup.machines().stream(), setup.clients().stream()).forEach(cluster::start);
        commands.connectTo(setup.machines());
        cluster.clients().setIdle(true);
        cluster.workload().populate();
        cluster.clients().setIdle(false);
        if (setup.hasFaults()) {
            faults.start();
        }
        runUnderLoad();
        for (Operation operation : setup.operations()) {
            cluster.count("OPERATION: " + operation);
            cluster.clients().accompanyOperation();
            faults.injectSoon();
            perform(operation);
            if (random.chance(0.5)) {
                cluster.awaitOperations();
            }
            world.runFor(Duration.ofMillis(random.between(0, random.chance(0.5) ? 20 : 2_000)));
        }
        cluster.awaitOperations();
        runUnderLoad();
        faults.heal();
        cluster.clients().setIdle(true);
        check();
        invariants.layout().splits().forEach(split -> cluster.count("OUTCOME: " + split.phase()));
    }

    private void runUnderLoad() {
        cluster.clients().accompanyOperation();
        faults.injectSoon();
        world.runFor(Duration.ofMillis(random.between(0, 2_000)));
    }

    private void perform(Operation operation) {
        switch (operation) {
            case SPLIT -> {
                if (setup.isShared()) {
                    commands.requireNoSplit();
                } else {
                    cluster.addOperation(split(cluster.isFailureFree()));
                }
            }
            case REBUILD -> cluster.addOperation(rebuild(1 + random.below(12)));
            case BACKUP -> commands.startBackup();
            case UPGRADE -> commands.upgrade();
            case ERASE -> cluster.erasures().startErasure();
            case MOVE -> commands.balance(Draws.any(random, setup.members()));
            case CHANGE_STORE -> changeStore();
            case IMPORT, UPDATE -> cluster.addOperation(cluster.workload().perform(operation));
        }
    }

    private void check() {
        cluster.awaitOperations();
        cluster.await(
                "A split neither finished nor was cancelled",
                () -> invariants.layout().pending().isEmpty(),
                invariants::layout);
        for (String group : commands.groups()) {
            commands.awaitMembers(group);
            for (NodeId node : commands.configurationOf(group).members().keySet()) {
                cluster.await(
                        "A member did not become ready without faults",
                        () -> commands.reasonsNotReady(node).isEmpty(),
                        () -> node + ": " + commands.reasonsNotReady(node));
            }
        }
        if (setup.operations().contains(Operation.SPLIT)
                && !setup.isShared()
                && invariants.layout().splits().stream().noneMatch(Split::isEffective)) {
            cluster.join(split(true));
        }
        cluster.workload().check();
        cluster.await(
                "The replicas did not converge", () -> commands.pendingWork().isEmpty(), commands::pendingWork);
        cluster.erasures().complete();
    }

    /** Returns the type on a client whose links have faults, unlike those of the operator's machine. */
    private SimulatedEntityType<?> remoteType() {
        return cluster.entitiesOn(setup.clients().get(2)).orElseThrow().entities();
    }

    private CompletionStage<?> split(boolean mustSucceed) {
        int slice = chooseSlice();
        long startNanos = world.nowNanos();
        return remoteType().split(slice, SPLIT_TIMEOUT).handle((group, failure) -> {
            boolean mayFail = !mustSucceed
                    && switch (failure) {
                        case SplitChecks.UnreadableDataException _ ->
                            cluster.workload().releases().lacksStateSince(startNanos);
                        case TimeoutException _, IllegalStateException _ -> true;
                        case null, default -> false;
                    };
            cluster.require(
                    failure == null ? group.minSlice() == slice : mayFail, "A split failed", slice, group, failure);
            return slice;
        });
    }

    /** Returns a slice at which no group starts; mostly that of an entity or the next one, to find errors at the boundary. */
    private int chooseSlice() {
        List<EntityGroup> groups = invariants.layout().groups(cluster.key());
        String id = cluster.clients().anyEntity();
        int slice = random.chance(0.8)
                ? (cluster.key().sliceOf(id) + random.below(3) / 2) % EntityTypeKey.SLICES
                : random.below(EntityTypeKey.SLICES);
        return groups.stream().anyMatch(group -> group.minSlice() == slice) ? chooseSlice() : slice;
    }

    private CompletionStage<Boolean> rebuild(int times) {
        cluster.clients().burstSoon(2);
        return cluster.retryAsync(
                        "A rebuild keeps failing",
                        () -> remoteType().rebuild().run().whenComplete(this::checkRebuild))
                .thenCompose(_ -> times == 1 ? CompletableFuture.completedFuture(true) : rebuild(times - 1));
    }

    /** A replica that has installed a snapshot may lack events for a while. */
    private void checkRebuild(RebuildReport report, @Nullable Throwable failure) {
        if (failure != null) {
            boolean isUnavailable = failure instanceof TimeoutException || failure instanceof ReplicationException;
            cluster.require(isUnavailable && !cluster.isFailureFree(), "A rebuild failed", failure);
            return;
        }
        cluster.require(
                report.changedCount() == 0 || !cluster.workload().releases().computeEqualStates(),
                "A rebuild with the same handler changed a state",
                report);
        boolean mayLackEvents = !cluster.isFailureFree() || !setup.keepsEvents();
        for (String reason : report.refusals().values()) {
            cluster.require(mayLackEvents && reason.contains("incomplete"), "A rebuild refused an entity", report);
        }
        if (report.unchangedCount() > 0) {
            cluster.count("OUTCOME: REBUILT");
        }
    }

    private void changeStore() {
        isOnDisk = !isOnDisk;
        cluster.settings().diskStoreChance(isOnDisk ? 1 : 0);
        for (NodeId node : cluster.nodes()) {
            cluster.restart(node);
            world.runFor(Duration.ofMillis(random.between(100, 1_200)));
        }
    }
}
