package org.uitto.testkit.internal.history;

import java.util.ArrayList;
import java.util.List;
import org.uitto.testkit.SequentialModel;

/** The model of a FIFO queue of strings that starts empty. */
public final class QueueModel implements SequentialModel<List<String>, QueueModel.Input, String> {
    /** The result of dequeuing from an empty queue. */
    public static final String EMPTY = "";

    /** An operation on the queue. */
    public sealed interface Input {}

    /** Appends {@code value}, which is not {@link #EMPTY}, and returns it. */
    public record Enqueue(String value) implements Input {}

    /** Removes and returns the first element; {@link #EMPTY} if there is none. */
    public record Dequeue() implements Input {}

    @Override
    public List<String> initial() {
        return List.of();
    }

    @Override
    public Step<List<String>, String> apply(List<String> state, Input input) {
        if (input instanceof Enqueue enqueue) {
            List<String> longer = new ArrayList<>(state);
            longer.add(enqueue.value());
            return new Step<>(List.copyOf(longer), enqueue.value());
        }
        return state.isEmpty()
                ? new Step<>(state, EMPTY)
                : new Step<>(List.copyOf(state.subList(1, state.size())), state.getFirst());
    }

    @Override
    public boolean isRead(Input input) {
        return false;
    }
}
