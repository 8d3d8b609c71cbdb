package org.uitto.replicated.internal.protocol;

/**
 * Marks the commands that overload must not refuse: those of durable messages, of leases and of operators. Their senders
 * have only a few of them in flight.
 */
public interface AlwaysAdmitted {
    /** Returns whether a command is marked, within any envelope. */
    static boolean appliesTo(Object command) {
        return ReplyTargets.unwrap(command) instanceof AlwaysAdmitted;
    }
}
