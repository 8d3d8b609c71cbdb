package org.uitto.laboratory.simulate.program;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.uitto.entity.SimulatedEntityType;
import org.uitto.entity.records.Sequence;
import org.uitto.laboratory.simulate.cluster.EntityCluster;
import org.uitto.testkit.internal.cluster.SimulatedProcess;

/** Takes numbers from a {@link Sequence} in the shared log, and requires that none repeats, across all restores and recoveries. */
final class SequenceChecker {
    private final EntityCluster cluster;
    private final Map<SimulatedProcess, SimulatedEntityType<?>> byProcess = new HashMap<>();
    private final Set<Long> numbers = new HashSet<>();

    /** Counts the clusters that have started without data. */
    private int clusterCount;

    SequenceChecker(EntityCluster cluster) {
        this.cluster = cluster;
    }

    SimulatedEntityType<?> on(SimulatedProcess process) {
        byProcess.keySet().removeIf(each -> !each.isAlive());
        return byProcess.computeIfAbsent(process, _ -> new SimulatedEntityType<>(process.raft(), Sequence.entity()));
    }

    /** Forgets the numbers, because a cluster without data starts at 1 again. */
    void onNewCluster() {
        numbers.clear();
        clusterCount++;
    }

    /** Reserves a block through the operator's process, and checks its first number. */
    CompletionStage<Long> next() {
        int sentTo = clusterCount;
        return Sequence.of(cluster.commands().process().process().system(), "ids")
                .next()
                .thenApply(number -> {
                    cluster.require(
                            sentTo != clusterCount || numbers.add(number), "A sequence has repeated a number", number);
                    return number;
                });
    }
}
