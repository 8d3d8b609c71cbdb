package org.uitto.laboratory.simulate;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.uitto.laboratory.simulate.chain.ChainWorkload;
import org.uitto.laboratory.simulate.cluster.ClusterSetup;
import org.uitto.laboratory.simulate.cluster.ClusterSimulation;
import org.uitto.laboratory.simulate.cluster.Draws;
import org.uitto.laboratory.simulate.cluster.Operation;
import org.uitto.laboratory.simulate.cluster.SimulatedOperator;
import org.uitto.laboratory.simulate.program.ProgramWorkload;
import org.uitto.laboratory.simulate.program.ReleasePlan;
import org.uitto.log.ProtocolVersion;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.world.World;

/** The flags of {@code simulate} that run the {@link ClusterSimulation}. Each chooses the workload, and how a seed draws the operations. */
public enum ClusterPreset {
    /** Hash chains whose replicas move under faults. */
    ENTITIES,
    /** Hash chains whose groups are split under faults. */
    SPLITS,
    /** Hash chains and six actions of the operator. */
    OPERATORS,
    /** A generated program, with any operations and actions. */
    PROGRAMS,
    /** A generated program, with a sequence of releases. */
    RELEASES,
    /** The program of the same seed of {@link #PROGRAMS}, with further types in a shared log. */
    SHARED_PROGRAMS,
    /** Likewise for {@link #RELEASES}. */
    SHARED_RELEASES;

    /**
     * Runs a seed.
     *
     * @throws SimulationFailure at the first violation
     */
    public RunReport run(long seed) {
        Optional<ReleasePlan> plan = ReleasePlan.of(seed).filter(_ -> base() == RELEASES);
        if (plan.isPresent()) {
            return runPlan(World.ofSeed(seed), plan.get());
        }
        SeededRandom random = SeededRandom.named(seed, "plan of " + base());
        List<Operation> operations = switch (this) {
            case ENTITIES -> draw(random, Operation.MOVE, Operation.MOVE, Operation.REBUILD, Operation.CHANGE_STORE);
            case SPLITS -> draw(random, Operation.SPLIT, Operation.SPLIT, Operation.REBUILD, Operation.UPGRADE);
            case OPERATORS -> random.chance(0.15) ? List.of(Operation.SPLIT) : List.of();
            case RELEASES, SHARED_RELEASES ->
                Stream.generate(() -> Stream.of(
                                Operation.UPDATE,
                                Draws.any(
                                        random,
                                        List.of(
                                                Operation.SPLIT,
                                                Operation.SPLIT,
                                                Operation.REBUILD,
                                                Operation.ERASE,
                                                Operation.MOVE,
                                                Operation.CHANGE_STORE,
                                                Operation.BACKUP))))
                        .limit(3)
                        .flatMap(pair -> pair)
                        .toList();
            case PROGRAMS, SHARED_PROGRAMS ->
                draw(
                        random,
                        Draws.any(random, List.of(Operation.REBUILD, Operation.UPDATE, Operation.BACKUP)),
                        Operation.values());
        };
        int actionCount = this == OPERATORS ? 6 : (this == SPLITS || base() == PROGRAMS) && random.chance(0.4) ? 2 : 0;
        return run(seed, operations, actionCount, SimulatedOperator::performAny);
    }

    /** Runs this preset's workload with the given operations and actions. The seed chooses the rest. */
    public RunReport run(long seed, List<Operation> operations, int actionCount, Consumer<SimulatedOperator> action) {
        World world = World.ofSeed(seed);
        SeededRandom random = world.random("setup for " + base());
        if (base() == PROGRAMS || base() == RELEASES) {
            int version = operations.contains(Operation.UPGRADE) ? ProtocolVersion.EIGHTH : ProtocolVersion.PRESENT;
            ClusterSetup setup = ClusterSetup.drawn(random, operations, actionCount, 0.5, true, version);
            return ClusterSimulation.run(ProgramWorkload.cluster(world, withSharing(world, setup), null), action);
        }
        int version = random.chance(0.5) ? ProtocolVersion.EIGHTH : ProtocolVersion.PRESENT;
        ClusterSetup setup = ClusterSetup.drawn(random, operations, actionCount, 0.9, random.chance(0.5), version);
        return ClusterSimulation.run(ChainWorkload.cluster(world, setup), action);
    }

    /** Returns the preset whose choices this one makes. */
    private ClusterPreset base() {
        return this == SHARED_PROGRAMS ? PROGRAMS : this == SHARED_RELEASES ? RELEASES : this;
    }

    private ClusterSetup withSharing(World world, ClusterSetup setup) {
        return this == base() ? setup : setup.withSharedLog(world.random("shared log"));
    }

    private RunReport runPlan(World world, ReleasePlan plan) {
        SeededRandom random = world.random("setup for " + plan);
        ClusterSetup setup = Stream.generate(
                        () -> ClusterSetup.drawn(random, plan.operations(), 0, 0, true, ProtocolVersion.PRESENT))
                .filter(plan::suits)
                .findFirst()
                .orElseThrow();
        return ClusterSimulation.run(
                ProgramWorkload.cluster(world, withSharing(world, setup), plan), SimulatedOperator::performAny);
    }

    /** Returns {@code certain} and up to three of {@code others}, in a random order. */
    private static List<Operation> draw(SeededRandom random, Operation certain, Operation... others) {
        List<Operation> operations = new ArrayList<>(List.of(certain));
        for (int left = random.below(4); left > 0; left--) {
            operations.add(random.below(operations.size() + 1), Draws.any(random, List.of(others)));
        }
        return operations;
    }

    String flag() {
        return "--" + base().name().toLowerCase(Locale.ROOT) + (this == base() ? "" : " --shared-log");
    }
}
