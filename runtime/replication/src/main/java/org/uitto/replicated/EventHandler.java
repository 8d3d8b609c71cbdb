package org.uitto.replicated;

/**
 * Applies an event to the state. Runs on every replica, in the same order, and must be deterministic: it may depend
 * only on its arguments. It may modify the state in place only within the limits described in
 * {@link ReplicatedBehavior}. The leader applies the first events of each class twice, and rejects the command if the results differ.
 */
@FunctionalInterface
public interface EventHandler<State, Event> {
    /** Returns the state after {@code event}. */
    State apply(State state, Event event);
}
