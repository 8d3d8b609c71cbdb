package org.uitto.samples.etcd.metrics;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;

/** A histogram with the buckets of etcd's disk metrics, which double from 1 ms to 8.192 s. Thread-safe. */
public final class LatencyHistogram {
    private static final int BOUND_COUNT = 14;
    private static final long FIRST_BOUND_NANOS = 1_000_000;

    private final AtomicLongArray counts = new AtomicLongArray(BOUND_COUNT + 1);
    private final LongAdder sumNanos = new LongAdder();

    /** Adds one observation. */
    public void record(long nanos) {
        int bucket = 0;
        while (bucket < BOUND_COUNT && nanos > FIRST_BOUND_NANOS << bucket) {
            bucket++;
        }
        counts.incrementAndGet(bucket);
        sumNanos.add(nanos);
    }

    void writeTo(Exposition out, String name, String labels) {
        long count = 0;
        for (int bucket = 0; bucket <= BOUND_COUNT; bucket++) {
            count += counts.get(bucket);
            String bound = bucket == BOUND_COUNT ? "+Inf" : String.valueOf((FIRST_BOUND_NANOS << bucket) / 1e9);
            out.sample(name + "_bucket", labels + (labels.isEmpty() ? "" : ",") + "le=\"" + bound + "\"", count);
        }
        out.sample(name + "_sum", labels, sumNanos.sum() / 1e9);
        out.sample(name + "_count", labels, count);
    }
}
