package org.uitto.samples.redis.commands;

import java.time.Duration;
import org.uitto.samples.redis.protocol.RedisError;

/** Measures the execution of one batch of commands, so that a slow batch causes neither an election nor a timeout. Not thread-safe. */
public final class BatchTimer {
    private static final long SLOW_NANOS = Duration.ofMillis(25).toNanos();

    /** With the default time limit for the last script, the batch ends before its timeout of 6 s, see {@code redis-node.conf}. */
    private static final long MAX_SCRIPT_NANOS = Duration.ofSeconds(3).toNanos();

    private static final int MAX_TIMEOUTS = 8;

    private final long startNanos = System.nanoTime();
    private boolean hasReleasedEventLoop;
    private long scriptNanos;
    private int timeouts;
    private int refusals;

    BatchTimer() {}

    /**
     * Lets the leader send heartbeats while a slow batch continues. Managed blocking moves the event loop to a new thread, and leaves
     * the current one to the replica. Other dispatchers have further threads anyway.
     */
    public void releaseEventLoopIfSlow() {
        if (hasReleasedEventLoop || System.nanoTime() - startNanos < SLOW_NANOS) {
            return;
        }
        try {
            hasReleasedEventLoop = scala.concurrent.package$.MODULE$.blocking(() -> true);
        } catch (Exception e) { // Scala declares it because the function could throw.
            throw new IllegalStateException(e);
        }
    }

    /** Throws a {@link RedisError} if the earlier scripts have used up the batch's time. */
    public void checkMayStartScript() {
        if (scriptNanos >= MAX_SCRIPT_NANOS || timeouts >= MAX_TIMEOUTS) {
            refusals++;
            throw new RedisError("BUSY The script was not run, because those that were sent with it took too long."
                    + " Try again, with fewer scripts in one pipeline or transaction.");
        }
    }

    /** Adds the elapsed time of compiling or running a script. */
    public void addScriptNanos(long nanos) {
        scriptNanos += nanos;
    }

    /** Records that a script has exceeded its time limit. */
    public void onScriptTimeout() {
        timeouts++;
    }

    public long scriptNanos() {
        return scriptNanos;
    }

    /** Returns the number of scripts that {@link #checkMayStartScript} has refused. */
    int refusals() {
        return refusals;
    }
}
