package org.uitto.laboratory.simulate.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.FaultInjector;
import org.uitto.testkit.internal.cluster.SingleGroupCluster;

/**
 * Starts some runs with nodes of the last release, which write their log on an old protocol version. It then updates the nodes in
 * random order, and takes some back, so that the group is raised among the other faults.
 */
final class RollingUpdate {
    private final SingleGroupCluster cluster;
    private final FaultInjector faults;
    private final SeededRandom random;
    private final List<NodeId> outdated = new ArrayList<>();
    private int storedVersion;

    RollingUpdate(SingleGroupCluster cluster, FaultInjector faults) {
        this.cluster = cluster;
        this.faults = faults;
        this.random = cluster.world().random("initial versions");
    }

    /** Decides, before the first start, whether this run starts with the last release. */
    void mayStartOld() {
        if (random.chance(0.3)) {
            storedVersion = 1 + random.below(ProtocolVersion.OLDEST - 1);
            outdated.addAll(cluster.nodes());
            cluster.world().after(Duration.ofMillis(random.between(200, 5_000)), this::step);
        }
    }

    /** Sets the versions for the next start of {@code node}. Updated nodes may differ in their setting, and change it when they restart. */
    void configure(NodeId node) {
        boolean isOutdated = outdated.contains(node);
        int wanted = random.chance(0.8) ? ProtocolVersion.PRESENT : ProtocolVersion.OLDEST;
        cluster.settings().update(node, isOutdated ? ProtocolVersion.OLDEST : ProtocolVersion.PRESENT);
        cluster.settings()
                .initialVersion(isOutdated ? storedVersion : storedVersion > 0 ? ProtocolVersion.OLDEST : wanted);
    }

    /** Returns the version to which an operator would upgrade now. */
    int upgradeVersion() {
        return outdated.isEmpty() ? ProtocolVersion.PRESENT : ProtocolVersion.OLDEST;
    }

    private void step() {
        List<NodeId> candidates = faults.isActive() && random.chance(0.3) ? cluster.nodes() : outdated;
        NodeId node = candidates.get(random.below(candidates.size()));
        if (faults.losses().mayRestart()) {
            if (!outdated.remove(node)) {
                outdated.add(node);
            }
            if (cluster.world().node(node).isUp()) {
                faults.crash(node);
                faults.start(node);
            }
        }
        if (!outdated.isEmpty()) {
            cluster.world().after(Duration.ofMillis(random.between(1, 1_500)), this::step);
        }
    }
}
