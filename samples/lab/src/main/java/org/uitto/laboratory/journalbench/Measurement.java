package org.uitto.laboratory.journalbench;

import java.time.Duration;
import org.HdrHistogram.Histogram;

/**
 * The result of one run.
 *
 * @param latencyNanos of each event, from submission until it was durable
 * @param lasted the duration of the run
 * @param cpu the CPU time of the whole process during the run
 */
public record Measurement(Histogram latencyNanos, Duration lasted, Duration cpu) {
    double eventsPerSecond() {
        return latencyNanos.getTotalCount() / (lasted.toNanos() / 1e9);
    }

    double cpuMicrosPerEvent() {
        return cpu.toNanos() / 1e3 / latencyNanos.getTotalCount();
    }

    double micros(double percentile) {
        return latencyNanos.getValueAtPercentile(percentile) / 1e3;
    }
}
