package org.uitto.testkit.internal.world;

import java.util.function.LongSupplier;

/**
 * The monotonic clock of one node: the world's virtual time, with an optional drift. It drives the timers of the node's
 * actors, and keeps running during pauses and restarts.
 */
public final class NodeClock implements LongSupplier {
    private static final long MILLION = 1_000_000;

    private final World world;
    private long baseVirtualNanos;
    private long baseLocalNanos;
    private long driftPpm;

    NodeClock(World world) {
        this.world = world;
        this.baseVirtualNanos = world.nowNanos();
        this.baseLocalNanos = world.nowNanos();
    }

    /** Returns the node's time in nanoseconds, which never decreases. */
    public long nanoTime() {
        long elapsed = world.nowNanos() + world.spentNanos() - baseVirtualNanos;
        return baseLocalNanos + elapsed + elapsed / MILLION * driftPpm + elapsed % MILLION * driftPpm / MILLION;
    }

    @Override
    public long getAsLong() {
        return nanoTime();
    }

    /**
     * Makes the clock run fast (positive) or slow (negative) from now on.
     *
     * @param partsPerMillion more than -1,000,000; a typical crystal is within 100 of 0
     */
    public void drift(long partsPerMillion) {
        if (partsPerMillion <= -MILLION || partsPerMillion > 1_000 * MILLION) {
            throw new IllegalArgumentException("A clock cannot drift by " + partsPerMillion + " parts per million");
        }
        baseLocalNanos = nanoTime();
        baseVirtualNanos = world.nowNanos();
        driftPpm = partsPerMillion;
    }

    /** Makes the clock jump forward, as after the suspension of a virtual machine. */
    public void jump(long nanos) {
        if (nanos < 0) {
            throw new IllegalArgumentException("A monotonic clock cannot go back by " + nanos + " ns");
        }
        baseLocalNanos = nanoTime() + nanos;
        baseVirtualNanos = world.nowNanos();
    }

    /** Returns the virtual time in which this clock advances by {@code localNanos}. */
    long toVirtual(long localNanos) {
        if (driftPpm == 0) {
            return localNanos;
        }
        long divisor = MILLION + driftPpm;
        return localNanos / divisor * MILLION + (localNanos % divisor * MILLION + divisor - 1) / divisor;
    }
}
