package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.List;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.proxy.ProxySettings;
import org.uitto.role.internal.RaftSettings;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.SimulatedCluster;

/**
 * The random setup of one run of the {@link ClusterSimulation}.
 *
 * @param members the initial members of the type's initial groups
 * @param machines the nodes that host the type: the members, and spare nodes
 * @param clients the nodes that host nothing
 * @param groups the initial number of groups
 * @param operations the operations of the first phase, in the order in which they start
 * @param actionCount the number of actions in the second phase
 * @param snapshotAfterBytes the bytes applied between snapshots; {@code Long.MAX_VALUE} for only those that are requested
 * @param comparesStates whether the replicas compare their states
 * @param keepsEvents whether the nodes run with {@code uitto.events.keep = all}
 * @param diskStoreChance the probability that a process uses the disk store
 * @param initialVersion the protocol version of a new cluster
 * @param hasFaults false for a run in which every request must succeed in time
 * @param sharing the use of a shared log
 */
public record ClusterSetup(
        List<NodeId> members,
        List<NodeId> machines,
        List<NodeId> clients,
        int groups,
        List<Operation> operations,
        int actionCount,
        RaftSettings raft,
        ProxySettings proxy,

        long snapshotAfterBytes,
        boolean comparesStates,
        boolean keepsEvents,
        double diskStoreChance,
        int initialVersion,
        Duration sessionExpiry,
        boolean hasFaults,
        Sharing sharing) {

    /** Draws a setup. The timeouts are close to those of reference.conf, because the split's own timeouts are chosen for them. */
    public static ClusterSetup drawn(
            SeededRandom random,
            List<Operation> operations,
            int actionCount,
            double faultChance,
            boolean keepsEvents,
            int initialVersion) {
        boolean hasFaults = random.chance(faultChance);
        int memberCount = random.chance(0.88) ? 3 : random.chance(0.5) ? 1 : 5;

        RaftSettings raft = new RaftSettings(
                        Duration.ofMillis(150),
                        Duration.ofMillis(500),
                        Duration.ofSeconds(1),
                        Duration.ofMillis(500),
                        // One entry per message is too slow for the 10,000 indexes that a restore skips.
                        actionCount == 0 && random.chance(0.5) ? 1 : random.between(8_000, 64_000),
                        (int) random.between(1, 4),
                        256_000,
                        random.chance(0.6) ? 1 : 1_000_000,
                        (int) random.between(1_000, 8_000),
                        (int) random.between(1_000, 8_000))
                .withQuiesceAfter(Duration.ofMillis(random.chance(0.9) ? random.between(200, 1_000) : 0));
        ProxySettings proxy = new ProxySettings(
                1_000,
                random.chance(0.3) ? 2 : 64,
                1 << 16,
                1 << 16,
                (int) random.between(1, 3),
                Duration.ofMillis(100),
                Duration.ofMillis(200),
                Duration.ofSeconds(1),
                Duration.ofSeconds(actionCount > 2 ? 3 : 10));
        // The actions of the operator need spare nodes, and replicas that compare their states.
        int machineCount = actionCount == 0 && !operations.contains(Operation.MOVE) && random.chance(0.5)
                ? memberCount
                : random.chance(0.75) ? 5 : 6;
        return new ClusterSetup(
                SimulatedCluster.nodes("n", memberCount),
                SimulatedCluster.nodes("n", machineCount),
                SimulatedCluster.nodes("c", 3),
                random.chance(0.75) ? 1 : random.chance(0.7) ? 2 : 3,
                operations,
                actionCount,
                raft,
                proxy,
                random.chance(0.5) ? random.between(1_000, 6_000) : Long.MAX_VALUE,
                actionCount > 0 || random.chance(0.2),
                keepsEvents,
                random.below(3) / 2.0,
                initialVersion,
                hasFaults && actionCount == 0 && random.chance(0.25)
                        ? Duration.ofMillis(random.between(500, 5_000))
                        : Duration.ofHours(1),
                hasFaults,
                Sharing.NONE);
    }

    /** Returns this setup with a shared log. The operator's actions look after one type's groups, or one log. */
    public ClusterSetup withSharedLog(SeededRandom random) {
        boolean isLater = operations.contains(Operation.UPDATE)
                && !operations.contains(Operation.UPGRADE)
                && actionCount == 0
                && members.size() > 1
                && random.chance(0.2);
        return new ClusterSetup(
                members,
                machines,
                clients,
                isLater ? groups : 1,
                operations,
                actionCount,
                raft,
                proxy,
                snapshotAfterBytes,
                comparesStates,
                keepsEvents,
                diskStoreChance,
                ProtocolVersion.PRESENT,
                sessionExpiry,
                hasFaults,
                isLater ? Sharing.LATER : Sharing.FROM_START);
    }

    /** Returns whether the workload's type is in a shared log. */
    public boolean isShared() {
        return sharing == Sharing.FROM_START;
    }

    /** Returns whether nothing in the first phase can lose a command or its reply. */
    public boolean isFailureFree() {
        return !hasFaults && operations.stream().noneMatch(Operation::mayFailRequests);
    }
}
