package org.uitto.platform;

import com.sun.management.HotSpotDiagnosticMXBean;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import java.util.Arrays;
import java.util.List;
import javax.management.JMException;
import javax.management.ObjectName;

/** The heap of this JVM, for every collector of HotSpot. */
enum JvmHeap implements Heap {
    INSTANCE;

    @Override
    public long maxBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public long maxOldBytes() {
        return Pools.OLD.stream()
                .mapToLong(pool -> pool.getUsage().getMax())
                .filter(max -> max > 0)
                .reduce(maxBytes(), Math::min);
    }

    @Override
    public long occupiedBytes() {
        long bytes = 0;
        for (MemoryPoolMXBean pool : Pools.ALL) {
            // Any other pool also holds the objects that were allocated since the last collection.
            MemoryUsage usage = Pools.OLD.contains(pool) ? pool.getUsage() : pool.getCollectionUsage();
            bytes += usage == null ? 0 : usage.getUsed();
        }
        return bytes;
    }

    @Override
    public long measureLiveBytes() {
        collect();
        if (isSet("UseZGC")) {
            // It has promoted all live objects. The young generation has only what was allocated since it started.
            return Pools.OLD.stream()
                    .mapToLong(pool -> pool.getUsage().getUsed())
                    .sum();
        } else if (!isSet("UseShenandoahGC")) {
            return occupiedBytes();
        }
        // Shenandoah retains everything that is allocated while it runs. The first call may wait for a
        // collection in progress, so only the second can be related to the allocations.
        long before = allocatedBytes();
        collect();
        long used = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
        return Math.max(0, used - Math.max(0, allocatedBytes() - before));
    }

    private static long allocatedBytes() {
        return ManagementFactory.getThreadMXBean() instanceof ThreadMXBean threads
                ? Arrays.stream(threads.getThreadAllocatedBytes(threads.getAllThreadIds()))
                        .sum()
                : 0;
    }

    private static void collect() {
        if (isSet("UseG1GC") && isSet("ExplicitGCInvokesConcurrent")) {
            runDiagnosticCommand("gcClassHistogram"); // The only full collection that ignores this option.
        } else if (isSet("DisableExplicitGC")) {
            runDiagnosticCommand("gcRun");
        } else {
            System.gc();
        }
    }

    private static boolean isSet(String option) {
        try {
            HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
            return options != null
                    && Boolean.parseBoolean(options.getVMOption(option).getValue());
        } catch (IllegalArgumentException _) {
            return false; // This JVM has no such option.
        }
    }

    private static void runDiagnosticCommand(String name) {
        try {
            ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            name,
                            new Object[] {new String[0]},
                            new String[] {String[].class.getName()});
        } catch (JMException e) {
            throw new IllegalStateException("Cannot run a garbage collection with the diagnostic command " + name, e);
        }
    }

    /** Loaded on first use, so that the management classes do not delay the start of a node. */
    private static final class Pools {
        static final List<MemoryPoolMXBean> ALL = ManagementFactory.getMemoryPoolMXBeans().stream()
                .filter(pool -> pool.getType() == MemoryType.HEAP)
                .toList();

        static final List<MemoryPoolMXBean> OLD = ALL.stream()
                .filter(pool -> pool.getName().matches(".*(Old|Tenured).*"))
                .toList();

        private Pools() {}
    }
}
