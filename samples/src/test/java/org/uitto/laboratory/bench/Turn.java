package org.uitto.laboratory.bench;

import static org.uitto.laboratory.bench.Performance.median;

import java.util.List;
import java.util.Locale;

/** The result of running one load on one system for a few seconds. At a fixed rate, latency counts from the time at which a call was due. */
record Turn(double perSecond, double p50Millis, double p99Millis, long failedCount) {
    /** Returns the medians of the figures, and the sum of the failures. */
    static Turn summaryOf(List<Turn> all) {
        return new Turn(
                median(all, Turn::perSecond),
                median(all, Turn::p50Millis),
                median(all, Turn::p99Millis),
                all.stream().mapToLong(Turn::failedCount).sum());
    }

    String figures() {
        return String.format(Locale.ROOT, "%,.0f/s (%.1f / %.1f ms)", perSecond, p50Millis, p99Millis);
    }
}
