package org.uitto.laboratory.bench;

import static org.uitto.laboratory.cluster.LocalCluster.OWN_CLASS_PATH;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.io.Closer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures a service with several entity types in a shared log beside {@link ReplicatedPostgresql}. The systems take turns, so that background load
 * affects them equally. Run it with the Maven profile {@code versus}; {@code --help} lists the options.
 */
@Command(name = "ServiceBenchmark", mixinStandardHelpOptions = true, showDefaultValues = true)
final class ServiceBenchmark implements Callable<Integer> {
    private static final int WARM_UP_IN_FLIGHT = 255;
    private static final int FIXED_RATE_CONNECTIONS = 16;

    private static final String SCHEMA = """
            CREATE TABLE wallet AS SELECT id, 0::bigint cents, 0::bigint seq FROM generate_series(1, %s) id;
            ALTER TABLE wallet ADD PRIMARY KEY (id);
            CREATE TABLE event (id int, seq bigint, cents bigint);
            """.formatted(ServiceLoad.WALLETS);

    private static final String DEPOSIT = """
            \\set id random(1, %s)
            WITH changed AS (UPDATE wallet SET cents = cents + 1, seq = seq + 1 WHERE id = :id RETURNING id, seq)
            INSERT INTO event SELECT id, seq, 1 FROM changed;
            """.formatted(ServiceLoad.WALLETS);

    /** Runs a load, and fails if one of its commands does. */
    private interface LoadRunner {
        Turn run(ServiceLoad load, int seconds) throws IOException, InterruptedException;
    }

    /** A running system that stores the wallets. */
    private record Service(String name, LoadRunner runner) {}

    private record Cell(Service service, ServiceLoad load) {}

    @Mixin
    TurnOptions options = new TurnOptions();

    @Option(names = "--types", description = "Entity types that each node hosts.")
    int typeCount = 64;

    @Option(
            names = "--loads",
            split = ",",
            defaultValue = "255:1,255:8,255:64,48:1,48:8,48:64,3:1,3:8,1000/s:8",
            description = "Commands in flight or per second, and busy types.")
    List<ServiceLoad> loads = new ArrayList<>();

    @Option(
            names = "--beside",
            description =
                    "Adds a cluster that runs this samples jar, or has this further JVM option, such as --beside=-Duitto.entities.shared-log=none. Repeatable.")
    List<String> variants = new ArrayList<>();

    @Option(names = "--no-single-start", description = "Omits the start of a cluster with one type, for comparison.")
    boolean omitsSingleStart;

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
        if (!options.areValid() || loads.stream().anyMatch(load -> load.amount() < 1 || load.typeCount() > typeCount)) {
            System.err.println(
                    "--rounds, --turn and each of --loads must be positive, and no load may have more types than --types.");
            return CommandLine.ExitCode.USAGE;
        }
        try (Closer running = Closer.create()) {
            addWarm(startBesideOneType(running));
            for (String variant : variants) {
                addWarm(running.register(ServiceCluster.ofVariant(
                        variant, options.jvmOptions, ServiceNode.class, Integer.toString(typeCount))));
            }
            if (!options.omitsPostgresql) {
                addWallets(running.register(new ReplicatedPostgresql()));
            }
            for (int round = 0; round < options.roundCount; round++) {
                for (ServiceLoad load : loads) {
                    for (Service service : round % 2 == 0 ? services : Lists.reverse(services)) {
                        turns.put(new Cell(service, load), service.runner().run(load, options.turnSeconds));
                    }
                }
            }
            printTable();
        }
        return CommandLine.ExitCode.OK;
    }

    /** Starts the first cluster, and compares the time with that of a cluster with one type. */
    private ServiceCluster startBesideOneType(Closer running) throws IOException {
        double singleSeconds = 0;
        if (!omitsSingleStart) {
            try (ServiceCluster single = start("Uitto with 1 type", 1)) {
                singleSeconds = single.startSeconds();
            }
        }
        ServiceCluster cluster = running.register(start("Uitto", typeCount));
        if (!omitsSingleStart) {
            System.out.printf(
                    Locale.ROOT,
                    "The start of %d types takes %.2f times as long as that of one.%n",
                    typeCount,
                    cluster.startSeconds() / singleSeconds);
        }
        return cluster;
    }

    private ServiceCluster start(String name, int types) throws IOException {
        return new ServiceCluster(name, OWN_CLASS_PATH, options.jvmOptions, ServiceNode.class, Integer.toString(types));
    }

    private void addWarm(ServiceCluster cluster) throws IOException {
        services.add(new Service(cluster.name(), cluster::run));
        List<Integer> typeCounts =
                loads.stream().map(ServiceLoad::typeCount).distinct().toList();
        options.warmUp(
                cluster, turn -> new ServiceLoad(false, WARM_UP_IN_FLIGHT, typeCounts.get(turn % typeCounts.size())));
    }

    private void addWallets(ReplicatedPostgresql servers) throws IOException, InterruptedException {
        servers.sql(ReplicatedPostgresql.DEFAULT_DATABASE, SCHEMA);
        services.add(new Service("PostgreSQL", (load, seconds) -> {
            String clients = load.isFixedRate()
                    ? FIXED_RATE_CONNECTIONS + " --rate=" + load.amount()
                    : Integer.toString(Math.min(load.amount(), ReplicatedPostgresql.MAX_CONNECTIONS));
            return servers.pgbench("--no-vacuum --file=- --client=" + clients, DEPOSIT, seconds);
        }));
    }

    /** A ratio is the throughput of the first system divided by the one before the ratio. */
    private void printTable() {
        Service first = services.getFirst();
        System.out.printf("%n| Load | Busy types |");
        services.forEach(service ->
                System.out.printf(" %s (p50 / p99) |%s", service.name(), service.equals(first) ? "" : " Ratio |"));
        System.out.printf("%n%s|%n", "|---".repeat(2 * services.size() + 1));
        for (ServiceLoad load : loads) {
            System.out.printf(Locale.ROOT, "| %s | %d |", load.label(), load.typeCount());
            for (Service service : services) {
                Turn turn = medianOf(service, load);
                System.out.printf(" %s |", turn.figures());
                if (!service.equals(first)) {
                    System.out.printf(
                            Locale.ROOT, " %.2f |", medianOf(first, load).perSecond() / turn.perSecond());
                }
            }
            System.out.println();
        }
    }

    private Turn medianOf(Service service, ServiceLoad load) {
        return Turn.summaryOf(turns.get(new Cell(service, load)));
    }
}
