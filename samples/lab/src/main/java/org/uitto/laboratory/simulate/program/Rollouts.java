package org.uitto.laboratory.simulate.program;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.laboratory.simulate.program.Program.Style;
import org.uitto.log.NodeId;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.OldVersions.Place;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.SnapshotOutcome.Result;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SimulatedSystem;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/** Deploys the releases of a program, one machine at a time. */
record Rollouts(Program program, EntityCluster cluster, SeededRandom random) {
private static final Duration TIMEOUT = Duration.ofSeconds(10);

/** Deploys the second release, and possibly the third, which must not read the states of the first. */
void update() {
if (current() == Release.FIRST) {
if (random.chance(0.8)) { // Otherwise the next release probably computes all states from the log.
forEachReplica(this::requestSnapshot);
cluster.world().runFor(Duration.ofMillis(500));
}
updateTo(Release.SECOND);
}
// The events of a durable state are its old states.
if (current() == Release.SECOND && program.style() != Style.DURABLE_STATE && random.chance(0.7)) {
cluster.awaitOperations();
cluster.commands().groups().forEach(cluster.commands()::awaitMembers);
forEachReplica(this::awaitMigration);
cluster.commands().forgetBackups();
updateTo(Release.THIRD);
}
}

private Release current() { return Release.of(cluster.systemOf(SimulatedCluster.OPERATOR).system()); }

private void forEachReplica(BiConsumer<String, NodeId> action) {
for (String group : cluster.commands().groups()) {
cluster.commands().configurationOf(group).members().keySet().forEach(node -> action.accept(group, node));
}
}

    private CompletionStage<SnapshotOutcome> requestSnapshot(String group, NodeId node) {
        return cluster.commands().operations().takeSnapshot(group, SimulatedCluster.addressOf(node), TIMEOUT);
    }

    /** Takes snapshots until the status shows that the node stores no old state, as the manual requires before a migration is removed. */
    private void awaitMigration(String group, NodeId node) {
        cluster.join(cluster.retryAsync(
                "The migration of " + group + " on " + node,
                () -> requestSnapshot(group, node)
                        .thenCompose(outcome -> {
                            require(
                                    outcome.result() == Result.TAKEN || outcome.result() == Result.NOTHING_NEW,
                                    outcome);
                            return cluster.commands()
                                    .operations()
                                    .status(group, SimulatedCluster.addressOf(node), TIMEOUT);
                        })
                        .thenAccept(status -> require(hasNoOldState(status.oldVersions()), status.oldVersions()))));
    }

    private static boolean hasNoOldState(OldVersions versions) {
        return versions.isComplete()
                && versions.found().stream()
                        .noneMatch(use -> use.place() == Place.SNAPSHOT || use.place() == Place.DISK_STORE);
    }

    private static void require(boolean isDone, Object outcome) {
        if (!isDone) {
            throw new IllegalStateException(outcome.toString());
        }
    }


private void updateTo(Release release) {
cluster.count("RELEASE: " + release);
SimulatedSystem system = cluster.world().boot(release.config(program));
List<NodeId> machines = new ArrayList<>(cluster.nodes());
machines.add(random.below(machines.size() + 1), SimulatedCluster.OPERATOR);
for (NodeId machine : machines) {
cluster.update(machine, system);
cluster.clients().burstSoon(3);
if (machine.equals(SimulatedCluster.OPERATOR)) {
cluster.awaitOperations();
cluster.commands().connectTo(cluster.nodes());
cluster.setup().clients().forEach(client -> cluster.update(client, system));
cluster.setup().clients().forEach(cluster::restart);
} else {
cluster.restart(machine);
}
cluster.world().runFor(Duration.ofMillis(random.between(100, 1_200)));
}
}
}
