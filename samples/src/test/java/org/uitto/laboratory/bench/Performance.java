package org.uitto.laboratory.bench;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.io.Resources;
import com.google.common.math.Quantiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.uitto.laboratory.internal.chart.Axis;
import org.uitto.laboratory.internal.chart.Chart;
import org.uitto.samples.journals.PostgresqlServer;

/**
 * Measures an embedding application for {@code docs/reference/performance.md}, prints tables and writes a chart. Two systems run at a time and take
 * short turns, so that background load affects both equally. Run it with the Maven profile {@code versus}.
 */
final class Performance {
    private static final int TURN_MILLIS = 1_500;
    private static final String EMBEDDED =
            "include required(classpath(\"uitto.conf\"))\npekko.scheduler.ticks-per-wheel = 16";

    /** Pekko's recommended downing and passivation, and the JDBC plugin's default pool. The scheduler is tuned like Uitto's. */
    private static final String SHARDING = """
            pekko {
              actor.provider = cluster
              scheduler.ticks-per-wheel = 16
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
        List<Long> runOn(PerformanceCluster cluster) throws IOException {
            return cluster.ask(workload + " " + inFlight + " " + TURN_MILLIS);
        }
    }

    /** The commands per second, p50 and p99 (in microseconds) of two consecutive turns. */
    private record Round(List<Long> own, List<Long> other) {}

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

    private Performance(int warmUpSeconds, int roundCount) {
        this.warmUpSeconds = warmUpSeconds;
        this.roundCount = roundCount;
    }

    /** Arguments: the seconds of warm-up for each system, the number of rounds, and optionally "carts" or "actor" for only one table. */
    public static void main(String[] arguments) throws Exception {
        Performance run = new Performance(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1]));
        if (!List.of(arguments).contains("actor")) {
            run.measureCarts();
        }
        if (!List.of(arguments).contains("carts")) {
            run.measureActor();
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
            try (PerformanceCluster uitto = new PerformanceCluster("Uitto", EMBEDDED);
                    PerformanceCluster pekko = new PerformanceCluster(
                            "Cluster Sharding on PostgreSQL", SHARDING.formatted(database.address()))) {
                writeChart(compare(uitto, pekko, CART_LOADS), uitto.name(), pekko.name());
                // Pekko's best case: the killed node does not run the shard coordinator.
                System.out.printf(
                        Locale.ROOT,
                        "| Failover | | %,d ms | %,d ms | |%n",
                        uitto.failoverMillis(uitto.leader()),
                        pekko.failoverMillis(2));
            }
        }
    }

    private void measureActor() throws IOException {
        try (PerformanceCluster embedded = new PerformanceCluster("`uitto.conf`", EMBEDDED);
                PerformanceCluster server = new PerformanceCluster(
                        "`config/cluster.conf`", "include required(classpath(\"config/cluster.conf\"))")) {
            compare(embedded, server, ACTOR_LOADS);
        }
    }

    /** Warms up mostly with the first load, measures, and prints a table of the medians. */
    private Map<Load, List<Round>> compare(PerformanceCluster own, PerformanceCluster other, List<Load> loads)
            throws IOException {
        for (int turn = 0; turn < warmUpSeconds * 1_000 / TURN_MILLIS; turn++) {
            Load load = loads.get(turn % 2 == 0 ? 0 : turn / 2 % loads.size());
            load.runOn(own);
            load.runOn(other);
        }
        Map<Load, List<Round>> results = new LinkedHashMap<>();
        for (int round = 0; round < roundCount; round++) {
            for (Load load : loads) {
                results.computeIfAbsent(load, added -> new ArrayList<>())
                        .add(new Round(load.runOn(own), load.runOn(other)));
            }
        }
        System.out.printf(
                "%n| Command | In flight | %s | %s | Ratio |%n|---|---|---|---|---|%n", own.name(), other.name());
        results.forEach((load, rounds) -> System.out.printf(
                Locale.ROOT,
                "| %s | %d | %s | %s | %.2f |%n",
                load.label(),
                load.inFlight(),
                cell(rounds.stream().map(Round::own).toList()),
                cell(rounds.stream().map(Round::other).toList()),
                median(
                        rounds,
                        round -> (double) round.own().get(0) / round.other().get(0))));
        return results;
    }

    private static String cell(List<List<Long>> turns) {
        return String.format(
                Locale.ROOT,
                "%,.0f/s (%.1f / %.1f ms)",
                median(turns, turn -> turn.get(0)),
                median(turns, turn -> turn.get(1) / 1e3),
                median(turns, turn -> turn.get(2) / 1e3));
    }

    private static <T> double median(List<T> all, ToDoubleFunction<T> figure) {
        return Quantiles.median().compute(all.stream().mapToDouble(figure).toArray());
    }

    private static void writeChart(Map<Load, List<Round>> results, String ownName, String otherName)
            throws IOException {
        Map<String, List<Chart.Point>> curves = new LinkedHashMap<>();
        curves.put(ownName, curve(results, round -> round.own().get(0)));
        curves.put(otherName, curve(results, round -> round.other().get(0)));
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

    private static List<Chart.Point> curve(Map<Load, List<Round>> results, ToDoubleFunction<Round> rate) {
        return results.entrySet().stream()
                .map(result -> {
                    double perSecond = median(result.getValue(), rate);
                    return new Chart.Point(result.getKey().inFlight(), perSecond, Chart.number(perSecond) + "/s");
                })
                .toList();
    }
}
