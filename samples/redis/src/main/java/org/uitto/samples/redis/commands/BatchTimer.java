package org.uitto.samples.redis.commands;

import java.time.Duration;
import org.uitto.samples.redis.protocol.RedisError;

/** Measures the execution of one batch of commands, so that a slow batch causes neither an election nor a timeout. Not thread-safe. */
public final class BatchTimer {
    private static final long SLOW_NANOS = Duration.ofMillis(25).toNanos();

    /** With the default time limit for the last script, the batch ends before its timeout of 6 s, see {@code redis-node.conf}. */
    private static final long MAX_SCRIPT_NANOS = Duration.ofSeconds(3).toNanos();

    private static final int MAX_TIMEOUTS = 8;
    private static final int SLOW_ELEMENTS = 10_000;

    private final long startNanos = System.nanoTime();
    private boolean hasReleasedEventLoop;
    private long scriptNanos;
    private int timeouts;
    private int refusals;

    BatchTimer() {}

    /**
     * Lets the node exchange heartbeats while a slow batch continues. Managed blocking moves the event loop to a new thread, and leaves
     * the current one to the replica. Other dispatchers have further threads anyway.
     */
    public void releaseEventLoopIfSlow() {
        expectWork(0);
    }

    /** Also releases the event loop ahead of uninterrupted work on this many elements, if that may be slow. */
    void expectWork(long elements) {
        if (hasReleasedEventLoop || (elements < SLOW_ELEMENTS && System.nanoTime() - startNanos < SLOW_NANOS)) {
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
            throw refuse("BUSY The script was not run, because those that were sent with it took too long."
                    + " Try again, with fewer scripts in one pipeline or transaction.");
        }
    }

    /** Returns the error for a limit that aborts a whole transaction. */
    RedisError refuse(String text) {
        refusals++;
        return new RedisError(text);
    }

    /** Returns whether scripts have made the batch slow, although none of them has timed out. */
    public boolean hasSlowScripts() {
        return scriptNanos >= SLOW_NANOS && timeouts == 0;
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

    /** Returns the number of calls of {@link #refuse}. */
    int refusals() {
        return refusals;
    }
}
