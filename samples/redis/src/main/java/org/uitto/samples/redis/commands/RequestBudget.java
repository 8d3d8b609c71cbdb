package org.uitto.samples.redis.commands;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Limits the time and the heap of one command or transaction. A command reports here if its arguments can multiply its cost. Only the
 * leader has limits, because a replay must not fail. Not thread-safe.
 */
public final class RequestBudget {
    /** The heap for one request. It exceeds the size limit of the store. */
    public static final long MAX_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 6, 1900L * 1024 * 1024);

    /** The estimated heap of an element in a reply or a collection that is being built. */
    static final int ELEMENT_BYTES = 64;

    private static final int STEPS_PER_CHECK = 16 * 1024;

    private final BatchTimer timer;
    private long maxMillis = Long.MAX_VALUE;
    private long maxBytes = Long.MAX_VALUE;
    private long startNanos = System.nanoTime();
    private long steps;
    private long reservedBytes;
    private @Nullable Runnable scriptCheck;

    RequestBudget(BatchTimer timer) {
        this.timer = timer;
    }

    public RequestBudget limit(Duration time, long bytes) {
        maxMillis = time.toMillis();
        maxBytes = bytes;
        return this;
    }

    void startRequest() {
        startNanos = System.nanoTime();
        reservedBytes = 0;
    }

    /** Sets the check of the running script's time limit, which replaces that of the request; null when the script ends. */
    public void useScriptCheck(@Nullable Runnable check) {
        scriptCheck = check;
    }

    /** Reports work on this many elements or bytes. */
    void step(long count) {
        steps += count;
        if (steps > STEPS_PER_CHECK) {
            steps = 0;
            checkTime();
        }
    }

    void checkTime() {
        timer.releaseEventLoopIfSlow();
        if (scriptCheck != null) {
            scriptCheck.run();
        } else if (Duration.ofNanos(System.nanoTime() - startNanos).toMillis() > maxMillis) {
            throw timer.refuse("ERR The request exceeded the time limit of "
                    + maxMillis
                    + " ms and had no effect. Split it into smaller ones.");
        }
    }

    /** Reports memory that the request is about to use. */
    void reserve(long bytes) {
        reservedBytes += bytes;
        if (reservedBytes > maxBytes) {
            throw timer.refuse("ERR The request exceeded the memory limit of " + maxBytes
                    + " bytes and had no effect. Split it into smaller ones, or raise the maximum heap (-Xmx).");
        }
        timer.expectWork(bytes / ELEMENT_BYTES);
    }

    long reservedBytes() {
        return reservedBytes;
    }

    /** Ends the reservations that were made since {@link #reservedBytes} returned {@code earlierBytes}. */
    void release(long earlierBytes) {
        reservedBytes = earlierBytes;
    }
}
