package org.uitto.testkit.internal.world;

import java.time.Duration;
import org.uitto.testkit.SeededRandom;

/**
 * The latency and failure rate of a simulated disk.
 *
 * @param minSyncNanos the minimum time until a write is durable
 * @param maxSyncNanos the maximum time, apart from latency spikes
 * @param hiccup the probability of a latency spike
 * @param hiccupNanos the maximum additional delay of a spike
 * @param failure the probability that a sync fails
 */
public record DiskConditions(long minSyncNanos, long maxSyncNanos, double hiccup, long hiccupNanos, double failure) {
    private static final long MICROSECOND = 1_000;
    private static final long MILLISECOND = 1_000_000;

    public DiskConditions {
        if (minSyncNanos < 0 || maxSyncNanos < minSyncNanos || hiccupNanos < 0) {
            throw new IllegalArgumentException("Invalid fsync times: minimum " + minSyncNanos + " ns, maximum "
                    + maxSyncNanos + " ns, extra delay " + hiccupNanos
                    + " ns. None may be negative, and the minimum must not exceed the maximum");
        }
        if (!(hiccup >= 0 && hiccup <= 1) || !(failure >= 0 && failure <= 1)) {
            throw new IllegalArgumentException(
                    "The probabilities of a slow and of a failed fsync must be from 0 to 1, not " + hiccup + " and "
                            + failure);
        }
    }

    /** Returns a healthy disk, on which each sync takes 0.1 to 0.3 ms. */
    public static DiskConditions calm() {
        return new DiskConditions(100 * MICROSECOND, 300 * MICROSECOND, 0, 0, 0);
    }

    /** Returns random conditions: fast or slow, with latency spikes in half of the runs, and without failures. */
    public static DiskConditions drawn(SeededRandom random) {
        long minNanos = random.between(20 * MICROSECOND, MILLISECOND);
        long spreadNanos =
                random.chance(0.5) ? random.between(0, MILLISECOND) : random.between(MILLISECOND, 20 * MILLISECOND);
        double hiccup = random.chance(0.5) ? random.below(50) / 1_000.0 : 0;
        return new DiskConditions(
                minNanos,
                minNanos + spreadNanos,
                hiccup,
                random.between(10 * MILLISECOND, Duration.ofMillis(500).toNanos()),
                0);
    }

    /** Returns a copy with the given probability that a sync fails. */
    public DiskConditions withFailure(double probability) {
        return new DiskConditions(minSyncNanos, maxSyncNanos, hiccup, hiccupNanos, probability);
    }

    /** Returns a copy that is {@code factor} times slower. */
    public DiskConditions slowedBy(int factor) {
        return new DiskConditions(minSyncNanos * factor, maxSyncNanos * factor, hiccup, hiccupNanos * factor, failure);
    }
}
