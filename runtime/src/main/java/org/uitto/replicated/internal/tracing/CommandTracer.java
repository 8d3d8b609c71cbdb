package org.uitto.replicated.internal.tracing;

import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;

/**
 * Follows commands from their callers to the leader and back, for {@code org.uitto.tracing}. Thread-safe; none of its methods
 * blocks.
 */
@InternalApi
public interface CommandTracer {
    /** Follows nothing. */
    CommandTracer NONE = new CommandTracer() {};

    /**
     * A caller sends a command that it wants answered, on the thread on which this runs.
     *
     * @param isRead whether any replica may answer it
     * @return empty if nobody wants to know what becomes of it
     */
    default Optional<Call> called(GroupId group, Object command, boolean isRead) {
        return Optional.empty();
    }

    /**
     * A leader is about to handle a command.
     *
     * @param context what {@link Call#context} said where it comes from
     */
    default Handling handled(Place place, byte[] context) {
        return Handling.NONE;
    }

    /** Where a command is handled, and which one it is: {@code number} counts those of a session. */
    record Place(GroupId group, NodeId node, long term, long session, long number) {}

    /** A command as its caller sees it. */
    interface Call {
        /** What travels with the command to whoever leads; may be empty. Not to be changed. */
        byte[] context();

        /** The command leaves for the leader of {@code term}, perhaps not for the first time. */
        void sent(long term, long session, long number);

        /**
         * The caller has its reply, or there is none to come.
         *
         * @param failure why it has none; empty if all went well
         */
        void ended(Optional<ReplicationException> failure);
    }

    /** A command as its leader sees it. */
    interface Handling {
        /** Of no interest to anybody. */
        Handling NONE = new Handling() {};

        /** What the command has changed is committed, as the entry at {@code index}, and applied. */
        default void committed(long index) {}

        /**
         * The answer leaves.
         *
         * @param outcome in a word: {@code answered}, {@code repeated} for one that was handled before, or why it failed
         */
        default void ended(String outcome) {}
    }
}
