package org.uitto.laboratory.bench;

import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Recorder;
import org.uitto.laboratory.cluster.ClosedLoop;

/** How long each answer took until it is closed, and how many failures there were in all. */
final class Latencies<Reply> implements ClosedLoop.Listener<Reply> {
    final Recorder nanos = new Recorder(3);
    final LongAdder errors = new LongAdder();
    volatile boolean closed;
    private volatile boolean begun;

    /** Whether any command has ended. */
    boolean hasBegun() {
        return begun;
    }

    @Override
    public void onReply(long sentNanos, Reply reply) {
        if (!closed) {
            nanos.recordValue(System.nanoTime() - sentNanos);
        }
        begun = true;
    }

    @Override
    public void onFailure(long sentNanos, Throwable failure) {
        errors.increment();
        begun = true;
    }
}
