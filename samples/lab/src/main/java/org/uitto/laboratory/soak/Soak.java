package org.uitto.laboratory.soak;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.uitto.laboratory.internal.Polling;
import org.uitto.laboratory.internal.chart.Axis;
import org.uitto.laboratory.internal.chart.Chart;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.laboratory.internal.run.Preset;
import org.uitto.laboratory.internal.run.Run;
import org.uitto.laboratory.internal.run.Verdict;

/** The part that the soak presets share: it samples the nodes' resources during each phase, and reports them. */
abstract class Soak<Reply> implements Preset {
    /**
     * The parameters of a run.
     *
     * @param json whether samples are printed as JSON
     * @param plot the file for the chart
     */
    record Plan(long writes, int inFlight, boolean json, Optional<Path> plot) {}

    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(5);
    private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(500);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final double MIB = 1048576.0;
    private static final int PLOT_WIDTH = 800;
    private static final int PANEL_HEIGHT = 220;

    final Run run;
    final Plan plan;
    final Latencies<Reply> latencies = new Latencies<>();

    /** The lines that precede the verdict. */
    final List<String> summary = new ArrayList<>();

    private final List<ResourceSample> samples = new ArrayList<>();

    Soak(Run run, Plan plan) {
        this.run = run;
        this.plan = plan;
    }

    /** Measures the latencies during {@code action}, for the summary. */
    final void measure(String name, Latencies.Action action)
            throws InterruptedException, ExecutionException, TimeoutException {
        Latencies.Phase phase = latencies.during(action);
        summary.add(String.format(
                Locale.ROOT,
                "%-26s %6.1f s  %8d/s  p50 %6.2f ms  p99 %6.2f ms  max %7.1f ms",
                name,
                phase.seconds(),
                phase.perSecond(),
                phase.micros(50) / 1e3,
                phase.micros(99) / 1e3,
                phase.micros(100) / 1e3));
    }

    /** Takes samples until the phase is over, which may take any time as long as writes are acknowledged. */
    final void sampleUntil(String phase, BooleanSupplier isOver) throws InterruptedException, TimeoutException {
        long before;
        do {
            before = latencies.acknowledged();
            if (Polling.holdsWithin(STALL_TIMEOUT, SAMPLE_INTERVAL, () -> {
                sample(phase);
                return isOver.getAsBoolean();
            })) {
                return;
            }
        } while (latencies.acknowledged() > before);
        throw new TimeoutException(
                "nothing was acknowledged for " + STALL_TIMEOUT.toMinutes() + " minutes in the phase: " + phase);
    }

    private void sample(String phase) {
        ResourceSample sample = ResourceSample.of(run.cluster(), run.seconds(), phase, latencies.acknowledged());
        samples.add(sample);
        run.print(
                plan.json()
                        ? JSON.valueToTree(sample.fields()).toString()
                        : sample.fields().toString());
    }

    /** Prints the summary, and adds the peak resource use to {@code figures}. */
    final Verdict verdict(String figures, List<String> violations) {
        summary.forEach(run::print);
        String peaks = String.format(
                Locale.ROOT,
                " disk-max-mib=%.1f memory-max-mib=%.1f",
                peakMebibytes(ResourceSample::diskBytes),
                peakMebibytes(ResourceSample::memoryBytes));
        return new Verdict("NOT OK", figures + peaks, violations);
    }

    private double peakMebibytes(Function<ResourceSample, Map<String, Long>> resource) {
        return samples.stream()
                .flatMap(sample -> resource.apply(sample).values().stream())
                .mapToDouble(bytes -> bytes / MIB)
                .max()
                .orElse(0);
    }

    @Override
    public final void report() throws IOException {
        if (plan.plot().isPresent()) {
            double seconds = Math.max(1, samples.getLast().seconds());
            Axis time = Axis.linear(seconds, Axis.niceAbove(Math.max(1, seconds / 10)));
            Chart chart = new Chart(time, PLOT_WIDTH, tick -> Chart.number(tick) + " s");
            panel(chart, "Disk, MiB", ResourceSample::diskBytes);
            panel(chart, "Memory of the process, MiB", ResourceSample::memoryBytes);
            Files.writeString(plan.plot().get(), chart.document());
        }
    }

    private void panel(Chart chart, String title, Function<ResourceSample, Map<String, Long>> resource) {
        Map<String, List<Chart.Point>> curves = new TreeMap<>();
        for (ResourceSample sample : samples) {
            resource.apply(sample)
                    .forEach((node, bytes) -> curves.computeIfAbsent("node " + node, _ -> new ArrayList<>())
                            .add(new Chart.Point(sample.seconds(), bytes / MIB, "")));
        }
        chart.lines(title, PANEL_HEIGHT, Axis.upTo(peakMebibytes(resource)), curves);
    }
}
