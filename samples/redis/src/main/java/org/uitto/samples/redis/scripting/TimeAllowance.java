package org.uitto.samples.redis.scripting;

import java.lang.ref.WeakReference;
import java.time.Duration;
import org.uitto.samples.redis.commands.ExecutionContext;
import org.uitto.samples.redis.protocol.RedisError;

/**
 * Shortens the time limit after a script has exceeded it. Otherwise, a few clients that send the same endless script would block the
 * leader for several limits in a row, and cost it the leadership.
 */
@SuppressWarnings("ReferenceEquality") // A batch is identified by its context.
final class TimeAllowance {
    /** Right after a timeout, scripts get the limit divided by this. They then regain it as time passes. */
    private static final int REDUCTION = 25;

    private static final int MAX_TIMEOUTS_PER_BATCH = 8;

    private WeakReference<ExecutionContext> batch = new WeakReference<>(null);
    private int timeoutsInBatch;
    private long lastTimeoutNanos;

    /**
     * Returns the limits for the next script of a batch.
     *
     * @throws RedisError if too many scripts of this batch have timed out
     */
    ScriptLimits next(ScriptLimits limits, ExecutionContext context) {
        if (timeoutsInBatch == 0) {
            return limits;
        } else if (timeoutsInBatch >= MAX_TIMEOUTS_PER_BATCH && batch.get() == context) {
            throw new RedisError(
                    "BUSY Several scripts have just exceeded the time limit, so this one was not run. Try again.");
        }
        long nanos = Math.max(limits.time().toNanos() / REDUCTION, System.nanoTime() - lastTimeoutNanos);
        return nanos >= limits.time().toNanos()
                ? limits
                : new ScriptLimits(Duration.ofNanos(nanos), limits.memoryBytes());
    }

    void onTimeout(ExecutionContext context) {
        timeoutsInBatch = batch.get() == context ? timeoutsInBatch + 1 : 1;
        batch = new WeakReference<>(context);
        lastTimeoutNanos = System.nanoTime();
    }
}
