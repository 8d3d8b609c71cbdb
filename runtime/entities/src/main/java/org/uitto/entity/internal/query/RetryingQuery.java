package org.uitto.entity.internal.query;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.scan.ChunkReader;
import org.uitto.failure.internal.Backoff;
import org.uitto.internal.admin.Deadline;
import org.uitto.replicated.ReplicationException.ViewUnavailable;

/** A query of the groups of a type that starts again after a split, while a view is being built, and if a held state ends. */
final class RetryingQuery<T> {
    private static final Backoff BACKOFF = Backoff.between(Duration.ofMillis(25), Duration.ofMillis(400));

    private final EntityTypeRouter router;
    private final Deadline deadline;
    private final BiFunction<GroupLayout, Deadline, CompletionStage<T>> query;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private Duration delay = BACKOFF.first();
    private @Nullable Throwable lastRefusal;

    private RetryingQuery(
            EntityTypeRouter router, Duration timeout, BiFunction<GroupLayout, Deadline, CompletionStage<T>> query) {
        this.router = router;
        this.deadline = Deadline.in(router.node().system(), timeout);
        this.query = query;
    }

    static <T> CompletionStage<T> run(
            EntityTypeRouter router, Duration timeout, BiFunction<GroupLayout, Deadline, CompletionStage<T>> query) {
        RetryingQuery<T> running = new RetryingQuery<>(router, timeout, query);
        running.attempt();
        return running.result;
    }

    private void attempt() {
        router.ask(deadline.remaining(), (layout, _) -> query.apply(layout, deadline))
                .whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                        return;
                    }
                    Throwable cause = StageFailures.causeOf(failure);
                    if (cause instanceof ChunkReader.Failure scan) {
                        onFailure(scan.forCaller(), scan.isTemporary);
                    } else {
                        onFailure(cause, cause instanceof ViewUnavailable view && view.isBuilding());
                    }
                });
    }

    private void onFailure(Throwable cause, boolean isTemporary) {
        if (isTemporary && deadline.remaining().compareTo(delay) > 0) {
            Duration pause = delay;
            lastRefusal = cause;
            delay = BACKOFF.next(delay);
            router.node().schedule(pause, this::attempt);
        } else {
            result.completeExceptionally(
                    cause instanceof TimeoutException && lastRefusal != null ? lastRefusal : cause);
        }
    }
}
