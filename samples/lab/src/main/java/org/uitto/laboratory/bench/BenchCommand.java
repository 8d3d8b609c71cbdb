package org.uitto.laboratory.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code bench}: measures throughput and latency. */
@Command(
        name = "bench",
        description = "Benchmarks three nodes on this machine, each in its own process with an fsynced log, from one"
                + " client process that keeps a fixed number of commands in flight. An initial warm-up runs at the"
                + " largest number in flight, for 30 s or three times --warmup. The throughput in its first 5,"
                + " 10 and 30 seconds is reported as the cold start. The nodes get this process's -XX options.")
public final class BenchCommand implements Callable<Integer> {
    /** The alternative benchmarks, which are mutually exclusive. */
    private static final class Alternative {
        @Option(
                names = "--groups",
                paramLabel = "COUNT",
                description = "Measures the cost of COUNT groups: when idle, when a node restarts, and under"
                        + " load. Each step lasts --seconds.")
        private int groups;

        @Option(
                names = "--entities",
                paramLabel = "COUNT",
                description =
                        "Measures the throughput and resource use of COUNT entities of 100 bytes beside one replicated actor, with 256 writes"
                                + " in flight. A shorter second phase measures the latency of entities with 16 in flight.")
        private int entities;

        @Option(
                names = "--entity-growth",
                paramLabel = "COUNT",
                description =
                        "Creates COUNT entities of 100 bytes on one node in four steps, and measures the time, a snapshot"
                                + " and the heap at each step, and then a restart.")
        private int entityGrowth;

        @Option(
                names = "--records",
                split = ",",
                paramLabel = "COUNT",
                description =
                        "Measures one shared log with COUNT records, a view and a unique key, in each --store (default: disk): writes, memory,"
                                + " backup, export, erasure, a new replica, a rolling update, a restart and a restore. With several counts, it"
                                + " prints the ratios to the first.")
        private List<Integer> records = new ArrayList<>();

        @Option(
                names = "--move",
                paramLabel = "COUNT",
                description =
                        "Measures the pause when COUNT entities of 100 bytes on the disk store move into a shared log, and out again.")
        private int move;

        @Option(
                names = "--metrics",
                paramLabel = "GROUPS",
                description =
                        "Measures the overhead of metrics for GROUPS groups: the loss of write throughput, in eight rounds of"
                                + " twice --seconds, and the duration of a scrape.")
        private int metrics;

        @Option(
                names = "--overload",
                paramLabel = "SECONDS",
                description =
                        "Offers procedures, commands and reads at ten times their capacity, each for SECONDS, and then a burst of large results.")
        private int overload;

        @Option(
                names = "--state",
                paramLabel = "MIB",
                description =
                        "Measures the latency of small writes while nodes snapshot a state of this size, and while a"
                                + " follower installs a snapshot; --in-flight sets the number of writes in flight.")
        private int state;

        @Option(
                names = "--lone",
                description = "Measures the latency of a single command in flight, compared with two bare round"
                        + " trips and an fsync, in three rounds of --seconds each.")
        private boolean lone;
    }

    private static final int FIRST_WARMUP_FACTOR = 3;
    private static final Duration DEFAULT_FIRST_WARMUP = Duration.ofSeconds(30);
    private static final int MAX_PAYLOAD_BYTES = 64 * 1024;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--in-flight",
            split = ",",
            defaultValue = "1,16,256,1024",
            paramLabel = "COUNT",
            description = "The number of commands in flight, one value per configuration. Default: ${DEFAULT-VALUE}.")
    private List<Integer> inFlight = List.of();

    @Option(
            names = "--payload",
            paramLabel = "BYTES",
            description = "The size of a command's payload. Default: ${DEFAULT-VALUE}.")
    private int payload = 100;

    @Option(
            names = "--seconds",
            description =
                    "How long to measure each configuration. Default: 10; 30 with --entities, to include snapshots.")
    private @Nullable Integer seconds;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "How long to warm up each configuration. Default: 5; 45 with --entities.")
    private @Nullable Integer warmup;

    @Option(
            names = "--reads",
            description =
                    "Also measures reads: linearizable from the leader, from any replica and by leader lease (which this enables), and local.")
    private boolean reads;

    @Option(
            names = "--stream",
            description = "Sends the writes through one order-preserving stream instead of individual asks.")
    private boolean stream;

    @ArgGroup
    private Alternative alternative = new Alternative();

    @Option(
            names = "--entity-groups",
            paramLabel = "COUNT",
            description = "The number of groups over which the --entities are spread. Default: ${DEFAULT-VALUE}.")
    private int entityGroups = 1;

    @Option(
            names = "--store",
            split = ",",
            paramLabel = "disk|heap",
            description =
                    "The store of the --records. Or measures the --entities in this store: random and hot writes, memory, restart, failover and a split."
                            + " With disk, nodes have 1 GiB of heap. disk,heap measures both, and prints the ratios.")
    private List<EntitiesBench.Store> stores = new ArrayList<>();

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Writes a self-contained HTML page with charts of latency against throughput.")
    private @Nullable Path report;

    @Option(
            names = "--beside",
            paramLabel = "FILE",
            description = "Results of other systems to add to the report, as the JSON lines that their harness prints.")
    private @Nullable Path beside;

    @Option(names = "--json", description = "Prints one line of JSON per configuration instead of a table.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException, ExecutionException, TimeoutException, IOException {
        check();
        PrintWriter out = spec.commandLine().getOut();
        if (!alternative.records.isEmpty()) {
            return measureRecords(out);
        } else if (!stores.isEmpty()) {
            measureStores(out);
            return ExitCode.OK;
        }
        Benchmark chosen = openAlternative(out);
        if (chosen != null) {
            try (chosen) {
                print(out, chosen.measure(warmupTime(), measureTime()));
            }
            return ExitCode.OK;
        }
        List<BenchReport.Point> others = beside == null ? List.of() : read(beside);
        List<Measurement> measured = measure(out);
        if (report != null) {
            List<BenchReport.Point> points =
                    new ArrayList<>(measured.stream().map(Measurement::point).toList());
            points.addAll(others);
            Files.writeString(report, new BenchReport(points).html());
        }
        return measured.stream().allMatch(measurement -> measurement.errors() == 0) ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Runs one store after the other, so that the background work of one does not slow down the other. */
    private void measureStores(PrintWriter out)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        Map<EntitiesBench.Store, Map<String, Object>> results = new EnumMap<>(EntitiesBench.Store.class);
        for (EntitiesBench.Store store : stores) {
            try (Benchmark bench = new EntitiesBench(
                    alternative.entities,
                    entityGroups,
                    Optional.of(store),
                    spec.commandLine().getErr()::println)) {
                Map<String, Object> figures = bench.measure(warmupTime(), measureTime());
                results.put(store, figures);
                print(out, figures);
            }
        }
        Map<String, Object> disk = results.get(EntitiesBench.Store.DISK);
        Map<String, Object> heap = results.get(EntitiesBench.Store.HEAP);
        if (disk != null && heap != null) {
            Map<String, Object> ratios = new LinkedHashMap<>();
            for (String kind : List.of("writes", "hot_writes")) {
                if (disk.get(kind + "_per_second") instanceof Long onDisk
                        && heap.get(kind + "_per_second") instanceof Long onHeap) {
                    ratios.put(kind + "_disk_to_heap", Math.round(100.0 * onDisk / onHeap) / 100.0);
                }
            }
            print(out, ratios);
        }
    }

    private int measureRecords(PrintWriter out)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        boolean hasFailures = false;
        for (EntitiesBench.Store store : stores.isEmpty() ? List.of(EntitiesBench.Store.DISK) : stores) {
            List<Map<String, Object>> results = new ArrayList<>();
            for (int count : alternative.records) {
                try (Benchmark bench = new RecordsBench(count, store)) {
                    Map<String, Object> figures = bench.measure(warmupTime(), measureTime());
                    results.add(figures);
                    print(out, figures);
                    hasFailures |= figures.keySet().stream()
                            .anyMatch(name -> name.endsWith("_failures") && !Objects.equals(figures.get(name), 0L));
                }
            }
            results.stream().skip(1).forEach(figures -> print(out, ratios(figures, results.getFirst())));
        }
        return hasFailures ? ExitCode.FAILED : ExitCode.OK;
    }

    private static Map<String, Object> ratios(Map<String, Object> figures, Map<String, Object> base) {
        Map<String, Object> ratios = new LinkedHashMap<>();
        figures.forEach((name, value) -> {
            if (value instanceof Number own && base.get(name) instanceof Number other && other.doubleValue() > 0) {
                ratios.put(name + "_ratio", Math.round(100 * own.doubleValue() / other.doubleValue()) / 100.0);
            }
        });
        return ratios;
    }

    private Duration measureTime() {
        return Duration.ofSeconds(seconds != null ? seconds : alternative.entities > 0 ? 30 : 10);
    }

    private Duration warmupTime() {
        return Duration.ofSeconds(warmup != null ? warmup : alternative.entities > 0 ? 45 : 5);
    }

    private @Nullable Benchmark openAlternative(PrintWriter out)
            throws InterruptedException, TimeoutException, IOException {
        if (alternative.groups > 0) {
            return new GroupsBench(alternative.groups);
        } else if (alternative.entities > 0) {
            return new EntitiesBench(
                    alternative.entities,
                    entityGroups,
                    Optional.empty(),
                    spec.commandLine().getErr()::println);
        } else if (alternative.entityGrowth > 0) {
            return new EntityGrowthBench(alternative.entityGrowth, step -> print(out, step));
        } else if (alternative.move > 0) {
            return new MoveBench(alternative.move);
        } else if (alternative.metrics > 0) {
            return new MetricsBench(alternative.metrics);
        } else if (alternative.overload > 0) {
            return new OverloadBench(Duration.ofSeconds(alternative.overload));
        } else if (alternative.state > 0) {
            return new StateBench(new StateBench.Size(alternative.state, inFlight.getFirst()));
        }
        return alternative.lone ? new SingleCommandBench(new Bench(payload, false), payload) : null;
    }

    private void print(PrintWriter out, Map<String, Object> figures) {
        if (json) {
            out.println(new ObjectMapper().valueToTree(figures).toString());
        } else {
            figures.forEach((name, value) -> out.println(name.replace('_', ' ') + ": " + value));
        }
        out.flush();
    }

    private static List<BenchReport.Point> read(Path lines) throws IOException {
        List<BenchReport.Point> points = new ArrayList<>();
        for (String line : Files.readAllLines(lines)) {
            BenchReport.ofPeer(line).ifPresent(points::add);
        }
        return points;
    }

    private List<Measurement> measure(PrintWriter out)
            throws InterruptedException, ExecutionException, TimeoutException, JsonProcessingException {
        List<Bench.Kind> kinds = kinds();
        Duration warmupTime = warmupTime();
        ObjectMapper mapper = new ObjectMapper();
        List<Measurement> all = new ArrayList<>();
        try (Bench bench = new Bench(payload, reads)) {
            int largest = inFlight.stream().mapToInt(Integer::intValue).max().orElseThrow();
            Duration firstWarmup = warmup == null ? DEFAULT_FIRST_WARMUP : warmupTime.multipliedBy(FIRST_WARMUP_FACTOR);
            Map<Long, Long> coldRates = bench.runCold(kinds.getFirst(), largest, firstWarmup);
            for (Bench.Kind kind : kinds.subList(1, kinds.size())) {
                bench.run(kind, largest, warmupTime.multipliedBy(FIRST_WARMUP_FACTOR));
            }
            if (!json) {
                out.println(Measurement.HEADER);
            }
            for (Bench.Kind kind : kinds) {
                for (int count : inFlight) {
                    bench.run(kind, count, warmupTime);
                    Measurement measured = bench.run(kind, count, measureTime());
                    Map<String, Object> fields = measured.fields();
                    if (kind == kinds.getFirst() && count == largest) {
                        coldRates.forEach((period, rate) -> fields.put("per_second_in_first_" + period + "_s", rate));
                    }
                    out.println(json ? mapper.writeValueAsString(fields) : measured.row());
                    out.flush();
                    all.add(measured);
                }
            }
            if (!json && !coldRates.isEmpty()) {
                out.println(ColdStart.describe(largest, coldRates));
                out.flush();
            }
        }
        return all;
    }

    private List<Bench.Kind> kinds() {
        List<Bench.Kind> kinds = new ArrayList<>(List.of(stream ? Bench.Kind.STREAM : Bench.Kind.WRITE));
        if (reads) {
            kinds.addAll(Bench.Kind.READS);
        }
        return kinds;
    }

    private void check() {
        int maxEntities = stores.equals(List.of(EntitiesBench.Store.DISK)) ? 500_000_000 : 50_000_000;
        if (inFlight.stream().anyMatch(count -> count < 1 || count > 50_000)) {
            throw invalid("--in-flight: each must be from 1 to 50000.");
        } else if (payload < 0 || payload > MAX_PAYLOAD_BYTES) {
            throw invalid("--payload: must be from 0 to " + MAX_PAYLOAD_BYTES + " bytes.");
        } else if (alternative.groups < 0 || alternative.groups > 10_000) {
            throw invalid("--groups must be from 1 to 10000.");
        } else if (alternative.entities < 0 || alternative.entities > maxEntities) {
            throw invalid("--entities must be from 1 to 50000000, or to 500000000 with --store disk.");
        } else if (!stores.isEmpty() && alternative.entities == 0 && alternative.records.isEmpty()) {
            throw invalid("--store requires --entities or --records.");
        } else if (alternative.records.stream().anyMatch(count -> count < 2 || count > 500_000_000)) {
            throw invalid("--records: each must be from 2 to 500000000.");
        } else if (alternative.entityGrowth < 0 || alternative.entityGrowth > 100_000_000) {
            throw invalid("--entity-growth must be from 1 to 100000000.");
        } else if (alternative.move < 0 || alternative.move > 100_000_000) {
            throw invalid("--move must be from 1 to 100000000.");
        } else if (entityGroups < 1 || entityGroups > 128) {
            throw invalid("--entity-groups must be from 1 to 128.");
        } else if (entityGroups > 1 && alternative.entities == 0) {
            throw invalid("--entity-groups requires --entities.");
        } else if (alternative.metrics < 0 || alternative.metrics > 10_000) {
            throw invalid("--metrics must be from 1 to 10000.");
        } else if (alternative.overload < 0) {
            throw invalid("--overload must be 1 or more.");
        } else if (alternative.state < 0 || alternative.state > 8192) {
            throw invalid("--state must be from 1 to 8192.");
        } else if (alternative.state > 0 && inFlight.size() != 1) {
            throw invalid("--state requires a single value for --in-flight, such as --in-flight 64.");
        } else if (measureTime().toSeconds() < 1 || warmupTime().isNegative()) {
            throw invalid("--seconds must be 1 or more, and --warmup 0 or more.");
        } else if (beside != null && report == null) {
            throw invalid("--beside requires --report.");
        }
        if (beside != null && !Files.isReadable(beside)) {
            throw invalid("--beside: " + beside + " can't be read.");
        }
    }

    private ParameterException invalid(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
