package org.uitto.samples.etcd.metrics;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import org.uitto.tools.metrics.ResidentMemory;

/** Prometheus' standard metrics of a process, as far as the platform provides them. */
public final class ProcessMetrics {
    private ProcessMetrics() {}

    /** Writes the metrics of this process. */
    public static void writeTo(Exposition out) {
        ResidentMemory.bytes(ProcessHandle.current().pid())
                .ifPresent(bytes -> out.gauge("process_resident_memory_bytes", bytes));
        out.gauge(
                "process_start_time_seconds",
                ManagementFactory.getRuntimeMXBean().getStartTime() / 1000);
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            out.counter("process_cpu_seconds_total", unix.getProcessCpuTime() / 1e9);
            out.gauge("process_open_fds", unix.getOpenFileDescriptorCount());
            out.gauge("process_max_fds", unix.getMaxFileDescriptorCount());
        }
    }
}
