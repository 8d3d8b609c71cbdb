package org.uitto.laboratory.bench;

import static org.uitto.laboratory.bench.BenchOrder.Population.LARGE;
import static org.uitto.laboratory.bench.BenchOrder.Population.SMALL;
import static org.uitto.laboratory.bench.BenchOrder.Population.SMALL_WITHOUT_VIEW;
import static org.uitto.laboratory.bench.BenchOrder.Population.TENTH;
import static org.uitto.laboratory.bench.EntityWorkload.REPLY_TIMEOUT;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.HdrHistogram.Histogram;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.laboratory.bench.BenchOrder.Population;
import org.uitto.laboratory.bench.BenchOrder.Summary;
import org.uitto.laboratory.cluster.LocalCluster;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.Polling;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.workload.TextEntity;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.MembershipOutcome;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.samples.journals.PostgresqlServer;

/**
 * Measures views on three node processes with the disk store and 1 GiB of heap: building, pages of a random customer's orders, and writes.
 * Loads that are compared alternate. The entities are created on one node in the order of their slices, and then copied to the other two.
 * A long election timeout keeps the leaders in place while all nodes build.
 *
 * <p>Optional arguments: the large number of entities (10,000,000), the small one (100,000), the seconds for each load (10), and the groups
 * of each type (1). The working directory must be {@code samples}. The comparison with PostgreSQL is omitted if that is not installed.
 */
public final class ViewsBenchmark {
    static final int PAGE_ROWS = 50;

    private static final int ROUNDS = 5;
    private static final int PAGES_IN_FLIGHT = 16;
    private static final int WRITES_IN_FLIGHT = 256;
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(20);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final String SETTINGS = """
            uitto.entities { groups = %d, store = disk }
            uitto.leaders { check-interval = 1 s, settle-after = 1 s }
            uitto.raft.election-timeout { min = 2 s, max = 4 s }
            pekko.actor.typed.extensions += "%s"
            %s = []
            """;

    /** The second half of a build is less affected by JIT compilation. */
    private record Build(double seconds, double secondHalfSeconds, long peakMebibytes) {}

    private final Run run;
    private final LocalCluster cluster;
    private final ClusterSharding sharding;
    private final int large;
    private final int small;
    private final Duration duration;
    private final Map<Population, EntityWorkload> workloads = new EnumMap<>(Population.class);
    private final List<String> groups = new ArrayList<>();

    private ViewsBenchmark(Run run, int large, int small, Duration duration) {
        this.run = run;
        this.cluster = run.cluster();
        this.sharding = ClusterSharding.get(run.startClient("uitto.proxy.give-up-after = 55 s"));
        this.large = large;
        this.small = small;
        this.duration = duration;
    }

    /** Runs the benchmark, and prints each result as soon as it is known. */
    public static void main(String[] args) throws Exception {
        int large = argument(args, 0, 10_000_000);
        int small = argument(args, 1, 100_000);
        if (large % BenchOrder.PER_CUSTOMER != 0 || small % BenchOrder.PER_CUSTOMER != 0) {
            throw new IllegalArgumentException(
                    "The numbers of entities must be multiples of " + BenchOrder.PER_CUSTOMER);
        } else if (!Files.isDirectory(Path.of("../docs"))) {
            throw new IllegalStateException("Run this program in the directory samples");
        }
        List<String> javaOptions = new ArrayList<>(EntitiesBench.javaOptions(0));
        javaOptions.add("-Xmx1g");
        String settings =
                SETTINGS.formatted(argument(args, 3, 1), BenchOrder.Host.class.getName(), BenchOrder.WITH_VIEW);
        Consumer<String> out = System.out::println;
        try (Run run = new Run(
                LocalCluster.create(SampleActor.COUNTER, new LocalCluster.Options(settings, javaOptions)), out)) {
            ViewsBenchmark benchmark = new ViewsBenchmark(run, large, small, Duration.ofSeconds(argument(args, 2, 10)));
            try {
                benchmark.load();
                benchmark.measureBuilding();
            } catch (Exception e) {
                run.print(run.cluster().lastOutput());
                throw e;
            }
            // PostgreSQL comes last, so that its files and its vacuum do not disturb the others.
            boolean hasPages = benchmark.attempt(benchmark::measurePages);
            boolean hasWrites = benchmark.attempt(benchmark::measureWrites);
            require(
                    benchmark.attempt(benchmark::measureBesidePostgresql) && hasPages && hasWrites,
                    "A measurement has failed");
        }
    }

    private interface Measurement {
        void run() throws Exception;
    }

    /** Reports a failure instead of throwing it, so that the later measurements need no second load. */
    private boolean attempt(Measurement measurement) {
        try {
            measurement.run();
            return true;
        } catch (Exception e) {
            run.print("FAILED: " + e + System.lineSeparator() + cluster.lastOutput());
            return false;
        }
    }

    private static int argument(String[] args, int index, int otherwise) {
        return index < args.length ? Integer.parseInt(args[index]) : otherwise;
    }

    private int sizeOf(Population type) {
        return type == LARGE ? large : type == TENTH ? large / 10 : small;
    }

    private EntityWorkload workloadOf(Population type) {
        return workloads.computeIfAbsent(type, _ -> new EntityWorkload(run.client(), cluster, type.key()));
    }

    @SuppressWarnings("AnnotateFormatMethod") // The annotation is no dependency.
    private void log(String format, Object... values) {
        run.log(String.format(Locale.ROOT, format, values));
    }

    private void load() throws Exception {
        run.startOrClose(SampleActor.COUNTER);
        for (Population type : Population.values()) {
            Run.join(sharding.groups(type.key(), REPLY_TIMEOUT)).forEach(group -> groups.add(group.name()));
        }
        awaitCaughtUp();
        MembershipChange shrink = MembershipChange.NONE;
        MembershipChange grow = MembershipChange.NONE;
        for (String other : cluster.nodes().subList(1, cluster.nodes().size())) {
            shrink = shrink.removing(new NodeId(other));
            grow = grow.adding(new NodeId(other), Member.at(cluster.contact(other)));
        }
        changeMembers(shrink);
        for (Population type : Population.values()) {
            workloadOf(type).load(sizeOf(type), run::log);
            log("Created %,d entities of type %s on one node", sizeOf(type), type);
        }
        snapshot(cluster.nodes().getFirst());
        changeMembers(grow);
        awaitCaughtUp();
        for (Population type : Population.values()) {
            require(Run.join(sharding.count(type.key(), REPLY_TIMEOUT)) == sizeOf(type), type + " lacks entities");
        }
        log("Copied them to the other two nodes");
    }

    private void snapshot(String node) throws Exception {
        for (String group : groups) {
            run.trySnapshot(group, node);
        }
    }

    private void changeMembers(MembershipChange change) throws Exception {
        for (String group : groups) {
            MembershipOutcome outcome = Raft.get(run.client())
                    .operations()
                    .changeMembers(group, change, STEP_TIMEOUT)
                    .toCompletableFuture()
                    .get();
            require(outcome.result() == MembershipOutcome.Result.DONE, group + ": " + outcome);
        }
    }

    /** Polls the replicas of all entity groups on all nodes, until there is a result. */
    private <T> T await(Function<List<ReplicaStatus>, Optional<T>> result) throws Exception {
        List<T> found = new ArrayList<>();
        boolean holds = Polling.holdsWithin(STEP_TIMEOUT, POLL_INTERVAL, () -> {
            require(cluster.unexpectedExit().isEmpty(), "A node has exited");
            List<ReplicaStatus> replicas = new ArrayList<>();
            for (String node : cluster.nodes()) {
                run.statuses().of(node).ifPresent(status -> replicas.addAll(status.groups()));
            }
            replicas.removeIf(
                    replica -> !groups.contains(replica.group().group().value()));
            result.apply(replicas).ifPresent(found::add);
            return !found.isEmpty();
        });
        if (!holds) {
            throw new TimeoutException("The nodes did not get ready");
        }
        return found.getFirst();
    }

    private void awaitCaughtUp() throws Exception {
        await(replicas -> Optional.of(replicas.stream()
                        .filter(replica -> replica.group().leader().isPresent()
                                && replica.appliedIndex() > 0
                                && replica.appliedIndex()
                                        == replica.group().log().last().index())
                        .count())
                .filter(count -> count == (long) groups.size() * cluster.nodes().size()));
    }

    /** Waits until the replicas have built this share of a view on average, and returns the time. */
    private double awaitBuilt(Population type, int percent) throws Exception {
        int replicaCount =
                groups.size() / Population.values().length * cluster.nodes().size();
        return await(replicas -> Optional.of(replicas.stream()
                        .flatMap(replica -> replica.views().stream())
                        .filter(view -> view.entityType().equals(type.name()))
                        .mapToInt(view -> view.builtPercent())
                        .summaryStatistics())
                .filter(built -> built.getCount() > 0 && built.getSum() >= (long) percent * replicaCount)
                .map(_ -> run.seconds()));
    }

    /** Restarts all nodes with the views of these types, and times the first from when a node reports it. */
    private Build build(Population... types) throws Exception {
        for (String node : cluster.nodes()) {
            snapshot(node);
        }
        for (String node : cluster.nodes()) {
            cluster.kill(node);
            Files.writeString(
                    cluster.configOf(node),
                    BenchOrder.WITH_VIEW + " = " + List.of(types) + "\n",
                    StandardOpenOption.APPEND);
        }
        cluster.startAll();
        Population type = types[0];
        double start = awaitBuilt(type, 0);
        double half = awaitBuilt(type, 50);
        log("Built half of the view of %s", type);
        double end = awaitBuilt(type, 100);
        Build build = new Build(
                end - start,
                end - half,
                NodeFootprint.peakResidentMebibytes(cluster).orElse(0));
        log(
                "Building over %,d entities, on all nodes at once: %.1f s (second half %.1f s), process peak %,d MiB, live heap then %d MiB",
                sizeOf(type),
                build.seconds(),
                build.secondHalfSeconds(),
                build.peakMebibytes(),
                NodeFootprint.heapMebibytes(cluster, cluster.nodes().getFirst()));
        awaitCaughtUp();
        return build;
    }

    private void measureBuilding() throws Exception {
        Build tenth = build(TENTH);
        Build whole = build(LARGE, SMALL);
        log(
                "RATIO building over ten times the entities: time %.1f (second half %.1f), process peak %.2f",
                whole.seconds() / tenth.seconds(),
                whole.secondHalfSeconds() / tenth.secondHalfSeconds(),
                (double) whole.peakMebibytes() / tenth.peakMebibytes());
        awaitBuilt(SMALL, 100);
    }

    private int anyOf(Population type) {
        return ThreadLocalRandom.current().nextInt(sizeOf(type));
    }

    private Supplier<CompletionStage<?>> pagesOf(Population type) {
        ViewQuery<Summary> query = sharding.query(type.view());
        return () -> page(query, BenchOrder.customerOf(anyOf(type)));
    }

    private static CompletionStage<List<ViewRow<Summary>>> page(ViewQuery<Summary> query, String customer) {
        return query.prefix(customer)
                .descending()
                .page(PAGE_ROWS, REPLY_TIMEOUT)
                .thenApply(page -> requireFull(page.rows()));
    }

    static <Row> List<Row> requireFull(List<Row> page) {
        require(page.size() == PAGE_ROWS, "A page is not full");
        return page;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }

    private void measurePages() throws Exception {
        Supplier<CompletionStage<?>> read = () -> workloadOf(LARGE)
                .refOf(anyOf(LARGE))
                .<Long>read(
                        Consistency.linearizable(),
                        replyTo -> new TextEntity.Write(new byte[0], replyTo),
                        REPLY_TIMEOUT);
        List<Supplier<CompletionStage<?>>> loads = List.of(pagesOf(SMALL), pagesOf(LARGE), read);
        alternate(loads, PAGES_IN_FLIGHT, duration.multipliedBy(2));
        alternate(loads, 1, duration.dividedBy(ROUNDS)); // Single requests take other branches than batches.
        List<Histogram> latencies = alternate(loads, 1, duration);
        List<String> names = List.of(
                "A page among %,d entities", "A page among %,d entities", "A linearizable read among %,d entities");
        double[] medians = new double[loads.size()];
        for (int i = 0; i < medians.length; i++) {
            medians[i] = latencies.get(i).getValueAtPercentile(50) / 1e6;
            log(
                    names.get(i) + ", one at a time: median %.3f ms, p99 %.3f ms",
                    i == 0 ? small : large,
                    medians[i],
                    latencies.get(i).getValueAtPercentile(99) / 1e6);
        }
        log("RATIO a page among many entities to one among few: %.2f", medians[1] / medians[0]);
        log("RATIO a page to a linearizable read: %.2f", medians[1] / medians[2]);
    }

    private void measureWrites() throws Exception {
        List<Supplier<CompletionStage<?>>> loads = List.of(
                () -> workloadOf(SMALL).write(anyOf(SMALL)),
                () -> workloadOf(SMALL_WITHOUT_VIEW).write(anyOf(SMALL)));
        alternate(loads, WRITES_IN_FLIGHT, duration.multipliedBy(3));
        // Long turns keep a load's flushes and compactions out of the other's time.
        Duration total = duration.multipliedBy(2);
        List<Histogram> latencies = alternate(loads, WRITES_IN_FLIGHT, total);
        double with = perSecond(latencies.get(0), total);
        double without = perSecond(latencies.get(1), total);
        log(
                "Writes to %,d entities, %d in flight: %,.0f/s with a view, %,.0f/s without",
                small, WRITES_IN_FLIGHT, with, without);
        log("RATIO writes with a view to writes without: %.2f", with / without);
    }

    private void measureBesidePostgresql() throws Exception {
        Optional<Path> programs = PostgresqlServer.programs();
        if (programs.isEmpty()) {
            log("PostgreSQL is not installed. Pages: %,.0f/s", pagesPerSecond(duration));
            return;
        }
        try (PostgresqlServer server = PostgresqlServer.start(programs.get())) {
            server.createDatabase(OrdersTable.DATABASE);
            OrdersTable table = new OrdersTable(server, large);
            log("Loaded and indexed %,d rows in PostgreSQL", large);
            Supplier<String> customers = () -> BenchOrder.customerOf(anyOf(LARGE));
            String customer = customers.get();
            require(
                    Objects.equals(table.page(customer), Run.join(page(sharding.query(LARGE.view()), customer))),
                    "PostgreSQL returns another page for " + customer);
            table.pagesPerSecond(customers, PAGES_IN_FLIGHT, duration);
            measure(pagesOf(LARGE), PAGES_IN_FLIGHT, duration); // The writes have changed the compiled code.
            double ours = 0;
            double theirs = 0;
            for (int round = 0; round < ROUNDS; round++) {
                ours += pagesPerSecond(duration.dividedBy(ROUNDS)) / ROUNDS;
                theirs += table.pagesPerSecond(customers, PAGES_IN_FLIGHT, duration.dividedBy(ROUNDS)) / ROUNDS;
            }
            log(
                    "Pages among %,d entities, %d in flight: %,.0f/s; one PostgreSQL server with its defaults: %,.0f/s; ratio %.2f",
                    large, PAGES_IN_FLIGHT, ours, theirs, ours / theirs);
        }
    }

    private double pagesPerSecond(Duration lasting) throws Exception {
        return perSecond(measure(pagesOf(LARGE), PAGES_IN_FLIGHT, lasting), lasting);
    }

    private static double perSecond(Histogram latencies, Duration lasted) {
        return latencies.getTotalCount() * 1e9 / lasted.toNanos();
    }

    /** Runs each load for {@code total}, in turns, and returns their latencies in nanoseconds. */
    private List<Histogram> alternate(List<Supplier<CompletionStage<?>>> loads, int inFlight, Duration total)
            throws Exception {
        List<Histogram> latencies = loads.stream().map(_ -> new Histogram(3)).toList();
        for (int turn = 0; turn < ROUNDS * loads.size(); turn++) {
            int load = turn % loads.size();
            latencies.get(load).add(measure(loads.get(load), inFlight, total.dividedBy(ROUNDS)));
        }
        return latencies;
    }

    private Histogram measure(Supplier<CompletionStage<?>> load, int inFlight, Duration lasting) throws Exception {
        Latencies<Object> latencies = new Latencies<>();
        @SuppressWarnings("unchecked") // A further stage would start a thread for each reply of an ask.
        Supplier<CompletionStage<Object>> request = () -> (CompletionStage<Object>) load.get();
        Latencies.Phase phase = latencies.measure(run.client(), request, inFlight, Latencies.lasting(lasting));
        latencies.requireNoFailure();
        return phase.latencyNanos();
    }
}
