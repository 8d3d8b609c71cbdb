package org.uitto.backup.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Resends a request while the first one is outstanding, so that a lost message costs one retry interval instead of the
 * whole timeout.
 */
public final class RepeatedAsk {
    private RepeatedAsk() {}

    /**
     * Returns the first reply to any of the attempts.
     *
     * @param request sends one idempotent request
     * @return a stage that fails if the first attempt fails
     */
    public static <T> CompletionStage<T> ask(
            ActorSystem<?> system, Duration interval, Supplier<CompletionStage<T>> request) {
        CompletableFuture<T> reply = request.get().toCompletableFuture().copy();
        Cancellable repeating = system.scheduler()
                .scheduleWithFixedDelay(
                        interval, interval, () -> request.get().thenAccept(reply::complete), system.executionContext());
        return reply.whenComplete((_, _) -> repeating.cancel());
    }
}
