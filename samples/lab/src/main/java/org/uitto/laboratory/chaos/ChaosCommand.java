package org.uitto.laboratory.chaos;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;
import org.uitto.laboratory.cluster.SampleActor;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.nemesis.Nemesis;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** {@code chaos}: injects faults into real node processes, and checks the clients' histories. */
@Command(
        name = "chaos",
        description = {
            "Starts nodes in separate processes, runs clients against a keyed store and a counter, and injects"
                    + " faults in rounds generated from a seed. Ends with a verdict: the history of each key must be"
                    + " linearizable, no acknowledged write may be lost, the counter must be exact, pipelined"
                    + " commands must take effect in the order sent, the replicas"
                    + " must be identical, and the nodes must recover after each round.",
            "Network and disk faults need root, iproute2, iptables, gcc and e2fsprogs. Faults that this machine does not support are"
                    + " skipped, with a line that names what is missing."
        })
public final class ChaosCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--minutes",
            defaultValue = "3",
            paramLabel = "M",
            description = "The duration of the run; may be fractional. Default: ${DEFAULT-VALUE}.")
    private double minutes = 3;

    @Option(
            names = "--nemesis",
            split = ",",
            paramLabel = "NEMESIS",
            converter = NemesisConverter.class,
            description = "The faults to inject, separated by commas. Default: all of ${COMPLETION-CANDIDATES}.")
    private List<Nemesis> nemeses = List.of(Nemesis.values());

    @Option(
            names = "--nodes",
            paramLabel = "3|5",
            completionCandidates = ClusterSizes.class,
            description = "The number of nodes. Default: 3.")
    private int nodes = 3;

    @Option(
            names = "--etcd",
            description = "Test the etcd server instead of the keyed store, with etcd clients and watches.")
    private boolean etcd;

    @Option(
            names = "--redis",
            description = "Test the Redis server instead of the keyed store, with Redis clients and queue workers.")
    private boolean redis;

    @Option(names = "--disk-store", description = "Keep each key of the keyed store in an entity, in the disk store.")
    private boolean diskStore;

    @Option(names = "--tls", description = "Use mutual TLS for remoting.")
    private boolean tls;

    @Option(
            names = "--seed",
            paramLabel = "S",
            description = "The seed of the faults and operations. Default: random, and printed.")
    private @Nullable Long seed;

    @Option(
            names = "--history",
            paramLabel = "FILE",
            description = "Write each operation on the keyed store to this file, as JSON lines.")
    private @Nullable Path history;

    @Option(
            names = "--report",
            paramLabel = "FILE.html",
            description = "Write an HTML report with a timeline of the run to this file.")
    private @Nullable Path report;

    @Option(
            names = "--json",
            description = "Print the verdict in one line of JSON, and everything else to standard error.")
    private boolean json;

    @Override
    public Integer call() throws InterruptedException, IOException {
        if (!(minutes > 0 && minutes <= 10_000)) {
            throw invalid("--minutes: " + minutes + " must be more than 0.");
        } else if (nodes != 3 && nodes != 5) {
            throw invalid("--nodes: " + nodes + " must be 3 or 5.");
        } else if (etcd && redis) {
            throw invalid("--etcd and --redis cannot be combined.");
        } else if (diskStore && (etcd || redis)) {
            throw invalid("--disk-store cannot be combined with --etcd or --redis, which have no entities.");
        }
        checkFolder("--history", history);
        checkFolder("--report", report);
        PrintWriter out =
                json ? spec.commandLine().getErr() : spec.commandLine().getOut();
        ChaosRun.Plan plan = new ChaosRun.Plan(
                Duration.ofMillis((long) (minutes * 60_000)),
                nemeses.stream().distinct().sorted().toList(),
                nodes,
                etcd
                        ? SampleActor.ETCD
                        : redis ? SampleActor.REDIS : diskStore ? SampleActor.KV_ENTITIES : SampleActor.KV,
                tls,
                Optional.ofNullable(seed)
                        .orElseGet(() -> ThreadLocalRandom.current().nextLong(1_000_000)));
        return ChaosRun.execute(plan, Run.linesTo(out), this::write);
    }

    private void write(RunOutcome outcome) throws IOException {
        if (history != null) {
            StoreHistory.write(history, outcome.store());
        }
        if (report != null) {
            Files.writeString(report, ReportPage.of(outcome));
        }
        if (json) {
            spec.commandLine().getOut().println(outcome.json());
        }
    }

    /** Checks before the run that the directory of an output file exists. */
    private void checkFolder(String option, @Nullable Path file) {
        Path folder = file == null ? null : file.toAbsolutePath().getParent();
        if (folder != null && !Files.isDirectory(folder)) {
            throw invalid(option + ": there is no folder " + folder + ".");
        }
    }

    private ParameterException invalid(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Parses nemeses by the names used in reports. */
    static final class NemesisConverter implements ITypeConverter<Nemesis> {
        @Override
        public Nemesis convert(String name) {
            return Arrays.stream(Nemesis.values())
                    .filter(nemesis -> nemesis.toString().equals(name))
                    .findFirst()
                    .orElseThrow(() -> new TypeConversionException(
                            "unknown nemesis \"" + name + "\"; valid names: " + Arrays.toString(Nemesis.values())));
        }
    }

    /** The supported cluster sizes. */
    static final class ClusterSizes extends ArrayList<String> {
        private static final long serialVersionUID = 1;

        ClusterSizes() {
            super(List.of("3", "5"));
        }
    }
}
