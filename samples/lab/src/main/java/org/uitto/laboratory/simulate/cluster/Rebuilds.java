package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeoutException;
import org.uitto.entity.RebuildReport;
import org.uitto.replicated.ReplicationException;

/**
 * Rebuilds all entities again and again. The event handler stays the same, so no state may change: {@link SplitInvariants} compares each
 * replica with the result of the entities' own events.
 */
final class Rebuilds {
    private final EntityCluster cluster;
    private final Map<String, Integer> counts = new TreeMap<>();
    private Duration pause = Duration.ZERO;
    private boolean isRunning;
    private boolean isStopping;

    Rebuilds(EntityCluster cluster) {
        this.cluster = cluster;
    }

    void start() {
        isRunning = true;
        EntityProcess operator =
                cluster.entitiesOn(cluster.setup().clients().get(2)).orElseThrow();
        operator.process()
                .execute(() -> operator.entities().rebuild().run().whenComplete((report, failure) -> {
                    if (failure == null) {
                        check(report);
                    } else {
                        cluster.invariants()
                                .violations()
                                .require(
                                        cluster.setup().hasFaults()
                                                && (failure instanceof TimeoutException
                                                        || failure instanceof ReplicationException),
                                        "A rebuild failed",
                                        failure);
                    }
                    isRunning = false;
                    // Each rebuild adds to the history that the next one reads, so a long outage would take very many
                    // steps.
                    pause = pause.plusMillis(10);
                    cluster.world().after(pause, () -> {
                        if (!isStopping) {
                            start();
                        }
                    });
                }));
    }

    private void check(RebuildReport report) {
        var violations = cluster.invariants().violations();
        violations.require(report.changedCount() == 0, "A rebuild with the same handler changed a state", report);
        boolean mayLackEvents = cluster.setup().hasFaults() || !cluster.setup().keepsEvents();
        violations.require(
                report.refusals().values().stream().allMatch(reason -> mayLackEvents && reason.contains("incomplete")),
                "A rebuild refused an entity",
                report);
        counts.merge("OUTCOME: REBUILT", (int) report.unchangedCount(), Integer::sum);
    }

    /** Waits for the rebuild in progress. */
    void stop() {
        isStopping = true;
        if (isRunning) {
            cluster.await("A rebuild did not end without faults", () -> !isRunning, () -> counts);
        }
    }

    Map<String, Integer> counts() {
        return counts;
    }
}
