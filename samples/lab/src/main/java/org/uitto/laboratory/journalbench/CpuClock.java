package org.uitto.laboratory.journalbench;

import java.time.Duration;

/** The CPU time of this process, user and system. */
final class CpuClock {
    private CpuClock() {}

    /** Returns the total of all threads so far. */
    static Duration now() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
