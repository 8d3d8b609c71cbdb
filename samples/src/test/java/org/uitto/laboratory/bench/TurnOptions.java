package org.uitto.laboratory.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import picocli.CommandLine.Option;

/** The options of the benchmarks in which a {@link ServiceCluster} and a {@link ReplicatedPostgresql} take turns. */
final class TurnOptions {
    private static final int WARM_UP_TURN_SECONDS = 5;

    @Option(names = "--warm-up", description = "Seconds of warm-up for each Uitto cluster.")
    int warmUpSeconds = 180;

    @Option(names = "--rounds", description = "Turns of each system with each load.")
    int roundCount = 3;

    @Option(names = "--turn", description = "Seconds of a turn.")
    int turnSeconds = 3;

    @Option(
            names = "--jvm",
            description = "A JVM option of the nodes, such as --jvm=-XX:ActiveProcessorCount=8. Repeatable.")
    List<String> jvmOptions = new ArrayList<>();

    @Option(names = "--no-postgresql", description = "Measures only Uitto.")
    boolean omitsPostgresql;

    boolean areValid() {
        return roundCount > 0 && turnSeconds > 0;
    }

    /** Runs the load that {@code loads} gives for each turn of the warm-up, prints the rates, and returns the number of failed calls. */
    long warmUp(ServiceCluster cluster, IntFunction<ServiceCluster.Load> loads) throws IOException {
        long failedCount = 0;
        System.out.print("Warm-up:");
        for (int number = 0; number < warmUpSeconds / WARM_UP_TURN_SECONDS; number++) {
            Turn turn = cluster.run(loads.apply(number), WARM_UP_TURN_SECONDS);
            failedCount += turn.failedCount();
            System.out.printf(Locale.ROOT, " %,.0f/s", turn.perSecond());
        }
        System.out.println();
        return failedCount;
    }
}
