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
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.pattern.Patterns;

/** An ask to a remote actor whose timeout is extended while a large reply is being received. */
@InternalApi
public final class PatientAsk {
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(1);

    private final ActorSystem<?> system;
    private final Duration timeout;

    private PatientAsk(ActorSystem<?> system, Duration timeout) {
        this.system = system;
        this.timeout = timeout;
    }

    /**
     * Sends a request to {@code to}, and returns its reply.
     *
     * @param timeout the time for which nothing may be received; it is extended to at most one minute
     */
    @SuppressWarnings("unchecked") // Each request has one reply type.
    public static <T> CompletionStage<T> ask(
            ActorSystem<?> system, ActorSelection to, Function<ActorRef<T>, ?> request, Duration timeout) {
        CompletableFuture<ActorRef<T>> replyRef = new CompletableFuture<>();
        Duration maxTimeout = timeout.compareTo(MAX_TIMEOUT) > 0 ? timeout : MAX_TIMEOUT;
        CompletableFuture<T> reply = Patterns.askWithReplyTo(
                        to,
                        replyTo -> {
                            replyRef.complete(Adapter.toTyped(replyTo));
                            return request.apply(replyRef.join());
                        },
                        maxTimeout)
                .thenApplyAsync(value -> (T) value, system.executionContext())
                .toCompletableFuture();
        new PatientAsk(system, timeout).scheduleTimeout(reply, replyRef.join());
        return reply;
    }

    private void scheduleTimeout(CompletableFuture<?> reply, ActorRef<?> replyRef) {
        Cancellable timer = system.scheduler()
                .scheduleOnce(
                        timeout,
                        () -> {
                            if (LargeMessages.get(system).isComing(replyRef)) {
                                scheduleTimeout(reply, replyRef);
                            } else {
                                reply.completeExceptionally(new TimeoutException(
                                        "The ask timed out: no reply within " + timeout.toMillis() + " ms"));
                            }
                        },
                        system.executionContext());
        reply.minimalCompletionStage().whenComplete((_, _) -> timer.cancel());
    }
}
