package org.uitto.entity.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.Status;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.records.RecordCommand.Current;
import org.uitto.entity.records.RecordCommand.Get;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;

/** One call of {@link Records}, which may take several commands. It sends none after a failure or after its timeout. */
final class RecordCall<T, Result> {
    /** @param executor runs the callbacks, and the function of an update */
    record Options(Duration timeout, Executor executor, Optional<String> key, Optional<String> fingerprint) {}

    final ActorSystem<?> system;
    final EntityTypeKey<RecordCommand<T>> typeKey;
    final Options options;
    private final boolean isWrite;
    private final CompletableFuture<Result> result = new CompletableFuture<>();

    /** The ask with an idempotency key that has no reply yet. */
    private final AtomicReference<ActorRef<Object>> openAsk = new AtomicReference<>();

    private volatile boolean hasEnded;

    RecordCall(ActorSystem<?> system, EntityTypeKey<RecordCommand<T>> typeKey, Options options, boolean isWrite) {
        this.isWrite = isWrite;
        this.system = system;
        this.typeKey = typeKey;
        this.options = options;
    }

    /** Runs the steps of this call within its timeout. */
    CompletableFuture<Result> run(Function<RecordCall<T, Result>, CompletionStage<Result>> steps) {
        CompletableFuture<Result> outcome = new CompletableFuture<>();
        forward(steps.apply(this), outcome, Runnable::run);
        Cancellable timer = system.scheduler()
                .scheduleOnce(
                        options.timeout(),
                        () -> {
                            endAsk();
                            outcome.completeExceptionally(new TimeoutException());
                        },
                        system.executionContext());
        forward(outcome, result, options.executor());
        var _ = result.whenComplete((_, _) -> {
            timer.cancel();
            endAsk();
        });
        return result;
    }

    /** Keeps the proxy from sending the command again, because the caller may repeat the call, and be refused. */
    private void endAsk() {
        hasEnded = true;
        ActorRef<Object> ask = openAsk.getAndSet(null);
        if (ask != null) {
            ask.tell(new Status.Failure(new TimeoutException()));
        }
    }

    /** Returns a stage that completes on the executor. Those of Pekko run their callbacks on the common pool. */
    <R> CompletionStage<R> onExecutor(CompletionStage<R> stage) {
        CompletableFuture<R> plain = new CompletableFuture<>();
        forward(stage, plain, options.executor());
        return plain;
    }

    private <R> void forward(CompletionStage<R> from, CompletableFuture<R> to, Executor executor) {
        from.whenCompleteAsync(
                (value, failure) -> {
                    Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure;
                    if (cause == null) {
                        to.complete(value);
                    } else {
                        to.completeExceptionally(
                                cause instanceof TimeoutException
                                        ? timedOut(typeKey, options.timeout(), isWrite)
                                        : cause);
                    }
                },
                executor);
    }

    static ReplicationException timedOut(EntityTypeKey<?> typeKey, Duration timeout, boolean isWrite) {
        return unfinished(typeKey, "timed out after " + timeout.toMillis() + " ms", isWrite);
    }

    static ReplicationException unfinished(EntityTypeKey<?> typeKey, String event, boolean isWrite) {
        return new ReplicationException.UnknownOutcome(
                isWrite
                        ? "A call to the records of " + typeKey.name() + " " + event
                                + ". A write may still take effect, so repeat it only with the same idempotency key."
                        : "A read of the records of " + typeKey.name() + " " + event
                                + ". Repeat it. If its result is large, read it in pages, or use withTimeout.");
    }

    void requirePending() {
        if (result.isDone()) {
            throw timedOut(typeKey, options.timeout(), isWrite);
        }
    }

    CompletionStage<Optional<T>> get(String id) {
        EntityRef<RecordCommand<T>> ref = ClusterSharding.get(system).entityRefFor(typeKey, id);
        return onExecutor(ref.<Current<T>>read(Consistency.linearizable(), Get::new, options.timeout()))
                .thenApply(Current::value);
    }

    /** Starts again if the owner has given up the key between the two reads. */
    CompletionStage<Optional<Map.Entry<String, T>>> find(Unique<T> unique, Key key) {
        requirePending();
        return onExecutor(ClusterSharding.get(system).lookup(unique, key, options.timeout()))
                .thenCompose(owner -> owner.isEmpty()
                        ? completedFuture(Optional.empty())
                        : get(owner.get())
                                .thenCompose(value ->
                                        value.flatMap(unique::keyOf).equals(Optional.of(key))
                                                ? completedFuture(value.map(found -> Map.entry(owner.get(), found)))
                                                : find(unique, key)));
    }

    /** Sends one command. With an idempotency key, each {@code step} after 0 has a key of its own; see {@link RecordUpdate}. */
    <R> CompletionStage<R> ask(
            EntityRef<RecordCommand<T>> ref, String method, int step, Function<ActorRef<R>, RecordCommand<T>> command) {
        requirePending();
        if (options.key().isEmpty()) {
            return onExecutor(ref.ask(command, options.timeout()));
        }
        String key = options.key().get();
        var keyed = ref.withIdempotencyKey(step == 0 ? key : UUID.nameUUIDFromBytes(key.getBytes(UTF_8)) + "/" + step);
        CompletionStage<R> reply = options.fingerprint()
                .map(text -> keyed.withFingerprint(method + " " + text))
                .orElse(keyed)
                .ask(
                        replyTo -> {
                            openAsk.set(replyTo.unsafeUpcast());
                            if (hasEnded) {
                                endAsk();
                            }
                            return command.apply(replyTo);
                        },
                        options.timeout());
        return onExecutor(reply).whenComplete((_, _) -> openAsk.set(null));
    }
}
