package org.uitto.laboratory.chaos;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import org.uitto.laboratory.chaos.ClusterObserver.NodeState;
import org.uitto.laboratory.chaos.ClusterObserver.Observation;
import org.uitto.laboratory.chaos.TimeBuckets.Bucket;
import org.uitto.laboratory.nemesis.Nemesis;
import org.uitto.laboratory.nemesis.Nemesis.Need;

/**
 * Renders a run as SVG: faults, node states, throughput and latency on a common time axis. Colors come from the page's
 * style sheet.
 */
final class Timeline {
    private static final int LEFT = 118;
    private static final int RIGHT = 24;
    private static final int MIN_WIDTH = 1000;
    private static final int MAX_WIDTH = 7200;
    private static final int PIXELS_PER_SECOND = 4;
    private static final int ROW = 22;
    private static final int GAP = 34;
    private static final int OPERATIONS_HEIGHT = 110;
    private static final int LATENCY_HEIGHT = 150;
    private static final long MIN_LATENCY_NANOS = 250_000;
    private static final long MAX_LATENCY_NANOS = 10_000_000_000L;
    private static final long PAUSE_SHOWN_NANOS = 500_000_000;

    private final RunOutcome outcome;
    private final TimeBuckets buckets;
    private final int plotWidth;
    private final StringBuilder svg = new StringBuilder();
    private int y = 26;

    private Timeline(RunOutcome outcome) {
        this.outcome = outcome;
        this.buckets = TimeBuckets.of(outcome);
        long seconds = outcome.endNanos() / 1_000_000_000 + 1;
        this.plotWidth = (int) Math.min(MAX_WIDTH, Math.max(MIN_WIDTH, seconds * PIXELS_PER_SECOND));
    }

    /** Returns the SVG, to be embedded in a page. */
    static String of(RunOutcome outcome) {
        return new Timeline(outcome).draw();
    }

    private String draw() {
        int faultRows = outcome.faultCounts().size();
        faults();
        nodes();
        operations();
        latency();
        int height = y + 26;
        String frame =
                "<svg class=\"timeline\" xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" viewBox=\"0 0 %d"
                                .formatted(LEFT + plotWidth + RIGHT, height, LEFT + plotWidth + RIGHT)
                        + " %d\" role=\"img\" aria-label=\"Timeline\">".formatted(height);
        return frame + DEFINITIONS + axis() + bands(faultRows) + svg + "</svg>";
    }

    private static final String DEFINITIONS = """
            <defs><pattern id="away" width="6" height="6" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">\
            <rect width="6" height="6" class="away-ground"/><rect width="2" height="6" class="away-line"/></pattern></defs>
            """;

    /** Shades the charts below each fault's bar, to highlight its effect. */
    private String bands(int faultRows) {
        int top = 26 + faultRows * ROW + 4;
        return outcome.faults().stream()
                .map(fault ->
                        rect("band " + family(fault.nemesis()), fault.beginNanos(), fault.endNanos(), top, y - top, ""))
                .collect(Collectors.joining());
    }

    /** Draws vertical grid lines, labelled at the top and bottom. */
    private String axis() {
        StringBuilder lines = new StringBuilder();
        long step = stepSeconds();
        for (long second = 0; second * 1_000_000_000 <= outcome.endNanos(); second += step) {
            double x = x(second * 1_000_000_000);
            String label = step >= 60 ? second / 60 + " min" : second + " s";
            lines.append(line("grid", x, 20, x, y));
            lines.append(text("tick middle", x, 14, label));
            lines.append(text("tick middle", x, y + 16, label));
        }
        return lines.toString();
    }

    private long stepSeconds() {
        double secondsIn80Pixels = 80.0 * outcome.endNanos() / 1e9 / plotWidth;
        for (long step : new long[] {5, 10, 20, 30, 60, 120, 300}) {
            if (step >= secondsIn80Pixels) {
                return step;
            }
        }
        return 600;
    }

    private void faults() {
        for (Nemesis nemesis : outcome.faultCounts().keySet()) {
            svg.append(text("label", LEFT - 10, y + 15, nemesis.toString()));
            for (FaultRecord fault : outcome.faults()) {
                if (fault.nemesis() == nemesis) {
                    String family = family(nemesis);
                    String caption = fault.description()
                            + "; healthy again %.1f s after its end".formatted(fault.recoverySeconds());
                    svg.append(rect(
                            "recovery " + family, fault.endNanos(), fault.healthyNanos(), y + 8, ROW - 14, caption));
                    svg.append(rect("fault " + family, fault.beginNanos(), fault.endNanos(), y + 4, ROW - 7, caption));
                }
            }
            y += ROW;
        }
        y += GAP;
    }

    private void nodes() {
        title("nodes");
        for (String node : outcome.nodes()) {
            svg.append(text("label", LEFT - 10, y + 15, "node " + node));
            List<Observation> seen = outcome.seen().stream()
                    .filter(each -> each.node().equals(node))
                    .toList();
            for (int i = 0; i < seen.size(); i++) {
                long until = i + 1 < seen.size() ? seen.get(i + 1).sinceNanos() : outcome.endNanos();
                part(seen.get(i), until);
            }
            y += ROW;
        }
        y += GAP;
    }

    private void part(Observation seen, long untilNanos) {
        long until = Math.min(untilNanos, outcome.endNanos());
        if (until <= seen.sinceNanos()) {
            return;
        }
        String caption = "node " + seen.node() + ": " + seen.part().name().toLowerCase(Locale.ROOT)
                + (seen.part() == NodeState.LEADER ? " of term " + seen.term() : "");
        String name = "part " + seen.part().name().toLowerCase(Locale.ROOT);
        svg.append(rect(name, seen.sinceNanos(), until, y + 3, ROW - 6, caption));
        if (seen.part() == NodeState.LEADER && x(until) - x(seen.sinceNanos()) > 8 + 7 * digits(seen.term())) {
            double middle = (x(until) + x(seen.sinceNanos())) / 2;
            svg.append(text("term middle", middle, y + 15, String.valueOf(seen.term())));
        }
    }

    private static int digits(long term) {
        return String.valueOf(term).length();
    }

    private void operations() {
        title("operations per second");
        double seconds = buckets.bucketNanos() / 1e9;
        int max = buckets.all().stream()
                .mapToInt(bucket -> bucket.succeeded() + bucket.failed() + bucket.unknown())
                .max()
                .orElse(1);
        double top = niceAbove(Math.max(1, max / seconds));
        int base = y + OPERATIONS_HEIGHT;
        for (int i = 0; i <= 2; i++) {
            double at = base - OPERATIONS_HEIGHT * i / 2.0;
            svg.append(line("level", LEFT, at, LEFT + plotWidth, at));
            svg.append(text("label", LEFT - 10, at + 4, String.valueOf(Math.round(top * i / 2))));
        }
        for (int i = 0; i < buckets.all().size(); i++) {
            Bucket bucket = buckets.all().get(i);
            double at = base;
            at = bar("answered", i, at, bucket.succeeded() / seconds / top);
            at = bar("failed", i, at, bucket.failed() / seconds / top);
            bar("unknown", i, at, bucket.unknown() / seconds / top);
        }
        pauses(base);
        y = base + GAP;
    }

    private double bar(String name, int bucket, double base, double share) {
        double height = OPERATIONS_HEIGHT * share;
        if (height > 0) {
            long from = bucket * buckets.bucketNanos();
            long until = Math.min(from + buckets.bucketNanos(), outcome.endNanos());
            svg.append("<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\"/>"
                    .formatted(name, x(from), base - height, Math.max(0.5, x(until) - x(from) - 0.4), height));
        }
        return base - height;
    }

    /** Marks the periods of 0.5 s or more in which no operation on the store succeeded. */
    private void pauses(int base) {
        for (Outages.Pause pause : Outages.of(outcome).atLeast(PAUSE_SHOWN_NANOS)) {
            String caption = "no reply for " + seconds(pause.nanos());
            svg.append(rect("pause", pause.fromNanos(), pause.untilNanos(), base + 3, 5, caption));
        }
    }

    private void latency() {
        title("latency");
        for (long nanos = 1_000_000; nanos <= MAX_LATENCY_NANOS; nanos *= 10) {
            double at = latencyY(nanos);
            svg.append(line("level", LEFT, at, LEFT + plotWidth, at));
            String label = nanos < 1_000_000_000 ? nanos / 1_000_000 + " ms" : nanos / 1_000_000_000 + " s";
            svg.append(text("label", LEFT - 10, at + 4, label));
        }
        svg.append(curve("worst", bucket -> bucket.latency(100)));
        svg.append(curve("p99", bucket -> bucket.latency(99)));
        svg.append(curve("p50", bucket -> bucket.latency(50)));
        y += LATENCY_HEIGHT;
    }

    /** Draws a line through the buckets, with gaps for those without replies. */
    private String curve(String name, ToLongFunction<Bucket> latency) {
        StringBuilder path = new StringBuilder();
        boolean pen = false;
        for (int i = 0; i < buckets.all().size(); i++) {
            Bucket bucket = buckets.all().get(i);
            if (bucket.succeeded() == 0) {
                pen = false;
                continue;
            }
            double x = x(Math.min(outcome.endNanos(), i * buckets.bucketNanos() + buckets.bucketNanos() / 2));
            path.append("%s%.1f %.1f".formatted(pen ? "L" : "M", x, latencyY(latency.applyAsLong(bucket))));
            if (!pen) {
                path.append("h0.1"); // Makes an isolated point visible.
            }
            pen = true;
        }
        return "<path class=\"curve " + name + "\" d=\"" + path + "\"/>";
    }

    private double latencyY(long nanos) {
        double bounded = (double) Math.min(MAX_LATENCY_NANOS, Math.max(MIN_LATENCY_NANOS, nanos));
        double share = Math.log(bounded / MIN_LATENCY_NANOS) / Math.log((double) MAX_LATENCY_NANOS / MIN_LATENCY_NANOS);
        return y + LATENCY_HEIGHT * (1 - share);
    }

    private void title(String title) {
        svg.append(text("title", LEFT, y - 9, title));
    }

    private double x(long nanos) {
        return LEFT + plotWidth * (double) nanos / outcome.endNanos();
    }

    private String rect(String name, long fromNanos, long untilNanos, double top, double height, String caption) {
        double from = x(Math.min(fromNanos, outcome.endNanos()));
        double width = Math.max(1, x(Math.min(untilNanos, outcome.endNanos())) - from);
        String shape = "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" rx=\"%s\""
                .formatted(name, from, top, width, height, name.startsWith("band") ? "0" : "2");
        return caption.isEmpty() ? shape + "/>" : shape + "><title>" + ReportPage.escaped(caption) + "</title></rect>";
    }

    private static String line(String name, double x1, double y1, double x2, double y2) {
        return "<line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>".formatted(name, x1, y1, x2, y2);
    }

    private static String text(String name, double x, double y, String caption) {
        return "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>".formatted(name, x, y, ReportPage.escaped(caption));
    }

    /** Rounds {@code value} up to the next of 1, 2, 4, 6, 8, 10, 20, 40, ... */
    static double niceAbove(double value) {
        double power = Math.pow(10, Math.floor(Math.log10(value)));
        for (double factor : new double[] {1, 2, 4, 6, 8}) {
            if (factor * power >= value) {
                return factor * power;
            }
        }
        return 10 * power;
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
        return "%.1f s".formatted(Duration.ofNanos(nanos).toMillis() / 1000.0);
    }
}
