package org.uitto.laboratory.chaos;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import org.uitto.laboratory.chaos.ClusterObserver.NodeState;
import org.uitto.laboratory.chaos.ClusterObserver.Observation;
import org.uitto.laboratory.chaos.TimeBuckets.Bucket;
import org.uitto.laboratory.internal.chart.Axis;
import org.uitto.laboratory.internal.chart.Chart;
import org.uitto.laboratory.nemesis.Nemesis;
import org.uitto.laboratory.nemesis.Nemesis.Need;
import org.uitto.testkit.internal.history.Operation.Outcome;

/**
 * Renders a run as SVG: faults, node states, throughput and latency on a common time axis. Colors come from the page's
 * style sheet.
 */
@SuppressWarnings("LongDoubleConversion") // A pixel is far coarser than the rounding of nanoseconds.
final class Timeline {
    private static final int MIN_WIDTH = 1000;
    private static final int MAX_WIDTH = 7200;
    private static final int PIXELS_PER_SECOND = 4;
    private static final int ROW = 22;
    private static final int OPERATIONS_HEIGHT = 110;
    private static final int LATENCY_HEIGHT = 150;
    private static final Axis LATENCY_MILLIS = Axis.logarithmic(0.25, 10_000);
    private static final long PAUSE_SHOWN_NANOS = 500_000_000;

    private final RunOutcome outcome;
    private final TimeBuckets buckets;
    private final Chart chart;

    private Timeline(RunOutcome outcome) {
        this.outcome = outcome;
        this.buckets = TimeBuckets.of(outcome);
        long seconds = outcome.endNanos() / 1_000_000_000 + 1;
        int plotWidth = (int) Math.min(MAX_WIDTH, Math.max(MIN_WIDTH, seconds * PIXELS_PER_SECOND));
        long step = stepSeconds(80.0 * seconds / plotWidth);
        this.chart = new Chart(
                Axis.linear(outcome.endNanos(), step * 1e9),
                plotWidth,
                nanos -> step >= 60 ? Math.round(nanos / 60e9) + " min" : Math.round(nanos / 1e9) + " s");
    }

    /** Returns the SVG, to be embedded in a page. */
    static String of(RunOutcome outcome) {
        return new Timeline(outcome).draw();
    }

    private String draw() {
        faults();
        nodes();
        operations();
        latency();
        // Shades the panels below each fault's bar, to highlight its effect.
        int top = Chart.TOP + outcome.faultCounts().size() * ROW + 4;
        for (FaultRecord fault : outcome.faults()) {
            chart.band("band " + family(fault.nemesis()), fault.beginNanos(), fault.endNanos(), top);
        }
        return chart.element("class=\"timeline\" role=\"img\" aria-label=\"Timeline\"", DEFINITIONS);
    }

    private static final String DEFINITIONS = """
            <defs><pattern id="away" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">\
            <rect width="6" height="6" class="away-ground"/><rect width="2" height="6" class="away-line"/></pattern></defs>
            """;

    private static long stepSeconds(double secondsIn80Pixels) {
        for (long step : new long[] {5, 10, 20, 30, 60, 120, 300}) {
            if (step >= secondsIn80Pixels) {
                return step;
            }
        }
        return 600;
    }

    private void faults() {
        for (Nemesis nemesis : outcome.faultCounts().keySet()) {
            int y = chart.row(nemesis.toString(), ROW);
            for (FaultRecord fault : outcome.faults()) {
                if (fault.nemesis() == nemesis) {
                    String family = family(nemesis);
                    String caption = fault.description()
                            + String.format(
                                    Locale.ROOT, "; healthy again %.1f s after its end", fault.recoverySeconds());
                    chart.bar("recovery " + family, fault.endNanos(), fault.healthyNanos(), y + 8, ROW - 14, caption);
                    chart.bar("fault " + family, fault.beginNanos(), fault.endNanos(), y + 4, ROW - 7, caption);
                }
            }
        }
    }

    private void nodes() {
        chart.title("nodes");
        for (String node : outcome.nodes()) {
            int y = chart.row("node " + node, ROW);
            List<Observation> seen = outcome.seen().stream()
                    .filter(each -> each.node().equals(node))
                    .toList();
            for (int i = 0; i < seen.size(); i++) {
                long until = i + 1 < seen.size() ? seen.get(i + 1).sinceNanos() : outcome.endNanos();
                part(seen.get(i), until, y);
            }
        }
    }

    private void part(Observation seen, long untilNanos, int y) {
        long until = Math.min(untilNanos, outcome.endNanos());
        if (until <= seen.sinceNanos()) {
            return;
        }
        String caption = "node " + seen.node() + ": " + seen.part().name().toLowerCase(Locale.ROOT)
                + (seen.part() == NodeState.LEADER ? " of term " + seen.term() : "");
        String name = "part " + seen.part().name().toLowerCase(Locale.ROOT);
        chart.bar(name, seen.sinceNanos(), until, y + 3, ROW - 6, caption);
        if (seen.part() == NodeState.LEADER) {
            chart.label("term", seen.sinceNanos(), until, y + 15, String.valueOf(seen.term()));
        }
    }

    private void operations() {
        double seconds = buckets.bucketNanos() / 1e9;
        int max = buckets.all().stream()
                .mapToInt(bucket -> bucket.operations().size())
                .max()
                .orElse(1);
        DoubleUnaryOperator y =
                chart.panel("operations per second", OPERATIONS_HEIGHT, Axis.upTo(max / seconds), Chart::number);
        DoubleUnaryOperator yOfCount = count -> y.applyAsDouble(count / seconds);
        for (int i = 0; i < buckets.all().size(); i++) {
            Bucket bucket = buckets.all().get(i);
            int answered = bucket.count(Outcome.OK);
            int failed = bucket.count(Outcome.FAIL);
            bar("answered", i, yOfCount, 0, answered);
            bar("failed", i, yOfCount, answered, failed);
            bar("unknown", i, yOfCount, answered + failed, bucket.count(Outcome.UNKNOWN));
        }
        for (Outages.Pause pause : Outages.of(outcome).atLeast(PAUSE_SHOWN_NANOS)) {
            String caption = "no reply for " + seconds(pause.nanos());
            chart.bar("pause", pause.fromNanos(), pause.untilNanos(), y.applyAsDouble(0) + 3, 5, caption);
        }
    }

    private void bar(String style, int bucket, DoubleUnaryOperator y, int below, int count) {
        if (count > 0) {
            long from = bucket * buckets.bucketNanos();
            double top = y.applyAsDouble(below + count);
            chart.bar(style, from, from + buckets.bucketNanos(), top, y.applyAsDouble(below) - top, "");
        }
    }

    private void latency() {
        DoubleUnaryOperator y = chart.panel(
                "latency",
                LATENCY_HEIGHT,
                LATENCY_MILLIS,
                millis -> millis < 1000 ? Math.round(millis) + " ms" : Math.round(millis / 1000) + " s");
        curve("worst", 100, y);
        curve("p99", 99, y);
        curve("p50", 50, y);
    }

    /** Draws a line through the buckets, with gaps for those without replies. */
    private void curve(String style, double percentile, DoubleUnaryOperator y) {
        List<Chart.Point> points = new ArrayList<>();
        for (int i = 0; i < buckets.all().size(); i++) {
            Bucket bucket = buckets.all().get(i);
            if (bucket.count(Outcome.OK) > 0) {
                points.add(new Chart.Point((i + 0.5) * buckets.bucketNanos(), bucket.latency(percentile) / 1e6, ""));
            } else if (!points.isEmpty()) {
                chart.curve(style, points, y);
                points.clear();
            }
        }
        chart.curve(style, points, y);
    }

    /** Returns the category of a fault, which determines its color. */
    static String family(Nemesis nemesis) {
        return FAMILIES.getOrDefault(nemesis.needs().iterator().next(), "process");
    }

    private static final Map<Need, String> FAMILIES = Map.of(
            Need.NOTHING, "process",
            Need.NAMESPACES, "network",
            Need.PACKET_QUEUE, "network",
            Need.DISK_IMAGES, "disk",
            Need.SYNC_LIBRARY, "disk");

    /** Formats a duration in seconds. */
    static String seconds(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", Duration.ofNanos(nanos).toMillis() / 1000.0);
    }
}
