package org.uitto.laboratory.simulate.cluster;

import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.uitto.testkit.internal.cluster.RunReport;
import org.uitto.testkit.internal.world.SimulationFailure;
import org.uitto.testkit.internal.world.World;

/** One run of a cluster: first {@link ConcurrentOperations}, and then the {@link SimulatedOperator} on the same nodes, data and backups. The setup may omit either. */
public final class ClusterSimulation {
    private static final int TRACE_LINES = 100;
    /** Most runs need fewer than 500,000. */
    private static final long MAX_STEPS = 10_000_000;

    private ClusterSimulation() {}

    /**
     * Runs both phases. The report counts operations, actions and outcomes among its faults.
     *
     * @param action performs one action of the second phase
     * @throws SimulationFailure at the first violation, with the steps that led to it
     */
    public static RunReport run(EntityCluster cluster, Consumer<SimulatedOperator> action) {
        World world = cluster.world();
        ClusterSetup setup = cluster.setup();
        world.trace().keepLast(TRACE_LINES);
        world.limitSteps(MAX_STEPS);
        try {
            SimulatedOperator operator = new SimulatedOperator(cluster);
            if (!setup.operations().isEmpty()) {
                new ConcurrentOperations(cluster).run();
            }
            if (setup.actionCount() > 0) {
                operator.start(!setup.operations().isEmpty());
            }
            for (int i = 0; i < setup.actionCount(); i++) {
                action.accept(operator);
            }
            world.runFor(Duration.ZERO); // Throws what the last check has found.
            return cluster.report();
        } catch (RuntimeException | AssertionError e) {
            world.trace().add(setup + " with " + cluster.workload());
            throw new SimulationFailure(world, firstCause(world, e));
        } finally {
            cluster.commands().deleteBackups();
        }
    }

    /** An exception may be the consequence of a violation that the world has recorded. */
    private static Throwable firstCause(World world, Throwable thrown) {
        try {
            world.runUntil(() -> true, Duration.ZERO);
            return thrown;
        } catch (SimulationFailure first) {
            return Objects.requireNonNull(first.getCause());
        }
    }
}
