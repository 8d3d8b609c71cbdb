package org.uitto.entity.transactions;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.replicated.internal.part.TransactionOutcome;

/** One call of {@link Transactions#submit}. */
record Submission<Reply>(
        TransactionClient client,
        TransactionKey key,
        Duration timeout,
        Function<Writes, Pending<Reply>> function,
        CompletableFuture<Reply> result) {
    /** Completes the call with the outcome of its key, or else runs {@code next}. */
    void unlessStored(boolean isFresh, Runnable next) {
        client.sender
                .lookUp(client.onlyLog, key.reading(Transact.Mode.CHECK, List.of()), isFresh, timeout)
                .whenCompleteAsync(
                        (stored, failure) -> {
                            if (failure != null) {
                                result.completeExceptionally(TransactionClient.ofRead(failure));
                            } else if (stored.isPresent()) {
                                complete(() -> repeated(stored.get()));
                            } else {
                                next.run();
                            }
                        },
                        client.callbacks);
    }

    void send() {
        WriteSteps writes = new WriteSteps(client, WriteSteps.Purpose.CLOSURE);
        Pending<Reply> reply;
        TransactionSender.RequestFactory request;
        try {
            reply = Objects.requireNonNull(
                    writes.collect(() -> function.apply(writes)),
                    "The function of submit returned null. Return the Pending of one of its writes");
            request = key.committing(List.of(), writes, reply, client.results);
        } catch (Throwable thrown) {
            Throwable failure = ApplicationExceptionPolicy.contain(thrown);
            if (key.isPresent()) {
                unlessStored(
                        true,
                        () -> result.completeExceptionally(failure)); // Another call may have committed it meanwhile.
            } else {
                result.completeExceptionally(failure);
            }
            return;
        }
        client.sender
                .send(writes.steps, Transact.Mode.COMMIT, request, timeout)
                .whenCompleteAsync(
                        (outcome, failure) -> {
                            if (failure != null) {
                                result.completeExceptionally(failure);
                            } else if (outcome instanceof TransactionOutcome.Repeated stored) {
                                complete(() -> repeated(stored));
                            } else {
                                complete(() -> {
                                    writes.complete(outcome);
                                    return reply.get();
                                });
                            }
                        },
                        client.callbacks);
    }

    private Reply repeated(TransactionOutcome.Repeated stored) {
        return TransactionKey.<Pending<Reply>>resultOf(stored.result(), stored.values(), client.results)
                .get();
    }

    private void complete(Supplier<Reply> reply) {
        try {
            result.complete(reply.get());
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }
}
