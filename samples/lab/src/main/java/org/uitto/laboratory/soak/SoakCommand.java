package org.uitto.laboratory.soak;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.uitto.tools.commandline.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code soak}: shows that disk and memory use stay bounded, and that a restarted node catches up. */
@Command(
        name = "soak",
        description =
                "Increments a counter on three nodes, each in its own process with a small log. After a third of the"
                        + " additions a follower is killed; after another third it is restarted and catches up from a snapshot under"
                        + " load. Prints the nodes' disk and memory use, and the latency in each phase.")
public final class SoakCommand implements Callable<Integer> {
    private static final String SETTINGS = """
            uitto.snapshot { after-log-bytes = %d KiB, retained-log-bytes = %d KiB }
            uitto.journal.segment-size = 2 MiB
            """;

    private static final int ETCD_KEYS = 10_000;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--additions",
            defaultValue = "2000000",
            paramLabel = "COUNT",
            description = "The number of additions. Default: ${DEFAULT-VALUE}.")
    private long additions = 2_000_000;

    @Option(
            names = "--in-flight",
            defaultValue = "256",
            paramLabel = "COUNT",
            description = "The number of commands in flight. Default: ${DEFAULT-VALUE}.")
    private int inFlight = 256;

    @Option(
            names = "--log-kib",
            defaultValue = "8192",
            paramLabel = "KIB",
            description = "The maximum size of a node's log. Default: ${DEFAULT-VALUE}.")
    private int logKib = 8192;

    @Option(
            names = "--heap-mib",
            defaultValue = "128",
            paramLabel = "MIB",
            description = "The heap of each node. Default: ${DEFAULT-VALUE}.")
    private int heapMib = 128;

    @Option(
            names = "--etcd-puts",
            paramLabel = "COUNT",
            description = "Runs instead COUNT puts through etcd's API on 10,000 keys, without manual compaction. Needs"
                    + " --heap-mib 512 or more.")
    private long etcdPuts;

    @Option(names = "--json", description = "Prints one line of JSON per sample and phase instead of a table.")
    private boolean json;

    @Option(names = "--plot", paramLabel = "FILE", description = "Writes a plot of disk and memory over time, as SVG.")
    private @Nullable Path plot;

    @Override
    public Integer call() throws InterruptedException, ExecutionException, TimeoutException, IOException {
        if (additions < 3 || inFlight < 1 || logKib < 64 || heapMib < 64) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--additions must be 3 or more, --in-flight 1 or more, --log-kib and --heap-mib 64 or more.");
        }
        PrintWriter out = spec.commandLine().getOut();
        if (etcdPuts > 0) {
            return runEtcdSoak(out);
        }
        String settings = SETTINGS.formatted(logKib * 3L / 4, logKib / 4L);
        Soak.Plan plan = new Soak.Plan(additions, inFlight, settings, List.of("-Xmx" + heapMib + "m"));
        ObjectMapper mapper = new ObjectMapper();
        try (Soak soak = new Soak(plan, sample -> print(out, mapper, sample))) {
            Soak.Outcome outcome = soak.run();
            for (Soak.Phase phase : outcome.phases()) {
                out.println(describe(phase));
            }
            out.printf(
                    Locale.ROOT,
                    "verdict: %s acknowledged=%d failed=%d counter=%d disk-max-mib=%.1f memory-max-mib=%.1f%n",
                    outcome.isOk() ? "ok" : "NOT OK",
                    outcome.acknowledged(),
                    outcome.failed(),
                    outcome.value(),
                    largest(outcome.samples(), true),
                    largest(outcome.samples(), false));
            out.flush();
            draw(outcome.samples());
            return outcome.isOk() ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    private int runEtcdSoak(PrintWriter out)
            throws InterruptedException, ExecutionException, TimeoutException, IOException {
        EtcdSoak.Plan plan = new EtcdSoak.Plan(etcdPuts, ETCD_KEYS, inFlight, List.of("-Xmx" + heapMib + "m"));
        ObjectMapper mapper = new ObjectMapper();
        try (EtcdSoak soak = new EtcdSoak(plan, sample -> print(out, mapper, sample))) {
            EtcdSoak.Outcome outcome = soak.run();
            out.println(describe(new Soak.Phase("puts", outcome.lasted(), outcome.latencyNanos())));
            outcome.longPauses()
                    .forEach(pause -> out.println(
                            "a pause of " + pause.lasted().toMillis() + " ms after " + pause.afterPuts() + " puts"));
            out.printf(
                    Locale.ROOT,
                    "verdict: %s failed=%d longest-pause-ms=%d disk-max-mib=%.1f memory-max-mib=%.1f%n",
                    outcome.failed() == 0 ? "ok" : "NOT OK",
                    outcome.failed(),
                    outcome.longestPause().toMillis(),
                    largest(outcome.samples(), true),
                    largest(outcome.samples(), false));
            out.flush();
            draw(outcome.samples());
            return outcome.failed() == 0 ? ExitCode.OK : ExitCode.FAILED;
        }
    }

    private void draw(List<ResourceSample> samples) throws IOException {
        if (plot != null) {
            Files.writeString(plot, new SoakPlot(samples).svg());
        }
    }

    private static double largest(List<ResourceSample> samples, boolean disk) {
        return samples.stream()
                        .flatMap(sample -> (disk ? sample.diskBytes() : sample.memoryBytes()).values().stream())
                        .mapToLong(Long::longValue)
                        .max()
                        .orElse(0)
                / 1048576.0;
    }

    private void print(PrintWriter out, ObjectMapper mapper, ResourceSample sample) {
        try {
            out.println(json ? mapper.writeValueAsString(sample.fields()) : sample.fields());
            out.flush();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("Unexpected failure writing JSON", e);
        }
    }

    private static String describe(Soak.Phase phase) {
        double seconds = phase.lasted().toNanos() / 1e9;
        return String.format(
                Locale.ROOT,
                "%-26s %6.1f s  %8.0f/s  p50 %6.2f ms  p99 %6.2f ms  max %7.1f ms",
                phase.name(),
                seconds,
                phase.latencyNanos().getTotalCount() / seconds,
                phase.latencyNanos().getValueAtPercentile(50) / 1e6,
                phase.latencyNanos().getValueAtPercentile(99) / 1e6,
                phase.latencyNanos().getMaxValue() / 1e6);
    }
}
