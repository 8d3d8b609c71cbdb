package org.uitto.samples.redis.scripting;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.function.LongSupplier;
import org.luaj.vm2.LuaString;
import org.luaj.vm2.LuaValue;

/**
 * Enforces the {@link ScriptLimits} of one run. All code that loops or allocates for a script reports here first.
 *
 * <p>Garbage does not count: when the reported allocations could exceed the limit, the reachable values are measured. Time is CPU time,
 * so that a garbage collection or a busy machine does not fail a short script.
 */
final class ResourceMeter {
    /** The estimated size of a table entry with its key and value objects. */
    static final int ENTRY_BYTES = 64;

    /** The estimated size of an empty table, string or function. */
    static final int OBJECT_BYTES = 64;

    /** The estimated size of a number with a reference to it. */
    static final int NUMBER_BYTES = 24;

    private static final int STEPS_PER_CHECK = 1024;
    private static final int BYTES_PER_STEP = 32;

    /** Reading the CPU clock is a system call, so it is read at most once in this interval, and never for a short script. */
    private static final long CPU_CLOCK_INTERVAL_NANOS = 2_000_000;

    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    private final ScriptLimits limits;
    private final Runnable onProgress;
    private LongSupplier reachableBytes = () -> 0;
    private long stepsUntilCheck = STEPS_PER_CHECK;
    private final long startNanos = System.nanoTime();
    private long lastClockReadNanos = startNanos;
    private volatile boolean isKilled;
    private long startCpuNanos = -1;
    private long bytesUntilMeasurement;

    /** The memory that the running library functions hold. */
    private long reservedBytes;

    /** The memory that is held until the script ends. */
    private long retainedBytes;

    ResourceMeter(ScriptLimits limits) {
        this(limits, () -> {});
    }

    /** @param onProgress called every few milliseconds during the run */
    ResourceMeter(ScriptLimits limits, Runnable onProgress) {
        this.limits = limits;
        this.onProgress = onProgress;
        this.bytesUntilMeasurement = limits.memoryBytes();
    }

    void measureWith(LongSupplier reachableBytes) {
        this.reachableBytes = reachableBytes;
    }

    /** Reports work that takes about as long as {@code steps} instructions. */
    void step(long steps) {
        stepsUntilCheck -= steps;
        if (stepsUntilCheck < 0) {
            checkTime();
        }
    }

    /** Reports that {@code value} is compared or parsed. */
    void scan(LuaValue value) {
        if (value instanceof LuaString text) {
            step(text.m_length / BYTES_PER_STEP);
        }
    }

    long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    /** Ends the run at its next check. Any thread may call this. */
    void kill() {
        isKilled = true;
    }

    void checkTime() {
        if (isKilled) {
            throw new ScriptException(ScriptException.Kind.KILLED, "Script killed by user with SCRIPT KILL...");
        }
        stepsUntilCheck = STEPS_PER_CHECK;
        long now = System.nanoTime();
        if (now - lastClockReadNanos < CPU_CLOCK_INTERVAL_NANOS) {
            return;
        }
        onProgress.run();
        boolean hasCpuClock = THREADS.isCurrentThreadCpuTimeSupported() && THREADS.isThreadCpuTimeEnabled();
        long cpuNanos = hasCpuClock ? THREADS.getCurrentThreadCpuTime() : now;
        if (startCpuNanos == -1) {
            startCpuNanos = cpuNanos;
        } else if (isOverTime(cpuNanos - startCpuNanos, now - startNanos)) {
            throw new ScriptException(
                    ScriptException.Kind.TIME_LIMIT,
                    "Script exceeded the time limit of " + limits.time().toMillis()
                            + " ms (uitto-redis.scripts.time-limit)");
        }
        lastClockReadNanos = now; // Not after a timeout, so that the next check fails too.
    }

    /** On a busy machine the elapsed time decides about timeouts, so it also ends a script that has had a fifth of its CPU time. */
    private boolean isOverTime(long cpuNanos, long elapsedNanos) {
        long limitNanos = limits.time().toNanos();
        return cpuNanos > limitNanos || (cpuNanos > limitNanos / 5 && elapsedNanos > limitNanos * 3 / 2);
    }

    /** Reports an allocation that the script's variables will reach. */
    void allocate(long bytes) {
        account(bytes, bytes);
    }

    /** Reports an allocation of a library function. It counts until {@link #release}, because the script may not reach it yet. */
    void reserve(long bytes) {
        reservedBytes += bytes;
        account(bytes, 0);
    }

    /** Reports memory that stays in use until the script ends. */
    void retain(long bytes) {
        retainedBytes += bytes;
        account(bytes, 0);
    }

    long reservedBytes() {
        return reservedBytes;
    }

    /** Ends the reservations that were made since {@link #reservedBytes} returned {@code earlierBytes}. */
    void release(long earlierBytes) {
        reservedBytes = earlierBytes;
    }

    /** Measures the memory in use. */
    long usedBytes() {
        return reachableBytes.getAsLong() + reservedBytes + retainedBytes;
    }

    private void account(long bytes, long uncountedBytes) {
        step(1 + bytes / BYTES_PER_STEP);
        bytesUntilMeasurement -= bytes;
        if (bytesUntilMeasurement >= 0) {
            return;
        }
        long freeBytes = limits.memoryBytes() - usedBytes() - uncountedBytes;
        if (freeBytes < 0) {
            throw new ScriptException(
                    ScriptException.Kind.MEMORY_LIMIT,
                    "Script exceeded the memory limit of " + limits.memoryBytes()
                            + " bytes (uitto-redis.scripts.memory-limit)");
        }
        // A script that stays just below the limit must not be measured after every allocation.
        bytesUntilMeasurement = Math.max(freeBytes, limits.memoryBytes() / 8);
    }
}
