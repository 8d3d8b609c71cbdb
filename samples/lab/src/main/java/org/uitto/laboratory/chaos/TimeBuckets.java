package org.uitto.laboratory.chaos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.uitto.testkit.Operation;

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
     * @param latencies the sorted latencies of its successful operations, in nanoseconds
     * @param failed the number of operations that had no effect
     * @param unknown the number of operations with an unknown outcome
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Bucket(long[] latencies, int failed, int unknown) {
        int succeeded() {
            return latencies.length;
        }

        /** Returns a latency percentile; 0 if no operation succeeded. */
        long latency(double percent) {
            int rank = (int) Math.ceil(latencies.length * percent / 100);
            return latencies.length == 0 ? 0 : latencies[Math.max(0, rank - 1)];
        }
    }

    /** Uses intervals of one second, or longer ones for a long run. */
    static TimeBuckets of(RunOutcome outcome) {
        long seconds = outcome.endNanos() / SECOND_NANOS + 1;
        long bucketNanos = SECOND_NANOS * ((seconds + MAX_BUCKETS - 1) / MAX_BUCKETS);
        int count = (int) (outcome.endNanos() / bucketNanos) + 1;
        List<List<Long>> latencies = new ArrayList<>();
        int[] failed = new int[count];
        int[] unknown = new int[count];
        for (int i = 0; i < count; i++) {
            latencies.add(new ArrayList<>());
        }
        Stream.concat(outcome.store().stream(), outcome.counter().stream())
                .filter(operation -> operation.returnNanos() < outcome.endNanos())
                .forEach(operation -> {
                    int at = (int) (operation.returnNanos() / bucketNanos);
                    if (operation.outcome() == Operation.Outcome.OK) {
                        latencies.get(at).add(operation.returnNanos() - operation.callNanos());
                    } else if (operation.outcome() == Operation.Outcome.FAIL) {
                        failed[at]++;
                    } else {
                        unknown[at]++;
                    }
                });
        List<Bucket> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long[] sorted = latencies.get(i).stream().mapToLong(Long::longValue).toArray();
            Arrays.sort(sorted);
            all.add(new Bucket(sorted, failed[i], unknown[i]));
        }
        return new TimeBuckets(bucketNanos, all);
    }
}
