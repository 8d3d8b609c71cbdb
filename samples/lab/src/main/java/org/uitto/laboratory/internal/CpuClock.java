package org.uitto.laboratory.internal;

import java.time.Duration;

/** The CPU time of this process, user and system. */
public final class CpuClock {
    private CpuClock() {}

    /** Returns the total of all threads so far. */
    public static Duration now() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
