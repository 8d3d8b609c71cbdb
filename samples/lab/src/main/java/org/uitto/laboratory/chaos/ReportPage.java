package org.uitto.laboratory.chaos;

import static org.uitto.laboratory.internal.chart.Chart.escaped;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import org.uitto.laboratory.chaos.ClusterObserver.NodeState;
import org.uitto.testkit.internal.history.Operation.Outcome;

/** A self-contained HTML report of a run: the verdict, key figures, the timeline and every fault. */
final class ReportPage {
    private ReportPage() {}

    static String of(RunOutcome run) {
        try (InputStream template = ReportPage.class.getResourceAsStream("report.html")) {
            String page = new String(
                    Objects.requireNonNull(template, "report.html is missing in the jar")
                            .readAllBytes(),
                    StandardCharsets.UTF_8);
            return page.replace("{verdict-class}", run.isOk() ? "good" : "bad")
                    .replace("{verdict}", run.isOk() ? "No violation" : "Violated")
                    .replace("{subject}", subject(run))
                    .replace("{tiles}", tiles(run))
                    .replace("{checks}", checks(run))
                    .replace("{timeline}", Timeline.of(run))
                    .replace("{faults}", faults(run))
                    .replace("{skipped}", skipped(run));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the report template", e);
        }
    }

    private static String subject(RunOutcome run) {
        return run.nodes().size() + " nodes, " + Timeline.seconds(run.endNanos()) + ", seed "
                + run.plan().seed();
    }

    private static String tiles(RunOutcome run) {
        long leaderships = run.seen().stream()
                .filter(seen -> seen.part() == NodeState.LEADER)
                .map(seen -> seen.node() + seen.term())
                .distinct()
                .count();
        return tile(
                        "operations",
                        String.format(
                                Locale.ROOT,
                                "%,d",
                                run.store().size() + run.counter().size()),
                        "")
                + tile("acknowledged", String.format(Locale.ROOT, "%,d", run.count(Outcome.OK)), "answered")
                + tile("failed", String.format(Locale.ROOT, "%,d", run.count(Outcome.FAIL)), "failed")
                + tile("unknown outcome", String.format(Locale.ROOT, "%,d", run.count(Outcome.UNKNOWN)), "unknown")
                + tile("faults", String.valueOf(run.faults().size()), "")
                + tile("leaderships", String.valueOf(leaderships), "leader")
                + tile("longest outage", Timeline.seconds(Outages.of(run).longestNanos()), "pause");
    }

    private static String tile(String label, String value, String colour) {
        String key = colour.isEmpty() ? "" : "<i class=\"key " + colour + "\"></i>";
        return "<div class=\"tile\"><b>" + value + "</b><span>" + key + label + "</span></div>";
    }

    private static String checks(RunOutcome run) {
        return run.checks().stream()
                .map(check -> "<li class=\"" + (check.isOk() ? "good" : "bad") + "\"><b>" + escaped(check.name())
                        + "</b> " + escaped(check.detail()) + "</li>")
                .collect(Collectors.joining());
    }

    private static String faults(RunOutcome run) {
        Outages pauses = Outages.of(run);
        return run.faults().stream()
                .map(fault -> "<tr><td>" + Timeline.seconds(fault.beginNanos()) + "</td><td><i class=\"key "
                        + Timeline.family(fault.nemesis()) + "\"></i>" + fault.nemesis() + "</td><td class=\"wide\">"
                        + escaped(fault.description()) + "</td><td>"
                        + Timeline.seconds(fault.endNanos() - fault.beginNanos()) + "</td><td>"
                        + Timeline.seconds(fault.healthyNanos() - fault.endNanos()) + "</td><td>"
                        + Timeline.seconds(pauses.longestNanos(fault.beginNanos(), fault.healthyNanos()))
                        + "</td></tr>")
                .collect(Collectors.joining("\n"));
    }

    private static String skipped(RunOutcome run) {
        return run.skipped().isEmpty()
                ? ""
                : "<p class=\"note\">Skipped, because this machine does not support them: "
                        + run.skipped().entrySet().stream()
                                .map(each -> each.getKey() + " (" + escaped(each.getValue()) + ")")
                                .collect(Collectors.joining("; "))
                        + ".</p>";
    }
}
