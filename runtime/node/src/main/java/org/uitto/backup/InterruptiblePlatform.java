package org.uitto.backup;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.uitto.platform.Platform;

/** A platform on which an interrupt ends a wait, because a request never completes once its actor system has terminated. */
record InterruptiblePlatform(Platform platform) implements Platform {
    @Override
    public <T> T join(CompletionStage<T> stage) {
        try {
            return stage.toCompletableFuture().get();
        } catch (ExecutionException e) {
            throw new CompletionException(e.getCause());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new CancellationException("The node is stopping.");
        }
    }

    @Override
    public long randomLong() {
        return platform.randomLong();
    }

    @Override
    public long nanoTime() {
        return platform.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return platform.currentTimeMillis();
    }

    @Override
    public BooleanSupplier cpuTimeLimit(Duration limit) {
        return platform.cpuTimeLimit(limit);
    }

    @Override
    public void sleep(Duration duration) {
        platform.sleep(duration);
    }

    @Override
    public <T> @Nullable T poll(BlockingQueue<T> queue, Duration timeout) throws InterruptedException {
        return platform.poll(queue, timeout);
    }
}
