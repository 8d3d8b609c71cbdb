package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.uitto.laboratory.cluster.LocalCluster.OWN_CLASS_PATH;

import com.google.common.collect.Lists;
import com.google.common.io.Resources;
import com.google.common.math.Quantiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.uitto.laboratory.internal.chart.Axis;
import org.uitto.laboratory.internal.chart.Chart;
import org.uitto.samples.journals.PostgresqlServer;

/**
 * Measures an embedding application for {@code docs/reference/performance.md}, prints tables and writes a chart. The compared systems run at the same time and take
 * short turns, so that background load affects them equally. Run it with the Maven profile {@code versus}.
 */
final class Performance {
    private static final int TURN_MILLIS = 1_500;
    private static final String EMBEDDED = "include required(classpath(\"uitto.conf\"))";

    /** Pekko's recommended downing and passivation, and the JDBC plugin's default pool. */
    private static final String SHARDING = """
            pekko {
              actor.provider = cluster
              remote.artery.bind.bind-timeout = 30 s
              cluster.downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
              cluster.role.host.min-nr-of-members = 3
              cluster.sharding { role = host, passivation.strategy = default-strategy }
              persistence { journal.plugin = jdbc-journal, snapshot-store.plugin = jdbc-snapshot-store }
            }
            pekko-persistence-jdbc.shared-databases.slick {
              profile = "slick.jdbc.PostgresProfile$"
              db { url = "jdbc:postgresql://%s/carts?reWriteBatchedInserts=true", user = uitto, driver = "org.postgresql.Driver" }
            }
            jdbc-journal.use-shared-db = slick
            jdbc-snapshot-store.use-shared-db = slick
            """;

    private record Load(String label, PerformanceProcess.Workload workload, int inFlight) {
        Turn runOn(PerformanceCluster cluster, int millis) throws IOException {
            List<Long> reply = cluster.ask(workload + " " + inFlight + " " + millis);
            return new Turn(reply.get(0), reply.get(1) / 1e3, reply.get(2) / 1e3);
        }
    }

    private record Turn(double perSecond, double p50Millis, double p99Millis) {}

    /** One turn of each system. */
    private record Round(Map<PerformanceCluster, Turn> turns) {
        Turn of(PerformanceCluster system) {
            return Objects.requireNonNull(turns.get(system));
        }
    }

    private static final Load QUERY = new Load("A page of a view", PerformanceProcess.Workload.QUERY, 16);

    private static final List<Load> CART_LOADS = List.of(
            new Load("Add an item", PerformanceProcess.Workload.CART, 256),
            new Load("Add an item", PerformanceProcess.Workload.CART, 16),
            new Load("Add an item", PerformanceProcess.Workload.CART, 1));

    private static final List<Load> ACTOR_LOADS = List.of(
            new Load("Write", PerformanceProcess.Workload.WRITE, 256),
            new Load("Write", PerformanceProcess.Workload.WRITE, 1),
            new Load("Linearizable read", PerformanceProcess.Workload.READ, 256),
            new Load("Write to three groups", PerformanceProcess.Workload.THREE_GROUPS, 256));

    private final int warmUpSeconds;
    private final int roundCount;
    private final Optional<Path> releasedJar;

    /** The running systems. The first is compared with each of the others. */
    private final List<PerformanceCluster> systems = new ArrayList<>();

    private Performance(int warmUpSeconds, int roundCount, Optional<Path> releasedJar) {
        this.warmUpSeconds = warmUpSeconds;
        this.roundCount = roundCount;
        this.releasedJar = releasedJar;
    }

    /**
     * Arguments: the seconds of warm-up for each system, and the number of rounds. Optionally, the samples jar of a release adds
     * that release to the tables of the carts and the actor. "carts" or "actor" selects one of these, without the {@link ServiceBenchmark}.
     * "start" measures only Uitto's first minute; use
     * it with JVM options in the environment variable {@code JDK_JAVA_OPTIONS}.
     */
    public static void main(String[] arguments) throws Exception {
        List<String> words = List.of(arguments);
        Performance run = new Performance(
                Integer.parseInt(arguments[0]),
                Integer.parseInt(arguments[1]),
                words.stream()
                        .filter(word -> word.endsWith(".jar"))
                        .map(Path::of)
                        .findAny());
        try {
            if (words.contains("start")) {
                run.startCarts();
                return;
            }
            if (!words.contains("actor") && !words.contains("carts")) {
                ServiceBenchmark.main(new String[] {"--warm-up", arguments[0], "--rounds", arguments[1]});
            }
            if (!words.contains("actor")) {
                run.measureCarts();
            }
            if (!words.contains("carts")) {
                run.measureActor();
            }
        } finally {
            run.stopSystems();
        }
    }

    private void measureCarts() throws Exception {
        Path programs = PostgresqlServer.programs()
                .orElseThrow(() -> new IllegalStateException(
                        "PostgreSQL is not in /usr/lib/postgresql. Install the package postgresql."));
        try (PostgresqlServer database = PostgresqlServer.start(programs)) {
            database.createDatabase("carts");
            try (Connection connection = database.connect("carts");
                    Statement statement = connection.createStatement()) {
                String schema =
                        Resources.toString(Resources.getResource("schema/postgres/postgres-create-schema.sql"), UTF_8);
                // One at a time, because CREATE INDEX CONCURRENTLY cannot run in a pipeline.
                for (String sql : schema.split(";", -1)) {
                    statement.execute(sql);
                }
            }
            PerformanceCluster uitto = startCarts();
            PerformanceCluster pekko =
                    start("Cluster Sharding on PostgreSQL", SHARDING.formatted(database.address()), OWN_CLASS_PATH);
            printFirstMinute(pekko);
            int remainingSeconds = warmUpSeconds - 60;
            writeChart(compare(systems, CART_LOADS, remainingSeconds), pekko);
            // Pekko's best case: the killed node does not run the shard coordinator.
            long pekkoFailoverMillis = pekko.failoverMillis(2);
            uitto.createOrders();
            compare(List.of(uitto), List.of(QUERY), remainingSeconds / 3);
            System.out.printf(
                    Locale.ROOT,
                    "%nFailover: %s %,d ms, %s %,d ms%n",
                    uitto.name(),
                    uitto.failoverMillis(uitto.leader()),
                    pekko.name(),
                    pekkoFailoverMillis);
            stopSystems();
        }
    }

    /** Starts Uitto and then the release, and measures the first minute of each. Returns the former. */
    private PerformanceCluster startCarts() throws IOException {
        System.out.printf("%n| System | First 10 s | First minute | Its last 10 s |%n|---|---|---|---|%n");
        printFirstMinute(start("Uitto", EMBEDDED, OWN_CLASS_PATH));
        if (releasedJar.isPresent()) {
            printFirstMinute(startRelease());
        }
        return systems.getFirst();
    }

    private static void printFirstMinute(PerformanceCluster system) throws IOException {
        double[] rates = new double[6];
        for (int period = 0; period < rates.length; period++) {
            rates[period] = CART_LOADS.getFirst().runOn(system, 10_000).perSecond();
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %,.0f/s | %,.0f/s | %,.0f/s |%n",
                system.name(),
                rates[0],
                Arrays.stream(rates).average().orElseThrow(),
                rates[rates.length - 1]);
    }

    private void measureActor() throws IOException {
        start("`uitto.conf`", EMBEDDED, OWN_CLASS_PATH);
        start("`config/cluster.conf`", "include required(classpath(\"config/cluster.conf\"))", OWN_CLASS_PATH);
        if (releasedJar.isPresent()) {
            startRelease();
        }
        compare(systems, ACTOR_LOADS, warmUpSeconds);
    }

    private PerformanceCluster startRelease() throws IOException {
        return start("The release", EMBEDDED, PerformanceCluster.classPathOf(releasedJar.orElseThrow()));
    }

    private PerformanceCluster start(String name, String settings, String classPath) throws IOException {
        PerformanceCluster system = new PerformanceCluster(name, settings, classPath);
        systems.add(system);
        return system;
    }

    private void stopSystems() throws IOException {
        while (!systems.isEmpty()) {
            systems.removeFirst().close();
        }
    }

    /**
     * Warms up mostly with the first load, measures, and prints a table of the medians.
     *
     * @return the rounds of each load
     */
    private Map<Load, List<Round>> compare(List<PerformanceCluster> compared, List<Load> loads, int secondsOfWarmUp)
            throws IOException {
        for (int turn = 0; turn < secondsOfWarmUp * 1_000 / TURN_MILLIS; turn++) {
            runRound(compared, loads.get(turn % 2 == 0 ? 0 : turn / 2 % loads.size()), 0);
        }
        Map<Load, List<Round>> results = new LinkedHashMap<>();
        for (int round = 0; round < roundCount; round++) {
            for (Load load : loads) {
                results.computeIfAbsent(load, _ -> new ArrayList<>()).add(runRound(compared, load, round));
            }
        }
        PerformanceCluster first = compared.getFirst();
        StringBuilder header = new StringBuilder("| Command | In flight |");
        compared.forEach(
                system -> header.append(' ').append(system.name()).append(system == first ? " |" : " | Ratio |"));
        System.out.printf("%n%s%n%s|%n", header, "|---".repeat(2 * compared.size() + 1));
        results.forEach((load, rounds) -> {
            System.out.printf("| %s | %d |", load.label(), load.inFlight());
            for (PerformanceCluster system : compared) {
                System.out.printf(
                        Locale.ROOT,
                        " %,.0f/s (%.1f / %.1f ms) |" + (system == first ? "" : " %.2f |"),
                        median(rounds, round -> round.of(system).perSecond()),
                        median(rounds, round -> round.of(system).p50Millis()),
                        median(rounds, round -> round.of(system).p99Millis()),
                        median(rounds, round -> round.of(first).perSecond())
                                / median(rounds, round -> round.of(system).perSecond()));
            }
            System.out.println();
        });
        return results;
    }

    /** Gives each system one turn. The order changes with the round, because a turn leaves background work to the next one. */
    private static Round runRound(List<PerformanceCluster> compared, Load load, int round) throws IOException {
        Map<PerformanceCluster, Turn> turns = new HashMap<>();
        for (PerformanceCluster system : round % 2 == 0 ? compared : Lists.reverse(compared)) {
            turns.put(system, load.runOn(system, TURN_MILLIS));
        }
        return new Round(turns);
    }

    static <T> double median(List<T> all, ToDoubleFunction<T> figure) {
        return Quantiles.median().compute(all.stream().mapToDouble(figure).toArray());
    }

    private void writeChart(Map<Load, List<Round>> results, PerformanceCluster other) throws IOException {
        Map<String, List<Chart.Point>> curves = new LinkedHashMap<>();
        for (PerformanceCluster system : List.of(systems.getFirst(), other)) {
            curves.put(system.name(), curve(results, system));
        }
        Chart chart = new Chart(
                new Axis(1, 256, true, List.of(1.0, 16.0, 256.0)), 420, tick -> Chart.number(tick) + " in flight");
        double max = curves.values().stream()
                .flatMap(List::stream)
                .mapToDouble(Chart.Point::y)
                .max()
                .orElseThrow();
        chart.lines("Writes per second to 100,000 carts", 220, Axis.upTo(max), curves);
        Files.writeString(Path.of("target", "performance.svg"), chart.document());
    }

    private static List<Chart.Point> curve(Map<Load, List<Round>> results, PerformanceCluster system) {
        return results.entrySet().stream()
                .map(result -> {
                    double perSecond =
                            median(result.getValue(), round -> round.of(system).perSecond());
                    return new Chart.Point(result.getKey().inFlight(), perSecond, Chart.number(perSecond) + "/s");
                })
                .toList();
    }
}
