package org.uitto.laboratory.chaos;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.internal.history.Operation;
import org.uitto.testkit.internal.history.Operation.Outcome;

/**
 * Records the history of client operations. Thread-safe.
 *
 * @param <I> the input of an operation
 * @param <R> its result
 */
final class OperationHistoryRecorder<I, R> {
    private final long startNanos;
    private final Queue<Operation<I, R>> operations = new ConcurrentLinkedQueue<>();

    /** Executes an operation, blocking until it completes. */
    interface Call<R> {
        R execute() throws InterruptedException, ExecutionException, TimeoutException;
    }

    /** Records times relative to {@code startNanos}, a value of {@link System#nanoTime}. */
    OperationHistoryRecorder(long startNanos) {
        this.startNanos = startNanos;
    }

    /**
     * Executes a call and records its outcome: failed if it is known to have had no effect, and unknown for any other
     * call without a reply.
     *
     * @param client the client id
     */
    Operation<I, R> record(String client, I input, Call<R> call) throws InterruptedException {
        long calledNanos = System.nanoTime() - startNanos;
        Outcome outcome;
        R result = null;
        try {
            result = call.execute();
            outcome = Outcome.OK;
        } catch (ExecutionException e) {
            boolean withoutEffect = e instanceof StoreConnection.NotSent
                    || (e.getCause() instanceof ReplicationException failure && failure.isWithoutEffect());
            outcome = withoutEffect ? Outcome.FAIL : Outcome.UNKNOWN;
        } catch (TimeoutException _) {
            outcome = Outcome.UNKNOWN;
        } catch (InterruptedException e) {
            operations.add(new Operation<>(client, input, calledNanos, now(), Outcome.UNKNOWN, null));
            throw e;
        }
        Operation<I, R> operation = new Operation<>(client, input, calledNanos, now(), outcome, result);
        operations.add(operation);
        return operation;
    }

    private long now() {
        return System.nanoTime() - startNanos;
    }

    /** Returns all completed operations in call order. */
    List<Operation<I, R>> operations() {
        List<Operation<I, R>> sorted = new ArrayList<>(operations);
        sorted.sort(Comparator.comparingLong(Operation::callNanos));
        return sorted;
    }
}
