package org.uitto.backup.internal;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;

/** Asks again and again while the first question is open, so that one that is lost costs a pause and not the asker's whole patience. */
public final class RepeatedAsk {
    private RepeatedAsk() {}

    /**
     * The first answer to any of the questions.
     *
     * @param question asks once, and changes nothing
     * @return fails as the first question does
     */
    public static <T> CompletionStage<T> ask(
            ActorSystem<?> system, Duration pause, Supplier<CompletionStage<T>> question) {
        CompletableFuture<T> answer = question.get().toCompletableFuture().copy();
        Cancellable repeating = system.scheduler()
                .scheduleWithFixedDelay(
                        pause, pause, () -> question.get().thenAccept(answer::complete), system.executionContext());
        return answer.whenComplete((told, failure) -> repeating.cancel());
    }
}
