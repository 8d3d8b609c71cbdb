package org.uitto.internal.census;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.platform.Platform;

/**
 * Repeats an attempt, usually a census, until its result permits a decision. When the time is up it returns the latest result, so the caller can
 * say what it was waiting for.
 *
 * @param pause the time between the end of an attempt and the next one
 * @param limit the time after which no pause starts; there is always one attempt
 */
public record Retry(Duration pause, Duration limit) {
    /** Returns a retry that only a final result ends. */
    public static Retry unlimited(Duration pause) {
        return new Retry(pause, Duration.ofNanos(Long.MAX_VALUE));
    }

    /** Returns the first final result, or else the latest. Repeats failed attempts too, and fails only if all have, or if the system terminates. */
    public <T> CompletionStage<T> until(
            ActorSystem<?> system, Supplier<CompletionStage<T>> attempt, Predicate<T> isFinal) {
        Attempts<T> attempts = new Attempts<>(this, system, attempt, isFinal);
        attempts.run();
        return attempts.result;
    }

    /** Like {@link #until}, for an attempt that blocks. An exception of the attempt ends the wait. */
    public <T> T blockUntil(Platform platform, Supplier<T> attempt, Predicate<T> isFinal) {
        long startNanos = platform.nanoTime();
        T latest = attempt.get();
        while (!isFinal.test(latest) && hasTime(platform, startNanos)) {
            platform.sleep(pause);
            latest = attempt.get();
        }
        return latest;
    }

    private boolean hasTime(Platform platform, long startNanos) {
        return Duration.ofNanos(platform.nanoTime() - startNanos).compareTo(limit) < 0;
    }

    private static final class Attempts<T> implements Runnable {
        final CompletableFuture<T> result = new CompletableFuture<>();
        private final Retry retry;
        private final ActorSystem<?> system;
        private final Supplier<CompletionStage<T>> attempt;
        private final Predicate<T> isFinal;
        private final long startNanos;
        private volatile Optional<T> latest = Optional.empty();

        Attempts(Retry retry, ActorSystem<?> system, Supplier<CompletionStage<T>> attempt, Predicate<T> isFinal) {
            this.retry = retry;
            this.system = system;
            this.attempt = attempt;
            this.isFinal = isFinal;
            this.startNanos = Platform.of(system).nanoTime();
        }

        @Override
        public void run() {
            var _ = completedFuture(attempt)
                    .thenCompose(Supplier::get)
                    .handle((value, failure) -> {
                        if (failure == null) {
                            latest = Optional.of(value);
                        }
                        if ((failure != null || !isFinal.test(value))
                                && retry.hasTime(Platform.of(system), startNanos)) {
                            system.scheduler().scheduleOnce(retry.pause, this, system.executionContext());
                            return false;
                        }
                        return latest.map(result::complete).orElseGet(() -> fail(failure));
                    })
                    .exceptionally(this::fail);
        }

        private boolean fail(Throwable failure) {
            return result.completeExceptionally(StageFailures.causeOf(failure));
        }
    }
}
