package org.uitto.replicated.internal.part;

import java.util.Collections;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Counts the live queries of one process. Thread-safe. */
public final class LiveQueryCounters {
    /**
     * The counts of one class of procedures.
     *
     * @param queries the distinct ones that have subscribers now
     * @param runs those that have returned a result
     * @param unchangedRuns those of them whose result was equal to the one before
     * @param nanos the time of the runs on their replicas
     */
    public record OfProcedure(
            LongAdder queries, LongAdder subscribers, LongAdder runs, LongAdder unchangedRuns, LongAdder nanos) {}

    /** The time for which the first query in the queue had waited for its read, at the last check. */
    public final AtomicLong queueAgeNanos = new AtomicLong();

    /** The number of times that queries were read again, because their session had ended or had lost a notice. */
    public final LongAdder lostSessions = new LongAdder();

    private final Map<String, OfProcedure> byProcedure = new ConcurrentHashMap<>();

    public OfProcedure ofProcedure(String className) {
        return byProcedure.computeIfAbsent(
                className,
                _ -> new OfProcedure(
                        new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder()));
    }

    /** Returns a live view of the procedures that were watched, by class name. */
    public Map<String, OfProcedure> procedures() {
        return Collections.unmodifiableMap(byProcedure);
    }
}
