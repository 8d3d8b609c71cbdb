package org.uitto.laboratory.bench;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import org.uitto.laboratory.internal.chart.Axis;
import org.uitto.laboratory.internal.chart.Chart;

/** A self-contained HTML page with charts of latency against throughput, and the underlying figures. */
final class BenchReport {
    /**
     * The result of one configuration.
     *
     * @param system the measured system
     * @param operation such as "write"
     * @param perSecond the throughput
     * @param serverCpuMillis the CPU time of all nodes per 1,000 replies
     * @param clientCpuMillis the CPU time of the client per 1,000 replies
     * @param work the nodes' GC and disk activity, if known
     */
    record Point(
            String system,
            String operation,
            int payloadBytes,
            int inFlight,
            double perSecond,
            double p50Micros,
            double p99Micros,
            double p999Micros,
            double serverCpuMillis,
            double clientCpuMillis,
            Optional<NodeWork> work) {
        private String curve() {
            return system + ", " + operation + (payloadBytes > 0 ? " of " + payloadBytes + " bytes" : "");
        }
    }

    /**
     * The GC and disk activity of all nodes together.
     *
     * @param gcPauseMillis the GC pause time per second
     * @param fsyncs the number of log fsyncs per 1,000 replies
     */
    record NodeWork(double gcPauseMillis, double fsyncs) {}

    private static final int WIDTH = 640;
    private static final int HEIGHT = 320;

    private final Map<String, List<Point>> curves = new LinkedHashMap<>();

    BenchReport(List<Point> points) {
        points.forEach(point ->
                curves.computeIfAbsent(point.curve(), _ -> new ArrayList<>()).add(point));
    }

    /** Parses a line of the multi-system harness; empty if it is not a throughput result. */
    static Optional<Point> ofPeer(String line) throws JsonProcessingException {
        JsonNode peer = new ObjectMapper().readTree(line);
        if (!peer.hasNonNull("ops_per_s")) {
            return Optional.empty();
        }
        return Optional.of(new Point(
                peer.path("peer").asText(),
                peer.path("op").asText(),
                peer.path("op").asText().equals("read")
                        ? 0
                        : peer.path("payload").asInt(),
                peer.path("c").asInt(),
                peer.path("ops_per_s").asDouble(),
                peer.path("p50_us").asDouble(),
                peer.path("p99_us").asDouble(),
                peer.path("p999_us").asDouble(),
                peer.path("server_cpu_s_per_kop").asDouble() * 1000,
                peer.path("client_cpu_s_per_kop").asDouble() * 1000,
                Optional.empty()));
    }

    /** Renders the page. */
    String html() {
        StringBuilder page = new StringBuilder();
        page.append("<!DOCTYPE html>\n"
                        + "<html lang=\"en\"><head><meta charset=\"utf-8\"><title>Uitto: throughput and"
                        + " latency</title>\n")
                .append("<style>body{font-family:sans-serif;margin:2em}table{border-collapse:collapse}")
                .append("td,th{border:1px solid #bbb;padding:.2em"
                        + " .6em;text-align:right}td:first-child{text-align:left}")
                .append(Chart.STYLE)
                .append("</style></head><body>\n<h1>Throughput and latency</h1>\n")
                .append(
                        "<p>Closed loop: each point is labeled with its number of commands in flight. Both axes are logarithmic.</p>\n");
        Axis throughput = Axis.enclosing(all().stream().mapToDouble(Point::perSecond));
        Chart chart = new Chart(throughput, WIDTH, tick -> Chart.number(tick) + "/s");
        panel(chart, "Median latency, ms", Point::p50Micros);
        panel(chart, "99th percentile of latency, ms", Point::p99Micros);
        page.append(chart.element("role='img'", ""));
        page.append(table()).append("</body></html>\n");
        return page.toString();
    }

    private String table() {
        StringBuilder table = new StringBuilder(
                "<table><tr><th>curve</th><th>in flight</th><th>per second</th><th>p50 ms</th><th>p99 ms</th><th>p99.9"
                        + " ms</th><th>server CPU ms per 1,000</th><th>client CPU ms per 1,000</th><th>fsyncs per 1,000</th><th>GC pauses ms per s</th></tr>\n");
        curves.forEach((curve, points) -> points.forEach(point -> table.append(String.format(
                Locale.ROOT,
                "<tr><td>%s</td><td>%d</td><td>%,.0f</td><td>%.2f</td><td>%.2f</td><td>%.2f</td><td>%.2f</td><td>%.2f</td><td>%s</td><td>%s</td></tr>%n",
                Chart.escaped(curve),
                point.inFlight(),
                point.perSecond(),
                point.p50Micros() / 1e3,
                point.p99Micros() / 1e3,
                point.p999Micros() / 1e3,
                point.serverCpuMillis(),
                point.clientCpuMillis(),
                point.work().map(work -> number(work.fsyncs(), 2)).orElse(""),
                point.work().map(work -> number(work.gcPauseMillis(), 1)).orElse("")))));
        return table.append("</table>\n").toString();
    }

    private void panel(Chart chart, String title, ToDoubleFunction<Point> latencyMicros) {
        Map<String, List<Chart.Point>> lines = new LinkedHashMap<>();
        for (Point point : all()) {
            String caption = point.inFlight() + " in flight: " + number(point.perSecond(), 0) + "/s";
            lines.computeIfAbsent(point.curve(), _ -> new ArrayList<>())
                    .add(new Chart.Point(point.perSecond(), latencyMicros.applyAsDouble(point) / 1e3, caption));
        }
        Axis millis = Axis.enclosing(all().stream().mapToDouble(latencyMicros).map(micros -> micros / 1e3));
        chart.lines(title, HEIGHT, millis, lines);
    }

    private List<Point> all() {
        return curves.values().stream().flatMap(List::stream).toList();
    }

    private static String number(double value, int digits) {
        return String.format(Locale.ROOT, "%,." + digits + "f", value);
    }
}
