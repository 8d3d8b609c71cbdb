package org.uitto.loop;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures how many threads some tasks keep occupied: their CPU time, and the time for which handlers block. Time that a
 * thread spends waiting for a core does not count, because more threads would only wait too.
 */
final class ThreadLoad {
    private final Set<Meter> meters = ConcurrentHashMap.newKeySet();

    @SuppressWarnings("ThreadLocalUsage") // The threads end with the actor system that owns this instance.
    private final ThreadLocal<Meter> own = ThreadLocal.withInitial(() -> {
        Meter meter = new Meter();
        meters.add(meter);
        return meter;
    });

    /** Returns the meter of the calling thread, which is measured from now until it exits. */
    Meter meter() {
        return own.get();
    }

    /** Returns the number of threads that were occupied in the {@code elapsedNanos} since the last call. Not thread-safe. */
    double sample(long elapsedNanos) {
        meters.removeIf(meter -> !meter.thread.isAlive());
        double load = 0;
        for (Meter meter : meters) {
            load += meter.sample(elapsedNanos);
        }
        return load;
    }

    /** Records what one thread does. Only that thread calls its methods. */
    static final class Meter {
        private final Thread thread = Thread.currentThread();
        private final AtomicLong spinNanos = new AtomicLong();

        /** Incremented when a handler's task starts and when it ends, so it is odd in between. */
        private final AtomicLong handlerStep = new AtomicLong();

        // Used by the sampling thread.
        private long sampledCpuNanos;

        void run(Stage stage, Runnable task) {
            if (stage != Stage.HANDLERS) {
                task.run();
                return;
            }
            long step = handlerStep.getPlain();
            handlerStep.setRelease(step + 1);
            try {
                task.run();
            } finally {
                handlerStep.setRelease(step + 2);
            }
        }

        /** Excludes the time of a busy poll from the load. */
        void addSpin(long nanos) {
            spinNanos.addAndGet(nanos);
        }

        private double sample(long elapsedNanos) {
            long step = handlerStep.get();
            boolean isInHandler = step % 2 != 0;
            long cpuNanos = Jvm.cpuNanos(thread);
            if (cpuNanos < 0) {
                return isInHandler ? 1 : 0;
            }
            long usedNanos = cpuNanos - sampledCpuNanos - spinNanos.getAndSet(0);
            sampledCpuNanos = cpuNanos;
            boolean isBlocked = isInHandler && Jvm.isBlocked(thread) && handlerStep.get() == step;
            return Math.max(0, Math.min(1, (double) usedNanos / elapsedNanos)) + (isBlocked ? 1 : 0);
        }
    }

    /** Loads the JVM's management classes on first use, on the sampling thread. */
    private static final class Jvm {
        private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

        /** Returns -1 if the JVM does not measure it. */
        static long cpuNanos(Thread thread) {
            return THREADS.isThreadCpuTimeSupported() ? THREADS.getThreadCpuTime(thread.threadId()) : -1;
        }

        /** A thread that waits for a socket or a file is runnable to the JVM, but in native code. */
        static boolean isBlocked(Thread thread) {
            ThreadInfo info = THREADS.getThreadInfo(thread.threadId());
            return info != null && (info.isInNative() || info.getThreadState() != Thread.State.RUNNABLE);
        }
    }
}
