package org.uitto.laboratory.chaos;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.uitto.testkit.internal.history.Operation;

/**
 * The operations of a run, grouped by completion time into intervals of equal length.
 *
 * @param bucketNanos the length of each interval
 */
record TimeBuckets(long bucketNanos, List<Bucket> all) {
    private static final int MAX_BUCKETS = 1800;
    private static final long SECOND_NANOS = 1_000_000_000L;

    /**
     * One interval.
     *
     * @param operations those that completed in it
     */
    record Bucket(List<Operation<?, ?>> operations) {
        int count(Operation.Outcome outcome) {
            return (int) with(outcome).count();
        }

        /** Returns a latency percentile in nanoseconds. At least one operation must have succeeded. */
        long latency(double percent) {
            long[] sorted = with(Operation.Outcome.OK)
                    .mapToLong(operation -> operation.returnNanos() - operation.callNanos())
                    .sorted()
                    .toArray();
            return sorted[(int) Math.ceil(sorted.length * percent / 100) - 1];
        }

        private Stream<Operation<?, ?>> with(Operation.Outcome outcome) {
            return operations.stream().filter(operation -> operation.outcome() == outcome);
        }
    }

    /** Uses intervals of one second, or longer ones for a long run. */
    static TimeBuckets of(RunOutcome outcome) {
        long seconds = outcome.endNanos() / SECOND_NANOS + 1;
        long bucketNanos = SECOND_NANOS * ((seconds + MAX_BUCKETS - 1) / MAX_BUCKETS);
        int count = (int) (outcome.endNanos() / bucketNanos) + 1;
        List<Bucket> all = Stream.generate(() -> new Bucket(new ArrayList<>()))
                .limit(count)
                .toList();
        Stream.concat(outcome.store().stream(), outcome.counter().stream())
                .filter(operation -> operation.returnNanos() < outcome.endNanos())
                .forEach(operation -> all.get((int) (operation.returnNanos() / bucketNanos))
                        .operations()
                        .add(operation));
        return new TimeBuckets(bucketNanos, all);
    }
}
