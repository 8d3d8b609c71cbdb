package org.uitto.laboratory.bench;

import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Recorder;
import org.uitto.laboratory.cluster.ClosedLoopLoadGenerator;

/** Records reply latencies until it is closed, and counts all failures. */
final class Latencies<Reply> implements ClosedLoopLoadGenerator.Listener<Reply> {
    final Recorder nanos = new Recorder(3);
    final LongAdder errors = new LongAdder();
    volatile boolean closed;
    private volatile boolean hasResult;
    private final Runnable replyCallback;

    Latencies() {
        this(() -> {});
    }

    /** Creates a recorder that also runs {@code replyCallback} for each recorded reply. */
    Latencies(Runnable replyCallback) {
        this.replyCallback = replyCallback;
    }

    /** Returns whether any command has completed. */
    boolean hasResult() {
        return hasResult;
    }

    @Override
    public void onReply(long sentNanos, Reply reply) {
        if (!closed) {
            nanos.recordValue(System.nanoTime() - sentNanos);
            replyCallback.run();
        }
        hasResult = true;
    }

    @Override
    public void onFailure(long sentNanos, Throwable failure) {
        errors.increment();
        hasResult = true;
    }
}
