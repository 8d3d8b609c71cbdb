package org.uitto.laboratory.simulate.cluster;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.uitto.testkit.RaftSimulation;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.World;

/**
 * One run of a cluster that hosts an entity type: {@link SplitSimulation} splits its groups under faults, and {@link SimulatedOperator} then
 * works on the same nodes, data and backups. The seed determines the whole run, and may omit either part.
 */
public final class ClusterSimulation {
    private static final int TRACE_LINES = 100;

    /** The part that every run of a search has. */
    public enum Focus {
        SPLITS,
        OPERATOR,
        /** Splits, during which the entities are rebuilt again and again. */
        REBUILDS
    }

    private ClusterSimulation() {}

    /**
     * Runs a seed. The report counts the operator's actions among its faults.
     *
     * @throws SimulationFailure at the first violation, with the steps that led to it
     */
    public static RaftSimulation.Report run(long seed, Focus focus) {
        return run(seed, focus, 6, SimulatedOperator::performAny);
    }

    /** Runs a seed in which the operator performs only {@code action}. */
    static void run(long seed, Consumer<SimulatedOperator> action) {
        run(seed, Focus.OPERATOR, 1, action);
    }

    private static RaftSimulation.Report run(long seed, Focus focus, int times, Consumer<SimulatedOperator> action) {
        World world = World.ofSeed(seed);
        world.trace().keepLast(TRACE_LINES);
        SeededRandom random = world.random("setup for " + focus);
        boolean hasSplits = focus != Focus.OPERATOR || random.chance(0.15);
        int actionCount = focus == Focus.OPERATOR ? times : random.chance(0.4) ? 2 : 0;
        EntityCluster cluster = new EntityCluster(world, ClusterSetup.drawn(random, actionCount));
        world.trace().add(cluster.setup().toString());
        try (OperatorCommands commands = new OperatorCommands(cluster)) {
            return run(cluster, commands, focus, hasSplits, actionCount, action);
        } catch (IOException e) {
            throw new UncheckedIOException("The simulation needs a temporary folder for its backups", e);
        } catch (AssertionError | CompletionException e) {
            world.fail(e);
            world.runFor(Duration.ZERO); // Throws the first failure, of which this one may be a consequence.
            throw e;
        }
    }

    private static RaftSimulation.Report run(
            EntityCluster cluster,
            OperatorCommands commands,
            Focus focus,
            boolean hasSplits,
            int actionCount,
            Consumer<SimulatedOperator> action) {
        Erasures erasures = new Erasures(cluster, commands);
        SplitSimulation splits = new SplitSimulation(cluster, commands, erasures);
        Map<String, Integer> counts = hasSplits ? splits.run(focus == Focus.REBUILDS) : new TreeMap<>();
        if (actionCount > 0) {
            SimulatedOperator operator =
                    new SimulatedOperator(cluster, commands, erasures, name -> counts.merge(name, 1, Integer::sum));
            operator.start(hasSplits);
            for (int i = 0; i < actionCount; i++) {
                action.accept(operator);
            }
        }
        cluster.world().runFor(Duration.ZERO); // Throws what the last check has found.
        return cluster.report(
                counts, splits.requestCount() + cluster.histories().acknowledgedCount(), false, cluster.coverage());
    }
}
