package org.uitto.replicated;

/**
 * Decides the effect of a command. Runs on the leader only, so it may read the clock or use random numbers. It must not
 * modify the state or have side effects: those belong in the returned effect.
 *
 * <p>As an exception, a handler may call {@code tell} on a typed {@code ActorRef} of the command, on its own thread. That message is held
 * back until the state that the handler saw is committed, and is dropped if the handler throws. A handler cannot wait for a reply from its
 * own group: after a second, that ask fails with {@code UnknownOutcome}. The log names a handler that takes 2 s.
 */
@FunctionalInterface
public interface CommandHandler<Command, Event, State> {
    /**
     * Handles one command.
     *
     * @param state the state after all previously handled commands, including those that are not committed yet
     * @return the effect; throwing an exception instead rejects the command and leaves the state unchanged
     */
    Effect<Event, State> apply(State state, Command command);
}
