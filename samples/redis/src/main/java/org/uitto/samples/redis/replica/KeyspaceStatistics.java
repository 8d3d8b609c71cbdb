package org.uitto.samples.redis.replica;

import java.util.concurrent.atomic.LongAdder;

/** The counters of the commands that this node has executed as leader. Thread-safe. */
public record KeyspaceStatistics(LongAdder hits, LongAdder misses, LongAdder expiredKeys) {
    public KeyspaceStatistics() {
        this(new LongAdder(), new LongAdder(), new LongAdder());
    }

    public void reset() {
        hits.reset();
        misses.reset();
        expiredKeys.reset();
    }
}
