package org.uitto.laboratory.bench;

import static org.uitto.laboratory.bench.Performance.median;
import static org.uitto.laboratory.cluster.LocalCluster.OWN_CLASS_PATH;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.io.Closer;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.uitto.laboratory.bench.ServiceLoad.Turn;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * Measures a service with several entity types beside {@link ReplicatedPostgresql}. The systems take turns, so that background load
 * affects them equally. Run it with the Maven profile {@code versus}; {@code --help} lists the options.
 */
@Command(name = "ServiceBenchmark", mixinStandardHelpOptions = true, showDefaultValues = true)
final class ServiceBenchmark implements Callable<Integer> {
    private static final int WARM_UP_TURN_SECONDS = 5;
    private static final int WARM_UP_IN_FLIGHT = 255;

    /** A running system that stores the wallets. */
    interface Service extends Closeable {
        String name();

        /** Runs a load, and fails if one of its commands does. */
        Turn run(ServiceLoad load, int seconds) throws IOException, InterruptedException;
    }

    private record Cell(Service service, ServiceLoad load) {}

    @Option(names = "--warm-up", description = "Seconds of warm-up for each Uitto cluster.")
    int warmUpSeconds = 180;

    @Option(names = "--rounds", description = "Turns of each system with each load.")
    int roundCount = 3;

    @Option(names = "--turn", description = "Seconds of a turn.")
    int turnSeconds = 4;

    @Option(names = "--types", description = "Entity types that each node hosts.")
    int typeCount = 64;

    @Option(
            names = "--loads",
            split = ",",
            defaultValue = "255:1,255:8,48:8,255:64,3:8,1000/s:8",
            description = "Commands in flight or per second, and busy types.")
    List<ServiceLoad> loads = new ArrayList<>();

    @Option(
            names = "--jvm",
            description = "A JVM option of the nodes, such as --jvm=-XX:ActiveProcessorCount=8. Repeatable.")
    List<String> jvmOptions = new ArrayList<>();

    @Option(
            names = "--beside",
            description = "Adds a cluster that runs this samples jar, or has this further JVM option. Repeatable.")
    List<String> variants = new ArrayList<>();

    @Option(names = "--no-postgresql", description = "Measures only Uitto.")
    boolean omitsPostgresql;

    private final List<Service> services = new ArrayList<>();
    private final ListMultimap<Cell, Turn> turns = ArrayListMultimap.create();

    private ServiceBenchmark() {}

    /** Prints the start, the warm-up and a table of medians. Exits the process after a failure. */
    public static void main(String[] arguments) {
        int exitCode = new CommandLine(new ServiceBenchmark())
                .registerConverter(ServiceLoad.class, ServiceLoad::parse)
                .execute(arguments);
        if (exitCode != 0) {
            System.exit(exitCode);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (roundCount < 1
                || turnSeconds < 1
                || loads.stream().anyMatch(load -> load.amount() < 1 || load.typeCount() > typeCount)) {
            System.err.println(
                    "--rounds, --turn and each of --loads must be positive, and no load may have more types than --types.");
            return CommandLine.ExitCode.USAGE;
        }
        try (Closer running = Closer.create()) {
            addWarm(running.register(new ServiceCluster("Uitto", OWN_CLASS_PATH, jvmOptions, typeCount)));
            for (String variant : variants) {
                addWarm(running.register(start(variant)));
            }
            if (!omitsPostgresql) {
                services.add(running.register(new ReplicatedPostgresql()));
            }
            for (int round = 0; round < roundCount; round++) {
                for (ServiceLoad load : loads) {
                    for (Service service : round % 2 == 0 ? services : Lists.reverse(services)) {
                        turns.put(new Cell(service, load), service.run(load, turnSeconds));
                    }
                }
            }
            printTable();
        }
        return CommandLine.ExitCode.OK;
    }

    private ServiceCluster start(String variant) throws IOException {
        if (variant.endsWith(".jar")) {
            return new ServiceCluster(variant, PerformanceCluster.classPathOf(Path.of(variant)), jvmOptions, typeCount);
        }
        List<String> options = new ArrayList<>(jvmOptions);
        options.add(variant);
        return new ServiceCluster(variant, OWN_CLASS_PATH, options, typeCount);
    }

    private void addWarm(ServiceCluster cluster) throws IOException {
        services.add(cluster);
        List<Integer> typeCounts =
                loads.stream().map(ServiceLoad::typeCount).distinct().toList();
        System.out.printf("Warm-up with %s types in turn:", typeCounts);
        for (int turn = 0; turn < warmUpSeconds / WARM_UP_TURN_SECONDS; turn++) {
            ServiceLoad load = new ServiceLoad(false, WARM_UP_IN_FLIGHT, typeCounts.get(turn % typeCounts.size()));
            System.out.printf(
                    Locale.ROOT,
                    " %,.0f/s",
                    cluster.run(load, WARM_UP_TURN_SECONDS).perSecond());
        }
        System.out.println();
    }

    /** A ratio is the throughput of the first system divided by the one before the ratio. */
    private void printTable() {
        Service first = services.get(0);
        System.out.printf("%n| Load | Busy types |");
        services.forEach(service ->
                System.out.printf(" %s (p50 / p99) |%s", service.name(), service.equals(first) ? "" : " Ratio |"));
        System.out.printf("%n%s|%n", "|---".repeat(2 * services.size() + 1));
        for (ServiceLoad load : loads) {
            System.out.printf(Locale.ROOT, "| %s | %d |", load.label(), load.typeCount());
            for (Service service : services) {
                Turn turn = medianOf(service, load);
                System.out.printf(
                        Locale.ROOT,
                        " %,.0f/s (%.1f / %.1f ms) |",
                        turn.perSecond(),
                        turn.p50Millis(),
                        turn.p99Millis());
                if (!service.equals(first)) {
                    System.out.printf(
                            Locale.ROOT, " %.2f |", medianOf(first, load).perSecond() / turn.perSecond());
                }
            }
            System.out.println();
        }
    }

    private Turn medianOf(Service service, ServiceLoad load) {
        List<Turn> all = turns.get(new Cell(service, load));
        return new Turn(median(all, Turn::perSecond), median(all, Turn::p50Millis), median(all, Turn::p99Millis));
    }
}
