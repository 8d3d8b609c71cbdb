package org.uitto.platform;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * Clocks, random numbers and blocking waits for code that runs outside a replica: restores, recoveries and event readers. The simulation
 * runs that code on one thread with a virtual clock, so it must not use the JDK's equivalents directly.
 */
@InternalApi
public interface Platform {
    /** Returns the scheduler of {@code system} if it implements this interface, as the simulated one does, and otherwise the JVM's. */
    static Platform of(ClassicActorSystemProvider system) {
        return system.classicSystem().scheduler() instanceof Platform simulated ? simulated : JvmPlatform.INSTANCE;
    }

    /** Returns the platform of every actor system that is not simulated. */
    static Platform jvm() {
        return JvmPlatform.INSTANCE;
    }

    /** Returns 64 random bits that are suitable for an identity. */
    long randomLong();

    /** Returns the monotonic time in nanoseconds. */
    long nanoTime();

    /** Returns the time of day in milliseconds since 1970. */
    long currentTimeMillis();

    /** Returns a test of whether the calling thread has used {@code limit} of CPU time since this call. Only that thread may use it. */
    BooleanSupplier cpuTimeLimit(Duration limit);

    /** Returns the heap of the process; empty in a simulation, or if it cannot be measured. */
    default Optional<Heap> heap() {
        return Optional.empty();
    }

    /** Blocks for up to {@code duration}. */
    void sleep(Duration duration);

    /** Blocks until {@code stage} completes, like {@link java.util.concurrent.CompletableFuture#join}. */
    <T> T join(CompletionStage<T> stage);

    /** Removes the head of {@code queue}, blocking for up to {@code timeout}; returns null if it stays empty. */
    <T> @Nullable T poll(BlockingQueue<T> queue, Duration timeout) throws InterruptedException;
}
