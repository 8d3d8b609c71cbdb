package org.uitto.replicated.internal.replica;

import java.util.Optional;
import java.util.function.Predicate;
import org.uitto.replicated.ReplicaSignal;

/** The timers of a replica's state machine; see {@link RunningTimers}. */
interface ReplicaTimers<Command, State> {
    /** Updates the timers after a replica signal; {@code state} is the committed state. */
    void onSignal(State state, ReplicaSignal signal);

    /** Updates the timers of a leader, also after its store has loaded further ones. */
    void refresh(State state);

    /** Reschedules a timer whose command cannot be handled at the moment. */
    void postpone(Object key);

    /**
     * Handles a fired timer. Returns its command, unless it is not due yet or an uncommitted command has cancelled it.
     *
     * @param speculative the state after all handled commands
     */
    Optional<Command> fire(Object key, State speculative);

    /** Returns the test of whether a state declares the timer that has just fired. */
    Predicate<State> declares(Object key);
}
