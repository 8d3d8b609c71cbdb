package org.uitto.laboratory.simulate;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.uitto.laboratory.simulate.SimulationSearch.Violation;
import org.uitto.laboratory.simulate.raft.ClientHistory;
import org.uitto.laboratory.simulate.trace.ProtocolTraceRun;
import org.uitto.testkit.internal.world.SimulationFailure;
import org.uitto.tools.commandline.ExitCode;
import org.uitto.tools.terminal.LinePrinter;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code simulate}: searches for a seed whose simulation violates a guarantee of Raft or of entities. */
@Command(
        name = "simulate",
        description =
                "Runs replica groups and their clients deterministically on a simulated network, disks and clocks, under"
                        + " faults generated from a seed, and checks Raft's invariants at every step, and with"
                        + " --entities those of entities. Exits with 1 at the first seed that violates one, and prints how to"
                        + " replay that seed.")
public final class SimulateCommand implements Callable<Integer> {
    private static final long ENDLESS = Long.MAX_VALUE / 2;
    private static final Duration FOREVER = Duration.ofDays(10_000);
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @ArgGroup
    private @Nullable Extent extent;

    /** The extent of the search; the options are mutually exclusive. */
    static final class Extent {
        @Option(names = "--seeds", paramLabel = "N", description = "How many seeds to run. Default: 1000.")
        private @Nullable Long seeds;

        @Option(names = "--minutes", paramLabel = "M", description = "How long to run consecutive seeds.")
        private @Nullable Double minutes;
    }

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "The seed to run; with --seeds or --minutes the first of them. Default: 1.")
    private @Nullable Long seed;

    @Option(
            names = "--threads",
            paramLabel = "T",
            description = "How many seeds to run in parallel. Default: the number of processors.")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--entities",
            description =
                    "Runs entities with timers instead of a keyed store, while the balancer moves their replicas across"
                            + " five nodes. Checks that each entity has a single instance, each command takes effect once, and each timer fires once.")
    private boolean entities;

    @Option(
            names = "--operators",
            description =
                    "Simulates an operator who backs up, restores, recovers, moves and rebuilds a group while clients and"
                            + " event readers keep running: no acknowledged command is lost, and no event is skipped silently.")
    private boolean operators;

    @Option(
            names = "--splits",
            description =
                    "Splits entity groups while clients use them, with faults and changes of members in every phase:"
                            + " each slice has exactly one owner, and commands take effect once and in order.")
    private boolean splits;

    @Option(
            names = "--programs",
            description =
                    "Generates the entity, its limits and concurrent operations from each seed, and compares every reply,"
                            + " state and event with a reference model.")
    private boolean programs;

    @Option(
            names = "--releases",
            description =
                    "Like --programs, with a sequence of releases of the application, canaries and rollbacks: every acknowledged value survives, or the release is refused before it serves.")
    private boolean releases;

    @Option(
            names = "--shared-log",
            description =
                    "With --programs or --releases: runs the same programs with further entity types in a shared log. No type looks empty or stops another.")
    private boolean sharedLog;

    @ArgGroup(exclusive = false)
    private @Nullable ScaleOptions scale;

    @Option(names = "--json", description = "Prints the result as one line of JSON, without progress lines.")
    private boolean json;

    @Option(
            names = "--trace",
            paramLabel = "FILE",
            description = "Writes one run's protocol trace instead, for the trace specification of etcd-io/raft.")
    private @Nullable Path trace;

    @Option(
            names = "--events",
            defaultValue = "400",
            paramLabel = "COUNT",
            description = "The number of events in a trace. Default: ${DEFAULT-VALUE}.")
    private int events = 400;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description =
                    "Writes instead the client history of one run under faults, one line of JSON per" + " operation.")
    private @Nullable Path history;

    @Option(
            names = "--operations",
            defaultValue = "5000",
            paramLabel = "COUNT",
            description = "The minimum number of operations in a history. Default: ${DEFAULT-VALUE}.")
    private int operations = 5_000;

    @Override
    public Integer call() throws InterruptedException, IOException {
        MutedLogs muted = new MutedLogs();
        try {
            return callSilently();
        } finally {
            muted.restore();
        }
    }

    private int callSilently() throws InterruptedException, IOException {
        if (sharedLog && !programs && !releases) {
            throw new ParameterException(spec.commandLine(), "--shared-log needs --programs or --releases.");
        }
        Path traceFile = trace;
        Path historyFile = history;
        ScaleOptions large = scale;
        if (large != null) {
            if (extent != null || !workloads().isEmpty() || traceFile != null || historyFile != null) {
                throw new ParameterException(
                        spec.commandLine(),
                        "--scale is a single run. It takes only --nodes, --groups, --seed and --json.");
            }
            return large.run(spec.commandLine(), firstSeed(), json);
        } else if (traceFile == null && historyFile == null) {
            return search(plan());
        }
        checkRecording();
        try {
            if (traceFile != null) {
                writeTrace(traceFile);
            }
            if (historyFile != null) {
                writeHistory(historyFile);
            }
            return ExitCode.OK;
        } catch (SimulationFailure e) {
            LinePrinter.lines(spec.commandLine().getErr(), String.valueOf(e.getMessage()));
            return ExitCode.FAILED;
        }
    }

    private void checkRecording() {
        boolean tooFewOrMany = events < ProtocolTraceRun.MIN_EVENTS || events > ProtocolTraceRun.MAX_EVENTS;
        if (extent != null || !workloads().isEmpty() || firstSeed() < 1 || tooFewOrMany || operations < 1) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--trace and --history need a single seed greater than 0, and cannot be combined with --entities, --operators, --splits, --programs or --releases; --events must be from "
                            + ProtocolTraceRun.MIN_EVENTS + " to " + ProtocolTraceRun.MAX_EVENTS
                            + ", and --operations more than 0.");
        }
    }

    private void writeTrace(Path file) throws IOException {
        List<String> lines = ProtocolTraceRun.lines(firstSeed(), events);
        Files.write(file, lines);
        spec.commandLine().getOut().println("trace: seed=" + firstSeed() + " events=" + lines.size() + " file=" + file);
    }

    private void writeHistory(Path file) throws IOException {
        ClientHistory recorded = ClientHistory.of(firstSeed(), operations);
        Files.write(file, recorded.lines());
        spec.commandLine()
                .getOut()
                .println("history: seed=" + firstSeed() + " operations="
                        + recorded.lines().size() + " ok=" + recorded.okCount() + " fail=" + recorded.failCount()
                        + " info=" + recorded.infoCount() + " linearizable="
                        + (recorded.undecided() ? "undecided" : "yes") + " file=" + file);
    }

    private int search(SimulationSearch.Plan plan) throws InterruptedException, JsonProcessingException {
        PrintWriter out = spec.commandLine().getOut();
        SearchReport text = new SearchReport(plan, replayPrefix(), !operators && !splits && !programs && !releases);
        Consumer<SimulationSearch.Result> progress = soFar -> {
            if (!json) {
                out.println(text.progress(soFar));
                out.flush();
            }
        };
        SimulationSearch.Result result = run(plan, progress);
        if (json) {
            out.println(new ObjectMapper().writeValueAsString(text.fields(result)));
        } else {
            LinePrinter.lines(out, text.covered(result));
            out.println(text.verdict(result));
        }
        out.flush();
        result.violation().ifPresent(this::explain);
        return result.violation().isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }

    private SimulationSearch.Result run(SimulationSearch.Plan plan, Consumer<SimulationSearch.Result> progress)
            throws InterruptedException {
        return presets().isEmpty()
                ? SimulationSearch.run(plan, PROGRESS_INTERVAL, progress)
                : SimulationSearch.run(plan, presets().getFirst()::run, PROGRESS_INTERVAL, progress);
    }

    private void explain(Violation violation) {
        PrintWriter err = spec.commandLine().getErr();
        LinePrinter.lines(err, String.valueOf(violation.failure().getMessage()));
        err.println("Run it again with: " + replayPrefix() + violation.seed());
        err.flush();
    }

    /** Returns the command that replays a seed, without the seed's number. */
    private String replayPrefix() {
        return "simulate " + workloads().stream().map(flag -> flag + " ").collect(Collectors.joining()) + "--seed ";
    }

    /** Returns the given flags that select a workload. */
    private List<String> workloads() {
        return presets().stream().map(ClusterPreset::flag).sorted().toList();
    }

    private List<ClusterPreset> presets() {
        return Map.of(
                        ClusterPreset.ENTITIES,
                        entities,
                        ClusterPreset.OPERATORS,
                        operators,
                        ClusterPreset.SPLITS,
                        splits,
                        sharedLog ? ClusterPreset.SHARED_PROGRAMS : ClusterPreset.PROGRAMS,
                        programs,
                        sharedLog ? ClusterPreset.SHARED_RELEASES : ClusterPreset.RELEASES,
                        releases)
                .entrySet()
                .stream()
                .filter(Map.Entry::getValue)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private long firstSeed() {
        return seed == null ? 1 : seed;
    }

    private SimulationSearch.Plan plan() {
        if (workloads().size() > 1) {
            throw new ParameterException(
                    spec.commandLine(), String.join(" and ", workloads()) + " are separate simulations. Choose one.");
        }
        Extent given = extent == null ? new Extent() : extent;
        long seeds = given.seeds != null ? given.seeds : given.minutes != null ? ENDLESS : seed == null ? 1_000 : 1;
        Duration limit = given.minutes == null ? FOREVER : Duration.ofMillis(Math.round(given.minutes * 60_000));
        if (firstSeed() < 1 || seeds < 1 || limit.isZero() || limit.isNegative() || threads < 1) {
            throw new ParameterException(
                    spec.commandLine(), "--seed, --seeds, --minutes and --threads must be more than 0.");
        }
        return new SimulationSearch.Plan(firstSeed(), seeds, limit, threads);
    }

    /** Turns off the logs of simulated nodes, which would flood the output and slow down the search. */
    private static final class MutedLogs {
        private final Map<Logger, Optional<Level>> before = new HashMap<>();

        MutedLogs() {
            for (String name : List.of("org.uitto", "org.apache.pekko")) {
                if (LoggerFactory.getLogger(name) instanceof Logger logger) {
                    before.put(logger, Optional.ofNullable(logger.getLevel()));
                    logger.setLevel(Level.OFF);
                }
            }
        }

        @SuppressWarnings("NullAway") // In logback, null means that the level is inherited.
        void restore() {
            before.forEach((logger, level) -> logger.setLevel(level.orElse(null)));
        }
    }
}
