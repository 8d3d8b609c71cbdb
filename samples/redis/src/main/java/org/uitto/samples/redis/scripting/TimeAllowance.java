package org.uitto.samples.redis.scripting;

import java.time.Duration;

/**
 * Shortens the time limit after a script has exceeded it. Otherwise, a few clients that send the same endless script would block the
 * leader for several limits in a row, and the requests of other clients would time out.
 */
final class TimeAllowance {
    /** Right after a timeout, scripts get the limit divided by this. They then regain it as time passes. */
    private static final int REDUCTION = 25;

    private boolean hasTimedOut;
    private long lastTimeoutNanos;

    /** Returns the limits for the next script. */
    ScriptLimits next(ScriptLimits limits) {
        if (!hasTimedOut) {
            return limits;
        }
        long nanos = Math.max(limits.time().toNanos() / REDUCTION, System.nanoTime() - lastTimeoutNanos);
        return nanos >= limits.time().toNanos()
                ? limits
                : new ScriptLimits(Duration.ofNanos(nanos), limits.memoryBytes());
    }

    void onTimeout() {
        hasTimedOut = true;
        lastTimeoutNanos = System.nanoTime();
    }
}
