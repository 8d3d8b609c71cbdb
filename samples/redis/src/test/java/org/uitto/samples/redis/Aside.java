package org.uitto.samples.redis;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Runs a call that blocks on a thread of its own: Java's common pool may have a single one for all. */
public final class Aside {
    private Aside() {}

    public static <T> CompletableFuture<T> call(Supplier<T> blocking) {
        return CompletableFuture.supplyAsync(blocking, task -> {
            Thread thread = new Thread(task, "blocked-client");
            thread.setDaemon(true);
            thread.start();
        });
    }
}
