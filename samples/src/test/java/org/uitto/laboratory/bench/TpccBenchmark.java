package org.uitto.laboratory.bench;

import static org.uitto.laboratory.bench.TpccDatabases.nameOf;
import static org.uitto.laboratory.cluster.LocalCluster.OWN_CLASS_PATH;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.io.Closer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.bench.TpccNode.Form;
import org.uitto.laboratory.bench.tpcc.Kind;
import org.uitto.laboratory.bench.tpcc.Scale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures TPC-C's five transactions beside {@link ReplicatedPostgresql}, and checks its consistency conditions. This is
 * no audited result; {@code samples/lab/benchmarks.md} lists the differences. Each load is compared with PostgreSQL's
 * best form and number of connections, up to the calls in flight. Run it with the Maven profile {@code versus};
 * {@code --help} lists the options.
 */
@Command(name = "TpccBenchmark", mixinStandardHelpOptions = true, showDefaultValues = true)
final class TpccBenchmark implements Callable<Integer> {
    /** The transactions of a turn. */
    enum Mix {
        ALL,
        ORDER_STATUS,
        STOCK_LEVEL;

        List<Kind> kinds() {
            return this == ALL ? List.of(Kind.values()) : List.of(Kind.valueOf(name()));
        }
    }

    private record Work(Mix mix, int warehouses) {}

    private record Load(Work work, int inFlight, Form form) implements ServiceCluster.Load {
        @Override
        public String partOf(int node) {
            return form + " " + work.mix + " " + work.warehouses + " " + (inFlight + node) / ServiceCluster.NODES;
        }
    }

    /** What all nodes have used for one transaction. */
    private record Cost(double cpuMicros, double allocatedKib) {}

    /** A cluster, and its results. */
    private static final class Side {
        final ServiceCluster cluster;
        final ListMultimap<Load, Turn> turns = LinkedListMultimap.create();
        final ListMultimap<Load, Cost> costs = LinkedListMultimap.create();
        long failedCount;

        Side(ServiceCluster cluster) {
            this.cluster = cluster;
        }

        void takeTurn(Load load, int seconds) throws IOException {
            long bytesBefore = cluster.allocatedBytes();
            double cpuSecondsBefore = cluster.cpuSeconds();
            Turn turn = cluster.run(load, seconds);
            double count = turn.perSecond() * seconds;
            turns.put(load, turn);
            costs.put(
                    load,
                    new Cost(
                            (cluster.cpuSeconds() - cpuSecondsBefore) * 1e6 / count,
                            (cluster.allocatedBytes() - bytesBefore) / 1024.0 / count));
            failedCount += turn.failedCount();
        }

        Turn medianOf(Load load) {
            return Turn.summaryOf(turns.get(load));
        }
    }

    private record SqlLoad(Work work, int connectionCount, TpccDatabases.Form form) {}

    @Mixin
    TurnOptions options = new TurnOptions();

    @Option(
            names = "--warehouses",
            split = ",",
            defaultValue = "1,4",
            description = "Numbers of warehouses in use. The greatest is stored.")
    List<Integer> warehouseCounts = new ArrayList<>();

    @Option(
            names = "--shrink",
            description = "Divides the 100,000 items, and the 3,000 customers and orders of a district.")
    int shrink = 1;

    @Option(
            names = "--mixes",
            split = ",",
            defaultValue = "all,order_status,stock_level",
            description = "All five transactions, or one alone, which uses all warehouses.")
    List<Mix> mixes = new ArrayList<>();

    @Option(names = "--in-flight", split = ",", defaultValue = "255,48,3", description = "Calls in flight, at least 3.")
    List<Integer> inFlightCounts = new ArrayList<>();

    @Option(names = "--forms", split = ",", defaultValue = "call", description = "Uitto's forms: call or run.")
    List<Form> forms = new ArrayList<>();

    @Option(
            names = "--connections",
            split = ",",
            defaultValue = "3,12,48",
            description = "PostgreSQL's numbers of connections.")
    List<Integer> connectionCounts = new ArrayList<>();

    @Option(
            names = "--beside",
            description = "Adds a cluster that runs this samples jar, or has this further JVM option. Repeatable.")
    List<String> variants = new ArrayList<>();

    private final List<Side> sides = new ArrayList<>();
    private final ListMultimap<SqlLoad, Turn> sqlTurns = LinkedListMultimap.create();

    private TpccBenchmark() {}

    /** Prints the warm-up, a table of medians, and the checks. Exits with 1 if one of these fails. */
    public static void main(String[] arguments) {
        System.exit(execute(arguments));
    }

    static int execute(String... arguments) {
        return new CommandLine(new TpccBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!options.areValid()
                || Collections.min(warehouseCounts) < 1
                || shrink < 1
                || shrink > Scale.MAX_SHRINK
                || Collections.min(inFlightCounts) < ServiceCluster.NODES
                || Collections.min(connectionCounts) < 1
                || Collections.min(connectionCounts) > Collections.min(inFlightCounts)
                || Collections.max(connectionCounts) > ReplicatedPostgresql.MAX_CONNECTIONS) {
            System.err.println(
                    "--rounds, --turn and --warehouses must be positive, --shrink from 1 to 100, --in-flight at least 3,"
                            + " and --connections from 1 to 64, with one that is at most the least of --in-flight.");
            return CommandLine.ExitCode.USAGE;
        }
        Scale scale = new Scale(Collections.max(warehouseCounts), shrink);
        try (Closer running = Closer.create()) {
            TpccDatabases databases = options.omitsPostgresql ? null : running.register(new TpccDatabases(scale));
            for (TpccDatabases.Form form : TpccDatabases.Form.values()) {
                if (databases != null) {
                    databases.load(form);
                    databases.run(
                            form,
                            Mix.ALL.kinds(),
                            scale.warehouses(),
                            Collections.max(connectionCounts),
                            options.turnSeconds);
                }
            }
            String[] size = {"" + scale.warehouses(), "" + shrink};
            addWarm(running.register(
                    new ServiceCluster("Uitto", OWN_CLASS_PATH, options.jvmOptions, TpccNode.class, size)));
            for (String variant : variants) {
                addWarm(running.register(ServiceCluster.ofVariant(variant, options.jvmOptions, TpccNode.class, size)));
            }
            for (int round = 0; round < options.roundCount; round++) {
                for (Mix mix : mixes) {
                    for (int warehouses : mix == Mix.ALL ? warehouseCounts : List.of(scale.warehouses())) {
                        takeTurns(round % 2 == 0 ? sides : sides.reversed(), databases, new Work(mix, warehouses));
                    }
                }
            }
            sides.forEach(this::printTable);
            boolean isRight = databases == null || check(databases);
            for (Side side : sides) {
                isRight &= check(side.cluster, side.failedCount);
            }
            return isRight ? CommandLine.ExitCode.OK : CommandLine.ExitCode.SOFTWARE;
        }
    }

    private void addWarm(ServiceCluster cluster) throws IOException {
        Side side = new Side(cluster);
        cluster.askFirst(TpccNode.LOAD);
        side.failedCount = options.warmUp(cluster, this::warmUpLoad);
        sides.add(side);
    }

    /** Every third turn has one of the mixes, so that the JIT compiler has seen each alone. */
    private Load warmUpLoad(int turn) {
        Mix mix = turn % 3 == 1 ? mixes.get(turn / 3 % mixes.size()) : Mix.ALL;
        return new Load(
                new Work(mix, Collections.max(warehouseCounts)),
                Collections.max(inFlightCounts),
                forms.get(turn % forms.size()));
    }

    private void takeTurns(List<Side> inOrder, @Nullable TpccDatabases databases, Work work)
            throws IOException, InterruptedException {
        for (Form form : forms) {
            for (int inFlight : inFlightCounts) {
                for (Side side : inOrder) {
                    side.takeTurn(new Load(work, inFlight, form), options.turnSeconds);
                }
            }
        }
        for (TpccDatabases.Form form : TpccDatabases.Form.values()) {
            for (int count : connectionCounts) {
                if (databases != null && count <= Collections.max(inFlightCounts)) {
                    sqlTurns.put(
                            new SqlLoad(work, count, form),
                            databases.run(form, work.mix.kinds(), work.warehouses, count, options.turnSeconds));
                }
            }
        }
    }

    /** The table of a variant also has the rate of the first cluster divided by its own. */
    private void printTable(Side side) {
        boolean isVariant = !side.equals(sides.getFirst());
        System.out.printf(
                "%n| Transactions | Warehouses | In flight | Form | %s (p50 / p99) | Failed | CPU time of all nodes | Allocated |%s%s%n%s|%n",
                side.cluster.name(),
                isVariant ? " Uitto's ratio to it |" : "",
                options.omitsPostgresql ? "" : " PostgreSQL's best (p50 / p99) | Ratio |",
                "|---".repeat((options.omitsPostgresql ? 8 : 10) + (isVariant ? 1 : 0)));
        for (Load load : side.turns.keySet()) {
            Turn turn = side.medianOf(load);
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %d | %d | `%s` | %s | %d | %,.0f µs | %,.0f KiB |",
                    nameOf(load.work.mix).replace('_', ' '),
                    load.work.warehouses,
                    load.inFlight,
                    nameOf(load.form),
                    turn.figures(),
                    turn.failedCount(),
                    Performance.median(side.costs.get(load), Cost::cpuMicros),
                    Performance.median(side.costs.get(load), Cost::allocatedKib));
            if (isVariant) {
                System.out.printf(
                        Locale.ROOT, " %.2f |", sides.getFirst().medianOf(load).perSecond() / turn.perSecond());
            }
            sqlTurns.keySet().stream()
                    .filter(sql -> sql.work.equals(load.work) && sql.connectionCount <= load.inFlight)
                    .max(Comparator.comparingDouble(
                            sql -> Turn.summaryOf(sqlTurns.get(sql)).perSecond()))
                    .ifPresent(best -> {
                        Turn sql = Turn.summaryOf(sqlTurns.get(best));
                        System.out.printf(
                                Locale.ROOT,
                                " %s, %s, %d connections | %.2f |",
                                sql.figures(),
                                nameOf(best.form),
                                best.connectionCount,
                                turn.perSecond() / sql.perSecond());
                    });
            System.out.println();
        }
        System.out.println();
    }

    /** A failed call may have taken effect. */
    private static boolean check(ServiceCluster cluster, long failedCount) throws IOException {
        String[] stored = cluster.askFirst(TpccNode.CHECK);
        long moreOrders = Long.parseLong(stored[0]);
        long morePayments = Long.parseLong(stored[1]);
        for (String[] acknowledged : cluster.ask(_ -> TpccNode.COUNTS)) {
            moreOrders -= Long.parseLong(acknowledged[0]);
            morePayments -= Long.parseLong(acknowledged[1]);
        }
        boolean isExact = moreOrders >= 0 && morePayments >= 0 && moreOrders + morePayments <= failedCount;
        System.out.printf(
                "%s has stored %s orders and %s payments, which is %s: %s and %s more than acknowledged, with %s failed calls%n",
                cluster.name(),
                stored[0],
                stored[1],
                isExact ? "right" : "WRONG",
                moreOrders,
                morePayments,
                failedCount);
        return report(cluster.name(), stored[2]) && isExact;
    }

    private static boolean check(TpccDatabases databases) throws IOException, InterruptedException {
        boolean isRight = true;
        for (TpccDatabases.Form form : TpccDatabases.Form.values()) {
            isRight &= report("PostgreSQL's form " + nameOf(form), String.join(",", databases.violations(form)));
        }
        return isRight;
    }

    private static boolean report(String system, String violated) {
        System.out.println(system
                + (violated.isEmpty() ? " meets the consistency conditions" : " VIOLATES the conditions " + violated));
        return violated.isEmpty();
    }
}
