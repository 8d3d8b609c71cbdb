package org.uitto.platform;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The platform of every actor system that is not simulated. */
enum JvmPlatform implements Platform {
    INSTANCE;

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

    @Override
    public Optional<Heap> heap() {
        // A runtime image that was built with jlink may lack the module.
        return ModuleLayer.boot().findModule("jdk.management").map(_ -> JvmHeap.INSTANCE);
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
