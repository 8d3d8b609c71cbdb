package org.uitto.laboratory.demo;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The result of a demo.
 *
 * @param violations the violated properties; empty on success
 * @param counter the final value
 * @param orderChecked the number of replies that were checked against the order of their commands
 */
record DemoResult(
        List<String> violations,
        OutcomeRecorder.Counts counts,
        long counter,
        List<Duration> failovers,
        long orderChecked) {
    DemoResult {
        violations = List.copyOf(violations);
        failovers = List.copyOf(failovers);
    }

    /** Checks the counter against the outcomes in {@code tally}. */
    static DemoResult of(OutcomeRecorder tally, long counter, boolean replicasAgree) {
        OutcomeRecorder.Counts counts = tally.counts();
        List<String> violations = new ArrayList<>(tally.contradiction().stream().toList());
        if (counter < counts.acknowledged()) {
            violations.add("acknowledged additions are missing");
        } else if (counter > counts.acknowledged() + counts.unknown()) {
            violations.add("the counter exceeds the number of possible additions");
        }
        tally.order().violation().ifPresent(violations::add);
        if (!replicasAgree) {
            violations.add("the replicas differ");
        }
        return new DemoResult(
                violations, counts, counter, tally.failovers(), tally.order().checked());
    }

    /** Checks that the counter was incremented exactly {@code total} times, without any failure. */
    static DemoResult exactly(long total, OutcomeRecorder tally, long counter, boolean replicasAgree) {
        DemoResult verdict = of(tally, counter, replicasAgree);
        List<String> violations = new ArrayList<>(verdict.violations());
        if (counter != total || verdict.counts().acknowledged() != total) {
            violations.add("expected " + total + " additions, each acknowledged and counted once");
        }
        return new DemoResult(violations, verdict.counts(), counter, verdict.failovers(), verdict.orderChecked());
    }

    boolean isOk() {
        return violations.isEmpty();
    }

    /** Returns the verdict line, for people and scripts. */
    @Override
    public String toString() {
        List<Duration> sorted = new ArrayList<>(failovers);
        Collections.sort(sorted);
        Duration median = sorted.isEmpty() ? Duration.ZERO : sorted.get((sorted.size() - 1) / 2);
        Duration longest = sorted.isEmpty() ? Duration.ZERO : sorted.get(sorted.size() - 1);
        return "verdict: " + (isOk() ? "ok" : "violated")
                + " acknowledged=" + counts.acknowledged()
                + " unknown=" + counts.unknown()
                + " counter=" + counter
                + " failovers=" + failovers.size()
                + " failover-p50-ms=" + median.toMillis()
                + " failover-max-ms=" + longest.toMillis()
                + " order-checked=" + orderChecked
                + (isOk() ? "" : " because=\"" + String.join("; ", violations) + "\"");
    }
}
