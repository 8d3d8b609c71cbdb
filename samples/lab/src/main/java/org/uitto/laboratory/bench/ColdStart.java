package org.uitto.laboratory.bench;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** Counts the replies in the first 5, 10 and 30 seconds of load on a new cluster. Thread-safe. */
final class ColdStart {
    private static final List<Duration> PERIODS =
            List.of(Duration.ofSeconds(5), Duration.ofSeconds(10), Duration.ofSeconds(30));

    private final AtomicLongArray replies = new AtomicLongArray(PERIODS.size());
    private final LongSupplier clockNanos;
    private final long startNanos;

    /** Starts the periods now. */
    ColdStart(LongSupplier clockNanos) {
        this.clockNanos = clockNanos;
        this.startNanos = clockNanos.getAsLong();
    }

    /** Counts a reply that arrives now. */
    void onReply() {
        long elapsedNanos = clockNanos.getAsLong() - startNanos;
        for (int i = 0; i < PERIODS.size(); i++) {
            if (elapsedNanos < PERIODS.get(i).toNanos()) {
                replies.incrementAndGet(i);
            }
        }
    }

    /** Returns the replies per second by the period's length in seconds, for the periods that fit in {@code load}. */
    Map<Long, Long> ratesWithin(Duration load) {
        Map<Long, Long> rates = new LinkedHashMap<>();
        for (int i = 0; i < PERIODS.size() && PERIODS.get(i).compareTo(load) <= 0; i++) {
            long seconds = PERIODS.get(i).toSeconds();
            rates.put(seconds, Math.round((double) replies.get(i) / seconds));
        }
        return rates;
    }

    /** Formats {@code rates} as a line below the table. */
    static String describe(int inFlight, Map<Long, Long> rates) {
        return rates.entrySet().stream()
                .map(rate -> rate.getValue() + " in the first " + rate.getKey() + " s")
                .collect(Collectors.joining(", ", "Cold start with " + inFlight + " in flight, per second: ", "."));
    }
}
