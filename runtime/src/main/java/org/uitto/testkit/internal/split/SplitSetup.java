package org.uitto.testkit.internal.split;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.proxy.ProxySettings;
import org.uitto.role.internal.RaftSettings;
import org.uitto.testkit.SeededRandom;

/**
 * The random setup of one run of the {@link SplitSimulation}.
 *
 * @param members the initial members of the type's initial groups
 * @param machines the nodes that host the type: the members, and spare nodes
 * @param clients the nodes that host nothing
 * @param groups the initial number of groups
 * @param adminTimeout the timeout of status requests; a short one lets a split advance while a node is down
 * @param snapshotAfterBytes the bytes applied between snapshots; {@code Long.MAX_VALUE} for only those that are requested
 * @param comparesStates whether the replicas compare their states
 * @param version the protocol version that the initial groups are upgraded to
 * @param hasFaults false for a run in which every request must succeed in time
 */
record SplitSetup(
        List<NodeId> members,
        List<NodeId> machines,
        List<NodeId> clients,
        int groups,
        int splitCount,
        List<String> entityIds,
        RaftSettings raft,
        ProxySettings proxy,
        Duration adminTimeout,
        long snapshotAfterBytes,
        boolean comparesStates,
        int version,
        Duration sessionExpiry,
        boolean hasFaults) {

    /** Draws a setup. The timeouts are close to those of reference.conf, because the split's own timeouts are chosen for them. */
    static SplitSetup drawn(SeededRandom random) {
        boolean hasFaults = random.chance(0.9);
        int memberCount = random.chance(0.88) ? 3 : random.chance(0.5) ? 1 : 5;
        int spareCount = random.chance(0.35) ? 0 : memberCount == 5 ? 1 : (int) random.between(1, 3);
        RaftSettings raft = new RaftSettings(
                        Duration.ofMillis(150),
                        Duration.ofMillis(500),
                        Duration.ofSeconds(1),
                        Duration.ofMillis(500),
                        random.chance(0.3) ? 1 : 64_000, // 1 means one entry per message.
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
                Duration.ofSeconds(10));
        return new SplitSetup(
                nodes("n", memberCount),
                nodes("n", memberCount + spareCount),
                nodes("c", 3),
                random.chance(0.75) ? 1 : random.chance(0.7) ? 2 : 3,
                random.chance(0.75) ? 1 : random.chance(0.7) ? 2 : 3,
                IntStream.range(0, (int) random.between(3, 8))
                        .mapToObj(number -> number + "-" + random.below(100_000))
                        .toList(),
                raft,
                proxy,
                Duration.ofMillis(random.chance(0.5) ? 2_000 : 100),
                random.chance(0.5) ? random.between(1_000, 6_000) : Long.MAX_VALUE,
                random.chance(0.2),
                random.chance(0.5) ? ProtocolVersion.THIRD : ProtocolVersion.PRESENT,
                hasFaults && random.chance(0.15) ? Duration.ofMillis(random.between(500, 5_000)) : Duration.ofHours(1),
                hasFaults);
    }

    private static List<NodeId> nodes(String prefix, int count) {
        return IntStream.rangeClosed(1, count)
                .mapToObj(number -> new NodeId(prefix + number))
                .toList();
    }
}
