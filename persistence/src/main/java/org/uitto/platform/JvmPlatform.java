package org.uitto.platform;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The platform of every actor system that is not simulated. */
enum JvmPlatform implements Platform {
    INSTANCE;

    /** A runtime image that was built with jlink may lack the module. */
    private static final boolean HAS_MANAGEMENT =
            ModuleLayer.boot().findModule("jdk.management").isPresent();

    @Override
    public long randomLong() {
        return new SecureRandom().nextLong();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return System.currentTimeMillis();
    }

    /** Reading the CPU time is a system call, so the test first checks the elapsed time, which is never less. */
    @Override
    public BooleanSupplier cpuTimeLimit(Duration limit) {
        long limitNanos = limit.toNanos();
        long startNanos = System.nanoTime();
        long startCpuNanos = HAS_MANAGEMENT ? CpuClock.nanos() : CpuClock.UNKNOWN;
        return () -> System.nanoTime() - startNanos >= limitNanos
                && (startCpuNanos == CpuClock.UNKNOWN || CpuClock.nanos() - startCpuNanos >= limitNanos);
    }

    private static final class CpuClock {
        /** The JVM does not measure the CPU time of a virtual thread, or on some operating systems. */
        static final long UNKNOWN = -1;

        private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

        static long nanos() {
            return THREADS.isCurrentThreadCpuTimeSupported() ? THREADS.getCurrentThreadCpuTime() : UNKNOWN;
        }
    }

    @Override
    public Optional<Heap> heap() {
        return HAS_MANAGEMENT ? Optional.of(JvmHeap.INSTANCE) : Optional.empty();
    }

    @Override
    public void sleep(Duration duration) {
        LockSupport.parkNanos(duration.toNanos());
    }

    @Override
    public <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }

    @Override
    public <T> @Nullable T poll(BlockingQueue<T> queue, Duration timeout) throws InterruptedException {
        return queue.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }
}
