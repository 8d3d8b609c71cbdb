package org.uitto.concurrent.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.ClassicActorSystemProvider;

/**
 * Converts the stages that Pekko returns into plain {@link CompletableFuture}s.
 *
 * <p>A stage from Pekko wraps a Scala future and runs every callback without an executor on the JVM's common pool, even one added with
 * {@code thenApply}. The application may block that pool.
 */
public final class CompletionStageConverter {
    private static final String DISPATCHER = "uitto.callback-dispatcher";

    private CompletionStageConverter() {}

    /** Returns a stage with the result or the unwrapped failure of {@code stage}, completed on the callback dispatcher. */
    public static <T> CompletionStage<T> of(ClassicActorSystemProvider system, CompletionStage<T> stage) {
        return on(callbacks(system), stage);
    }

    /** Does the same as {@link #of} on the thread that completes {@code stage}, often an actor's. Callbacks must not block. */
    public static <T> CompletionStage<T> direct(CompletionStage<T> stage) {
        return on(Runnable::run, stage);
    }

    /** Returns a stage that completes on the callback dispatcher after {@code delay}, even if the actor system has terminated. */
    public static CompletionStage<Void> after(ClassicActorSystemProvider system, Duration delay) {
        return CompletableFuture.runAsync(
                () -> {}, CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, callbacks(system)));
    }

    private static Executor callbacks(ClassicActorSystemProvider system) {
        return system.classicSystem().dispatchers().lookup(DISPATCHER);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The callback passes on both outcomes.
    private static <T> CompletionStage<T> on(Executor executor, CompletionStage<T> stage) {
        CompletableFuture<T> plain = new CompletableFuture<>();
        stage.whenCompleteAsync(
                (result, failure) -> {
                    if (failure == null) {
                        plain.complete(result);
                    } else {
                        plain.completeExceptionally(failure);
                    }
                },
                executor);
        return plain;
    }
}
