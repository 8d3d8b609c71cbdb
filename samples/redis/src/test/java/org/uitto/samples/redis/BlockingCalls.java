package org.uitto.samples.redis;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs a blocking call on a dedicated thread, because the common pool may have only one. */
public final class BlockingCalls {
    private BlockingCalls() {}

    public static <T> CompletableFuture<T> call(Supplier<T> blocking) {
        return CompletableFuture.supplyAsync(blocking, task -> {
            Thread thread = new Thread(task, "blocked-client");
            thread.setDaemon(true);
            thread.start();
        });
    }
}
