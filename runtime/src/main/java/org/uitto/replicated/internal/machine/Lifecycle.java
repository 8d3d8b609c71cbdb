package org.uitto.replicated.internal.machine;

import java.util.Collections;
import java.util.Iterator;
import java.util.Optional;
import org.uitto.log.Lineage;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.Timers;

/** The reactions of a {@link StateMachine} to its replica and to time. They change no state, except through commands. */
public interface Lifecycle<Command, State> {
    /** Delivers a signal with the committed state. */
    void signal(State state, ReplicaSignal signal);

    /** Passes the mailboxes of a new leadership, before that is signaled. */
    default void onLeading(Mailboxes<Command> mailboxes) {}

    /** Reports that a command from {@link Mailboxes#add} was rejected, for a reason that may pass if it {@code isTemporary}. */
    default void onRejected(Command command, String reason, boolean isTemporary) {}

    /** Called when a replica that was the leader has terminated. */
    default void onStopped(State state) {}

    /** Returns the timers that the leader runs in {@code state}. */
    Timers<Command> timers(State state);

    /** Returns the commands that correct the stored deadlines of timers, after the clock was found to have been ahead. An empty element asks for a pause. */
    default Iterator<Optional<Command>> timerCorrections(State state) {
        return Collections.emptyIterator();
    }

    /** See {@link LineageAware}. */
    default void onLineage(Lineage lineage) {}
}
