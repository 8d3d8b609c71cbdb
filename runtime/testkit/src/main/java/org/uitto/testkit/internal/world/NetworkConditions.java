package org.uitto.testkit.internal.world;

import java.time.Duration;
import org.uitto.testkit.SeededRandom;

/**
 * The delays and faults of messages that no partition blocks. Each message gets its own delay, so a wide range causes
 * reordering.
 *
 * @param minDelayNanos the minimum delay
 * @param maxDelayNanos the maximum delay, apart from slow messages
 * @param loss the probability that a message is lost
 * @param duplication the probability that a message arrives twice
 * @param slowness the probability that a message is slow
 * @param slowDelayNanos the maximum additional delay of a slow message
 */
public record NetworkConditions(
        long minDelayNanos, long maxDelayNanos, double loss, double duplication, double slowness, long slowDelayNanos) {
    private static final long MICROSECOND = 1_000;
    private static final long MILLISECOND = 1_000_000;

    public NetworkConditions {
        if (minDelayNanos < 0 || maxDelayNanos < minDelayNanos || slowDelayNanos < 0) {
            throw new IllegalArgumentException("Invalid message delays: minimum " + minDelayNanos + " ns, maximum "
                    + maxDelayNanos + " ns, extra delay " + slowDelayNanos
                    + " ns. None may be negative, and the minimum must not exceed the maximum");
        }
        requireProbability("loss", loss);
        requireProbability("duplication", duplication);
        requireProbability("slowness", slowness);
    }

    /** Returns a healthy network, in which every message arrives once, after 0.1 to 0.5 ms. */
    public static NetworkConditions calm() {
        return new NetworkConditions(100 * MICROSECOND, 500 * MICROSECOND, 0, 0, 0, 0);
    }

    /**
     * Returns random conditions. Each kind of fault is absent in about half of the runs and mild or severe in the
     * others, because all kinds at once hide bugs that one kind would expose.
     */
    public static NetworkConditions drawn(SeededRandom random) {
        long minDelayNanos = random.between(10 * MICROSECOND, MILLISECOND);
        long spreadNanos =
                random.chance(0.5) ? random.between(0, MILLISECOND) : random.between(MILLISECOND, 30 * MILLISECOND);
        return new NetworkConditions(
                minDelayNanos,
                minDelayNanos + spreadNanos,
                randomProbability(random, 0.2),
                randomProbability(random, 0.1),
                randomProbability(random, 0.05),
                random.between(10 * MILLISECOND, Duration.ofSeconds(1).toNanos()));
    }

    /** Returns a copy with the given range of delays. */
    public NetworkConditions withDelay(Duration min, Duration max) {
        return new NetworkConditions(min.toNanos(), max.toNanos(), loss, duplication, slowness, slowDelayNanos);
    }

    /** Returns a copy with a tenth of the probabilities of loss, duplication and slowness. */
    public NetworkConditions milder() {
        return new NetworkConditions(
                minDelayNanos, maxDelayNanos, loss / 10, duplication / 10, slowness / 10, slowDelayNanos);
    }

    private static double randomProbability(SeededRandom random, double worst) {
        boolean present = random.chance(0.5);
        double share = random.below(1_000) / 1_000.0;
        return present ? worst * share * share : 0;
    }

    private static void requireProbability(String name, double value) {
        if (!(value >= 0 && value <= 1)) {
            throw new IllegalArgumentException("The probability of " + name + " must be from 0 to 1, not " + value);
        }
    }
}
