package org.uitto.laboratory.bench;

import static org.uitto.laboratory.bench.ReplicatedPostgresql.MAX_CONNECTIONS;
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
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.bench.TransactionNode.Form;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Measures pgbench's transaction beside {@link ReplicatedPostgresql}. It adds an amount to an account, a teller and a branch, inserts a row into the history, and returns
 * the account's balance. Each load is compared with PostgreSQL's best form and number of connections, up to the calls in flight. Run it with the Maven profile
 * {@code versus}; {@code --help} lists the options.
 */
@Command(name = "TransactionBenchmark", mixinStandardHelpOptions = true, showDefaultValues = true)
final class TransactionBenchmark implements Callable<Integer> {
    /** PostgreSQL is also tried with small pools, because many connections wait for the same rows. */
    private static final int POOL_CONNECTIONS = 12;

    private static final int MIN_CONNECTIONS = 3;

    private record Load(int branchCount, int inFlight, Form form) implements ServiceCluster.Load {
        @Override
        public String partOf(int node) {
            return form + " " + branchCount + " " + (inFlight + node) / ServiceCluster.NODES;
        }
    }

    private record SqlLoad(int branchCount, int connectionCount, PgbenchTables.Form form) {}

    /** The totals in Uitto at the end, and those of the acknowledged calls. */
    record Sums(
            long accounts,
            long tellers,
            long branches,
            long acknowledgedSum,
            long historyCount,
            long acknowledgedCount) {
        /** A failed call may have taken effect. */
        boolean areRight(long failedCount) {
            return accounts == tellers
                    && tellers == branches
                    && historyCount >= acknowledgedCount
                    && historyCount <= acknowledgedCount + failedCount
                    && (historyCount > acknowledgedCount || accounts == acknowledgedSum);
        }
    }

    @Mixin
    TurnOptions options = new TurnOptions();

    @Option(
            names = "--branches",
            split = ",",
            defaultValue = "1,10",
            description = "Numbers of branches. Each has 10 tellers and 100,000 accounts.")
    List<Integer> branchCounts = new ArrayList<>();

    @Option(names = "--in-flight", split = ",", defaultValue = "255,48,3", description = "Calls in flight, at least 3.")
    List<Integer> inFlightCounts = new ArrayList<>();

    @Option(names = "--forms", split = ",", defaultValue = "call,submit,run", description = "Uitto's forms.")
    List<Form> forms = new ArrayList<>();

    private final ListMultimap<Load, Turn> turns = LinkedListMultimap.create();
    private final ListMultimap<SqlLoad, Turn> sqlTurns = LinkedListMultimap.create();

    private TransactionBenchmark() {}

    /** Prints the warm-up, tables of medians, and the sums. Exits with 1 if these are wrong. */
    public static void main(String[] arguments) {
        System.exit(execute(arguments));
    }

    static int execute(String... arguments) {
        return new CommandLine(new TransactionBenchmark())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!options.areValid()
                || Collections.min(branchCounts) < 1
                || Set.copyOf(branchCounts).size() < branchCounts.size()
                || Collections.min(inFlightCounts) < ServiceCluster.NODES) {
            System.err.println(
                    "--rounds and --turn must be positive, --branches positive and distinct, and --in-flight at least 3.");
            return CommandLine.ExitCode.USAGE;
        }
        try (Closer running = Closer.create()) {
            ServiceCluster cluster = running.register(
                    new ServiceCluster("Uitto", OWN_CLASS_PATH, options.jvmOptions, TransactionNode.class));
            PgbenchTables tables = options.omitsPostgresql ? null : running.register(new PgbenchTables());
            if (tables != null) {
                for (int branchCount : branchCounts) {
                    tables.create(branchCount);
                }
            }
            long failedCount = options.warmUp(
                    cluster,
                    turn -> new Load(
                            Collections.max(branchCounts),
                            Collections.max(inFlightCounts),
                            forms.get(turn % forms.size())));
            for (int round = 0; round < options.roundCount; round++) {
                for (int branchCount : branchCounts) {
                    takeTurns(cluster, tables, branchCount);
                }
            }
            printTables();
            failedCount += turns.values().stream().mapToLong(Turn::failedCount).sum();
            boolean isRight = checkSums(cluster, failedCount);
            return (tables == null || checkSums(tables)) && isRight
                    ? CommandLine.ExitCode.OK
                    : CommandLine.ExitCode.SOFTWARE;
        }
    }

    private void takeTurns(ServiceCluster cluster, @Nullable PgbenchTables tables, int branchCount)
            throws IOException, InterruptedException {
        for (Form form : forms) {
            for (int inFlight : inFlightCounts) {
                Load load = new Load(branchCount, inFlight, form);
                turns.put(load, cluster.run(load, options.turnSeconds));
            }
        }
        if (tables == null) {
            return;
        }
        List<Integer> connectionCounts = inFlightCounts.stream()
                .flatMap(inFlight -> Stream.of(
                        Math.min(inFlight, MAX_CONNECTIONS), Math.min(inFlight, POOL_CONNECTIONS), MIN_CONNECTIONS))
                .distinct()
                .sorted()
                .toList();
        for (PgbenchTables.Form form : PgbenchTables.Form.values()) {
            for (int connectionCount : connectionCounts) {
                sqlTurns.put(
                        new SqlLoad(branchCount, connectionCount, form),
                        tables.run(form, branchCount, connectionCount, options.turnSeconds));
            }
        }
    }

    private void printTables() {
        System.out.printf("%n| Branches | In flight | Form | Uitto (p50 / p99) | Failed |");
        if (!options.omitsPostgresql) {
            System.out.print(" PostgreSQL's best (p50 / p99) | Ratio | Its built-in script (p50 / p99) | Ratio |");
        }
        System.out.printf("%n%s|%n", "|---".repeat(options.omitsPostgresql ? 5 : 9));
        for (Load load : turns.keySet()) {
            Turn turn = Turn.summaryOf(turns.get(load));
            System.out.printf(
                    Locale.ROOT,
                    "| %d | %d | `%s` | %s | %d |",
                    load.branchCount(),
                    load.inFlight(),
                    load.form().name().toLowerCase(Locale.ROOT),
                    turn.figures(),
                    turn.failedCount());
            printBest(load, turn, _ -> true);
            printBest(load, turn, PgbenchTables.Form.BUILT_IN::equals);
            System.out.println();
        }
        System.out.println();
    }

    private void printBest(Load load, Turn uitto, Predicate<PgbenchTables.Form> isCandidate) {
        sqlTurns.keySet().stream()
                .filter(sql -> sql.branchCount() == load.branchCount()
                        && sql.connectionCount() <= load.inFlight()
                        && isCandidate.test(sql.form()))
                .max(Comparator.comparingDouble(
                        sql -> Turn.summaryOf(sqlTurns.get(sql)).perSecond()))
                .ifPresent(best -> {
                    Turn turn = Turn.summaryOf(sqlTurns.get(best));
                    System.out.printf(
                            Locale.ROOT,
                            " %s, %s, %d connections | %.2f |",
                            turn.figures(),
                            best.form().label,
                            best.connectionCount(),
                            uitto.perSecond() / turn.perSecond());
                });
    }

    private boolean checkSums(ServiceCluster cluster, long failedCount) throws IOException {
        long[] total = new long[Sums.class.getRecordComponents().length];
        for (String[] reply :
                cluster.ask(node -> TransactionNode.SUMS + " " + Collections.max(branchCounts) + " " + node)) {
            for (int i = 0; i < total.length; i++) {
                total[i] += Long.parseLong(reply[i]);
            }
        }
        Sums sums = new Sums(total[0], total[1], total[2], total[3], total[4], total[5]);
        return report("Uitto, with " + failedCount + " failed calls", sums, sums.areRight(failedCount));
    }

    private boolean checkSums(PgbenchTables tables) throws IOException, InterruptedException {
        boolean isRight = true;
        for (int branchCount : branchCounts) {
            List<Long> sums = tables.sums(branchCount);
            isRight &= report(
                    "PostgreSQL, at scale " + branchCount,
                    sums,
                    Set.copyOf(sums).size() == 1);
        }
        return isRight;
    }

    private static boolean report(String system, Object sums, boolean isRight) {
        System.out.printf("The sums of %s, are %s: %s%n", system, isRight ? "right" : "WRONG", sums);
        return isRight;
    }
}
