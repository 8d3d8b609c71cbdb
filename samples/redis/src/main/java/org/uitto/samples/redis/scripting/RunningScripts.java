package org.uitto.samples.redis.scripting;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** The scripts that are running on one node, at most one per group. Thread-safe. */
public final class RunningScripts {
    private final Map<ResourceMeter, Long> startNanos = new ConcurrentHashMap<>();

    void add(ResourceMeter run) {
        startNanos.put(run, System.nanoTime());
    }

    void remove(ResourceMeter run) {
        startNanos.remove(run);
    }

    /** Returns the time since the oldest script has started; -1 if none is running. */
    public long elapsedMillis() {
        long longest = -1;
        for (long start : startNanos.values()) {
            longest = Math.max(longest, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start));
        }
        return longest;
    }

    /** Makes the running scripts fail without an effect, and returns whether there was one. */
    public boolean kill() {
        boolean wasRunning = false;
        for (ResourceMeter run : startNanos.keySet()) {
            run.kill();
            wasRunning = true;
        }
        return wasRunning;
    }
}
