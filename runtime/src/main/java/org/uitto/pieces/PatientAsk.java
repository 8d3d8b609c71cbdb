package org.uitto.pieces;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.ActorSelection;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.pattern.Patterns;

/** Asks an actor of another system, and waits for longer than it was told to only while a large answer is on its way. */
public final class PatientAsk {
    private static final Duration MOST = Duration.ofMinutes(1);

    private final ActorSystem<?> system;
    private final Duration patience;

    private PatientAsk(ActorSystem<?> system, Duration patience) {
        this.system = system;
        this.patience = patience;
    }

    /**
     * The answer of {@code to}.
     *
     * @param patience how long nothing may be heard; an answer takes a minute at most
     */
    @SuppressWarnings("unchecked") // The answer to a question is of one type.
    public static <T> CompletionStage<T> ask(
            ActorSystem<?> system, ActorSelection to, Function<ActorRef<T>, ?> question, Duration patience) {
        CompletableFuture<ActorRef<T>> asker = new CompletableFuture<>();
        Duration most = patience.compareTo(MOST) > 0 ? patience : MOST;
        CompletableFuture<T> answer = Patterns.askWithReplyTo(
                        to,
                        replyTo -> {
                            asker.complete(Adapter.toTyped(replyTo));
                            return question.apply(asker.join());
                        },
                        most)
                .thenApplyAsync(told -> (T) told, system.executionContext())
                .toCompletableFuture();
        new PatientAsk(system, patience).giveUpLater(answer, asker.join());
        return answer;
    }

    private void giveUpLater(CompletableFuture<?> answer, ActorRef<?> asker) {
        Cancellable look = system.scheduler()
                .scheduleOnce(
                        patience,
                        () -> {
                            if (LargeMessages.get(system).isComing(asker)) {
                                giveUpLater(answer, asker);
                            } else {
                                answer.completeExceptionally(
                                        new TimeoutException("No answer for " + patience.toMillis() + " ms"));
                            }
                        },
                        system.executionContext());
        answer.minimalCompletionStage().whenComplete((told, failure) -> look.cancel());
    }
}
