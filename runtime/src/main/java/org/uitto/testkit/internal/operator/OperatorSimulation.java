package org.uitto.testkit.internal.operator;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.uitto.testkit.Coverage;
import org.uitto.testkit.RaftSimulation;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.SimulationFailure;
import org.uitto.testkit.World;
import org.uitto.testkit.internal.operator.SimulatedOperator.Action;

/**
 * One run in which a {@link SimulatedOperator} backs up, restores, recovers, moves and rebuilds a group while its clients and event readers
 * keep running. The seed determines the whole run.
 */
public final class OperatorSimulation {
    private static final int ACTION_COUNT = 6;
    private static final int TRACE_LINES = 100;

    private OperatorSimulation() {}

    /**
     * Runs a seed.
     *
     * @throws SimulationFailure at the first violation, with the steps that led to it
     */
    public static RaftSimulation.Report run(long seed) {
        World world = World.ofSeed(seed);
        world.trace().keepLast(TRACE_LINES);
        try {
            Path folder = Files.createTempDirectory("uitto-simulation");
            try {
                return run(world, folder);
            } finally {
                delete(folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("The simulation needs a temporary folder for its backups", e);
        } catch (AssertionError | CompletionException e) {
            world.fail(e);
            world.runFor(Duration.ZERO); // Throws the first failure, of which this one may be a consequence.
            throw e;
        }
    }

    private static RaftSimulation.Report run(World world, Path folder) {
        OperatorInvariants invariants = new OperatorInvariants(world);
        OperatorSimulationCluster nodes = new OperatorSimulationCluster(world, invariants);
        OperatorCommands commands = new OperatorCommands(nodes, folder);
        SimulatedOperator operator = new SimulatedOperator(nodes, commands, invariants);
        SeededRandom random = world.random("actions");
        Map<String, Integer> actions = new TreeMap<>();
        for (int i = 0; i < ACTION_COUNT; i++) {
            List<Action> possible =
                    Stream.of(Action.values()).filter(operator::canDo).toList();
            // Old nodes exist only after some actions, so an equal share would make their return rare.
            Action action = possible.contains(Action.OLD_NODES_RETURN) && random.chance(0.3)
                    ? Action.OLD_NODES_RETURN
                    : possible.get(random.below(possible.size()));
            operator.perform(action);
            actions.merge(action.name(), 1, Integer::sum);
        }
        world.runFor(Duration.ZERO); // Throws what the last check has found.
        return new RaftSimulation.Report(
                world.seed(),
                world.trace().hash(),
                world.steps(),
                world.nowNanos(),
                OperatorSimulationCluster.MACHINES.size(),
                invariants.leaderCount(),
                invariants.acknowledgedCount(),
                0,
                0,
                0,
                invariants.acknowledgedCount(),
                false,
                actions,
                world.network().countsByName(),
                new Coverage());
    }

    private static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }
        Files.delete(folder);
    }
}
