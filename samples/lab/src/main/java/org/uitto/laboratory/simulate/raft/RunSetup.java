package org.uitto.laboratory.simulate.raft;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.uitto.log.NodeId;
import org.uitto.role.internal.RaftSettings;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.ClusterSettings.SessionBounds;
import org.uitto.testkit.internal.world.World;

/**
 * The random setup of one run, as in swarm testing: each seed has its own cluster size, settings and workload.
 * {@code FaultGenerator} chooses its mix of faults.
 *
 * @param nodes the initial members of the group
 * @param others spare nodes; if there are any, the run includes membership changes
 * @param settings the replicas' timeouts, windows and batch sizes
 * @param snapshotAfterBytes the bytes applied between snapshots; {@code Long.MAX_VALUE} for no snapshots
 * @param sessions the limits on client sessions
 * @param serializing whether every event is serialized on its way to and from the disk
 * @param transfersLeadership whether the run includes leadership transfers
 * @param workloads one for each client, as a function of the client's generation
 */
public record RunSetup(
        List<NodeId> nodes,
        List<NodeId> others,
        RaftSettings settings,
        long snapshotAfterBytes,
        SessionBounds sessions,
        boolean serializing,
        boolean transfersLeadership,
        List<IntFunction<Workload>> workloads) {
    public RunSetup {
        nodes = List.copyOf(nodes);
        others = List.copyOf(others);
        workloads = List.copyOf(workloads);
    }

    /** Returns the setup for the seed of {@code world}. */
    public static RunSetup generate(World world) {
        SeededRandom random = world.random("shape");
        boolean serializing = random.chance(0.2);
        int nodeCount = random.chance(0.7) ? 3 : random.chance(0.8) ? 5 : 1;
        List<NodeId> nodes =
                IntStream.rangeClosed(1, nodeCount).mapToObj(RunSetup::node).toList();
        RaftSettings base = settings(random);
        // Clocks drift by up to 2 % in either direction; see FaultInjector.
        RaftSettings settings = world.random("leases").chance(0.5)
                ? base.withLease(base.electionTimeoutMin().multipliedBy(95).dividedBy(100))
                : base;
        SeededRandom quiescence = world.random("quiescence");
        boolean quiescing = quiescence.chance(0.5);
        boolean hasLongPauses = quiescing && quiescence.chance(0.4);
        long snapshotAfterBytes = random.chance(0.6) ? random.between(100, 3_000) : Long.MAX_VALUE;
        // A group that was bootstrapped on one node cannot tell a lost disk from a first start
        // (docs/internals/mechanisms/consensus.md#membership-changes).
        boolean changingMembers = world.random("changes of members").chance(0.4) && nodeCount > 1;
        return new RunSetup(
                nodes,
                changingMembers ? List.of(node(nodeCount + 1), node(nodeCount + 2)) : List.of(),
                quiescing ? settings.withQuiesceAfter(Duration.ofMillis(quiescence.between(10, 400))) : settings,
                snapshotAfterBytes,
                sessions(world.random("sessions")),
                serializing,
                world.random("hand-overs").chance(0.5),
                workloads(
                        world.random("clients"),
                        !settings.lease().isZero(),
                        hasLongPauses ? quiescence.between(200, 4_000) : 100));
    }

    private static SessionBounds sessions(SeededRandom random) {
        return random.chance(0.8)
                ? SessionBounds.GENEROUS
                : new SessionBounds(Duration.ofMillis(random.between(50, 2_000)), (int) random.between(1, 4));
    }

    private static NodeId node(int number) {
        return new NodeId("n" + number);
    }

    private static RaftSettings settings(SeededRandom random) {
        long heartbeatMillis = random.between(20, 100);
        return new RaftSettings(
                Duration.ofMillis(heartbeatMillis),
                Duration.ofMillis(5 * heartbeatMillis),
                Duration.ofMillis(10 * heartbeatMillis),
                Duration.ofMillis(random.between(2, 6) * heartbeatMillis),
                random.chance(0.4) ? 1 : random.between(64, 4096), // 1 means one entry per message.
                (int) random.between(1, 4),
                random.between(1_000, 64_000),
                random.chance(0.6) ? 1 : random.between(100, 10_000),
                (int) random.between(20, 300),
                (int) random.between(10, 200));
    }

    /** Returns a copy with other workloads. */
    RunSetup with(List<IntFunction<Workload>> newWorkloads) {
        return new RunSetup(
                nodes, others, settings, snapshotAfterBytes, sessions, serializing, transfersLeadership, newWorkloads);
    }

    /**
     * Returns random workloads.
     *
     * @param leases whether to add a read-only client, which learns of a new leader as late as possible
     * @param pauseMillis the upper bound of a client's maximum pause
     */
    private static List<IntFunction<Workload>> workloads(SeededRandom random, boolean leases, long pauseMillis) {
        int clientCount = (int) random.between(1, 6);
        List<Integer> weights = Workload.randomWeights(random);
        List<Workload> all = new ArrayList<>();
        for (int client = 0; client < clientCount; client++) {
            all.add(new Workload(keys(0, 1 + random.below(12)), weights, random.between(1, pauseMillis)));
        }
        if (leases) {
            all.add(new Workload(keys(0, 2), Workload.ONLY_READS, 30));
        }
        return all.stream()
                .map(workload -> (IntFunction<Workload>) _ -> workload)
                .toList();
    }

    /** Returns {@code count} keys, numbered from {@code first}. */
    static List<String> keys(int first, int count) {
        return IntStream.range(first, first + count)
                .mapToObj(number -> "k" + number)
                .toList();
    }
}
