package org.uitto.testkit.internal.history;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Records the operations of a run's clients as they happen. Not thread-safe.
 *
 * @param <I> the input of an operation
 * @param <R> the result of an operation
 */
public final class History<I, R> {
    private final LongSupplier clock;
    private final List<Operation<I, R>> complete = new ArrayList<>();
    private final Set<Call> open = new LinkedHashSet<>();

    /** Creates a history that takes all clients' times from {@code clock}, such as {@code world::nowNanos}. */
    public History(LongSupplier clock) {
        this.clock = clock;
    }

    /** A pending operation. It is completed at most once. */
    public final class Call {
        private final String client;
        private final I input;
        private final long callNanos;

        private Call(String client, I input) {
            this.client = client;
            this.input = input;
            this.callNanos = clock.getAsLong();
        }

        /** Records that the operation took effect with {@code result}. */
        public void ok(R result) {
            if (open.remove(this)) {
                long now = clock.getAsLong();
                complete.add(new Operation<>(client, input, callNanos, now, Operation.Outcome.OK, result));
            }
        }

        /** Records that the operation had no effect and never will. */
        public void fail() {
            if (open.remove(this)) {
                long now = clock.getAsLong();
                complete.add(new Operation<>(client, input, callNanos, now, Operation.Outcome.FAIL, null));
            }
        }

        /** Records that the client gave up; the operation may or may not take effect. */
        public void unknown() {
            if (open.remove(this)) {
                complete.add(unknownOperation());
            }
        }

        private Operation<I, R> unknownOperation() {
            return new Operation<>(client, input, callNanos, clock.getAsLong(), Operation.Outcome.UNKNOWN, null);
        }
    }

    /** Records that {@code client} calls {@code input} now. */
    public Call call(String client, I input) {
        Call call = new Call(client, input);
        open.add(call);
        return call;
    }

    /** Returns the number of completed operations, including those with an unknown outcome. */
    public int endedCount() {
        return complete.size();
    }

    /** Returns all operations so far. Pending ones have an unknown outcome. */
    public List<Operation<I, R>> operations() {
        List<Operation<I, R>> all = new ArrayList<>(complete);
        open.forEach(call -> all.add(call.unknownOperation()));
        return all;
    }
}
