package org.uitto.laboratory.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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
        description = "Measures three nodes on this machine, each in a process of its own with an fsynced log, and one"
                + " client process, which keeps a number of commands in flight. First all are warmed up together,"
                + " three times as long as each configuration, at the largest number in flight.")
public final class BenchCommand implements Callable<Integer> {
    /** What else can be measured: one thing at a time. */
    private static final class Instead {
        @Option(
                names = "--groups",
                paramLabel = "COUNT",
                description =
                        "Measures instead what so many groups on the nodes cost: idle, when a node starts again, and at"
                                + " work. Each step takes --seconds.")
        private int groups;

        @Option(
                names = "--entities",
                paramLabel = "COUNT",
                description =
                        "Measures instead what so many entities of 100 bytes do with 256 writes in flight, beside one replicated"
                                + " actor, and what they take. For another third of --seconds it measures them with 16 in flight.")
        private int entities;

        @Option(
                names = "--metrics",
                paramLabel = "GROUPS",
                description =
                        "Measures instead what the meters of so many groups cost: what a node loses of its writes, in eight rounds of"
                                + " twice --seconds, and how long a scrape takes.")
        private int metrics;

        @Option(
                names = "--overload",
                paramLabel = "SECONDS",
                description =
                        "Measures instead what happens when for so long twice as many writes are sent as can be done.")
        private int overload;

        @Option(
                names = "--state",
                paramLabel = "MIB",
                description =
                        "Measures instead what small writes take while nodes take snapshots of a state of this size, and while a"
                                + " follower takes one over; --in-flight says how many writes are under way.")
        private int state;

        @Option(
                names = "--lone",
                description =
                        "Measures instead what one command takes while nothing else is under way, beside two bare round"
                                + " trips and an fsync, in three rounds of --seconds each.")
        private boolean lone;
    }

    private static final int FIRST_WARMUP_FACTOR = 3;
    private static final int MAX_PAYLOAD_BYTES = 64 * 1024;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--in-flight",
            split = ",",
            defaultValue = "1,16,256,1024",
            paramLabel = "COUNT",
            description = "The configurations: how many commands are in flight. Default: ${DEFAULT-VALUE}.")
    private List<Integer> inFlight = List.of();

    @Option(
            names = "--payload",
            defaultValue = "100",
            paramLabel = "BYTES",
            description = "The size of a command's payload. Default: ${DEFAULT-VALUE}.")
    private int payload = 100;

    @Option(
            names = "--seconds",
            description = "How long to measure each. Default: 10; 30 with --entities, so that snapshots fall into it.")
    private @Nullable Integer seconds;

    @Option(
            names = "--warmup",
            paramLabel = "SECONDS",
            description = "How long to warm each up. Default: 5; 45 with --entities.")
    private @Nullable Integer warmup;

    @Option(
            names = "--reads",
            description =
                    "Measures reads as well: linearizable by the leader, by any replica and by the leader's lease (which is on then), and local.")
    private boolean reads;

    @Option(
            names = "--stream",
            description = "Measures writes through one stream that keeps their order, instead of single asks.")
    private boolean stream;

    @ArgGroup
    private Instead instead = new Instead();

    @Option(
            names = "--entity-groups",
            defaultValue = "1",
            paramLabel = "COUNT",
            description = "Over how many groups the --entities are spread. Default: ${DEFAULT-VALUE}.")
    private int entityGroups = 1;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "Writes a page with curves of throughput against latency, which needs no other file.")
    private @Nullable Path report;

    @Option(
            names = "--beside",
            paramLabel = "FILE",
            description = "What other systems did, for the report: the lines of JSON that their harness prints.")
    private @Nullable Path beside;

    @Option(names = "--json", description = "Prints one line of JSON per configuration instead of a table.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException, ExecutionException, TimeoutException, IOException {
        check();
        PrintWriter out = spec.commandLine().getOut();
        Optional<Map<String, Object>> figures = measureInstead(warming(), measuring());
        if (figures.isPresent()) {
            print(out, figures.get());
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

    private Duration measuring() {
        return Duration.ofSeconds(seconds != null ? seconds : instead.entities > 0 ? 30 : 10);
    }

    private Duration warming() {
        return Duration.ofSeconds(warmup != null ? warmup : instead.entities > 0 ? 45 : 5);
    }

    private Optional<Map<String, Object>> measureInstead(Duration warming, Duration measuring)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        if (instead.groups > 0) {
            try (GroupsBench bench = new GroupsBench(instead.groups)) {
                return Optional.of(bench.measure(measuring));
            }
        } else if (instead.entities > 0) {
            try (EntitiesBench bench = new EntitiesBench(instead.entities, entityGroups)) {
                return Optional.of(bench.measure(warming, measuring));
            }
        } else if (instead.metrics > 0) {
            try (MetricsBench bench = new MetricsBench(instead.metrics)) {
                return Optional.of(bench.measure(warming, measuring));
            }
        } else if (instead.overload > 0) {
            try (OverloadBench bench = new OverloadBench()) {
                return Optional.of(bench.measure(warming, measuring, Duration.ofSeconds(instead.overload)));
            }
        } else if (instead.state > 0) {
            try (StateBench bench = new StateBench(new StateBench.Size(instead.state, inFlight.get(0)))) {
                return Optional.of(bench.measure(measuring));
            }
        } else if (instead.lone) {
            try (Bench bench = Bench.start(payload, false)) {
                return Optional.of(new SingleCommandBench(bench, payload).measure(warming, measuring));
            }
        }
        return Optional.empty();
    }

    private void print(PrintWriter out, Map<String, Object> figures) throws JsonProcessingException {
        if (json) {
            out.println(new ObjectMapper().writeValueAsString(figures));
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
        Duration warming = warming();
        ObjectMapper mapper = new ObjectMapper();
        List<Measurement> all = new ArrayList<>();
        try (Bench bench = Bench.start(payload, reads)) {
            int largest = inFlight.stream().mapToInt(Integer::intValue).max().orElseThrow();
            for (Bench.Kind kind : kinds) {
                bench.run(kind, largest, warming.multipliedBy(FIRST_WARMUP_FACTOR));
            }
            if (!json) {
                out.println(Measurement.HEADER);
            }
            for (Bench.Kind kind : kinds) {
                for (int count : inFlight) {
                    bench.run(kind, count, warming);
                    Measurement measured = bench.run(kind, count, measuring());
                    out.println(json ? mapper.writeValueAsString(measured.fields()) : measured.row());
                    out.flush();
                    all.add(measured);
                }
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
        if (inFlight.stream().anyMatch(count -> count < 1 || count > 50_000)) {
            throw refused("--in-flight: each must be from 1 to 50000.");
        } else if (payload < 0 || payload > MAX_PAYLOAD_BYTES) {
            throw refused("--payload: must be from 0 to " + MAX_PAYLOAD_BYTES + " bytes.");
        } else if (instead.groups < 0 || instead.groups > 10_000) {
            throw refused("--groups must be from 1 to 10000.");
        } else if (instead.entities < 0 || instead.entities > 5_000_000) {
            throw refused("--entities must be from 1 to 5000000.");
        } else if (entityGroups < 1 || entityGroups > 128) {
            throw refused("--entity-groups must be from 1 to 128.");
        } else if (entityGroups > 1 && instead.entities == 0) {
            throw refused("--entity-groups is for --entities.");
        } else if (instead.metrics < 0 || instead.metrics > 10_000) {
            throw refused("--metrics must be from 1 to 10000.");
        } else if (instead.overload < 0) {
            throw refused("--overload must be 1 or more.");
        } else if (instead.state < 0 || instead.state > 8192) {
            throw refused("--state must be from 1 to 8192.");
        } else if (instead.state > 0 && inFlight.size() != 1) {
            throw refused("--state needs one number, such as --in-flight 64.");
        } else if (measuring().toSeconds() < 1 || warming().isNegative()) {
            throw refused("--seconds must be 1 or more, and --warmup 0 or more.");
        } else if (beside != null && report == null) {
            throw refused("--beside is for a --report.");
        }
        if (beside != null && !Files.isReadable(beside)) {
            throw refused("--beside: " + beside + " can't be read.");
        }
    }

    private ParameterException refused(String problem) {
        return new ParameterException(spec.commandLine(), problem);
    }
}
