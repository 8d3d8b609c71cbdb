package org.uitto.laboratory.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;

/**
 * A closed-loop load generator: keeps a fixed number of commands in flight by sending the next one after each reply or
 * failure. Single-use.
 *
 * @param <Command> the command type
 * @param <Reply> the reply type
 */
public final class ClosedLoopLoadGenerator<Command, Reply> implements LoadGenerator {
    /** Receives the outcome of each command, from multiple threads. */
    public interface Listener<Reply> {
        /** Called when the command sent at {@code sentNanos} gets its reply. */
        default void onReply(long sentNanos, Reply reply) {}

        /** Called when the command sent at {@code sentNanos} fails. */
        default void onFailure(long sentNanos, Throwable failure) {}
    }

    private final ActorSystem<?> system;
    private final Supplier<CompletionStage<Reply>> request;
    private final Listener<Reply> listener;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicLong toSend = new AtomicLong();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();
    private volatile boolean stopping;

    /**
     * Creates a load that asks {@code actor}.
     *
     * @param timeout the reply timeout
     */
    public ClosedLoopLoadGenerator(
            ActorSystem<?> system,
            ActorRef<Command> actor,
            Function<ActorRef<Reply>, Command> command,
            Duration timeout,
            Listener<Reply> listener) {
        this(system, () -> AskPattern.ask(actor, command::apply, timeout, system.scheduler()), listener);
    }

    /**
     * Creates a load of arbitrary requests.
     *
     * @param request sends one request
     */
    public ClosedLoopLoadGenerator(
            ActorSystem<?> system, Supplier<CompletionStage<Reply>> request, Listener<Reply> listener) {
        this.system = system;
        this.request = request;
        this.listener = listener;
    }

    @Override
    public void start(int count) {
        start(count, Long.MAX_VALUE);
    }

    /**
     * Starts with {@code count} commands in flight, and sends {@code total} overall, which must be at least
     * {@code count}.
     */
    public void start(int count, long total) {
        inFlight.set(count);
        toSend.set(total - count);
        for (int i = 0; i < count; i++) {
            next();
        }
    }

    /** Completes when all commands have been sent and have completed. */
    public CompletableFuture<Void> drained() {
        return drained;
    }

    @Override
    public CompletableFuture<Void> stop() {
        stopping = true;
        return drained;
    }

    private void next() {
        long sentNanos = System.nanoTime();
        // On two cores or fewer, the default executor would start a thread for each reply.
        request.get()
                .whenCompleteAsync(
                        (reply, failure) -> onCompleted(sentNanos, reply, failure), system.executionContext());
    }

    private void onCompleted(long sentNanos, @Nullable Reply reply, @Nullable Throwable failure) {
        if (reply != null) {
            listener.onReply(sentNanos, reply);
        } else if (failure != null) {
            listener.onFailure(sentNanos, failure);
        }
        if (stopping || toSend.getAndDecrement() <= 0) {
            if (inFlight.decrementAndGet() == 0) {
                drained.complete(null);
            }
        } else {
            next();
        }
    }
}
