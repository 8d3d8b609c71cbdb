package org.uitto.replicated.internal.tracing;

import java.util.Optional;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicationException;

/**
 * Traces commands from the caller to the leader and back, for {@code org.uitto.tracing}. Thread-safe; no method may
 * block.
 */
@InternalApi
public interface CommandTracer {
    /** Traces nothing. */
    CommandTracer NONE = new CommandTracer() {};

    /**
     * Called on the caller's thread when it sends a command that expects a reply.
     *
     * @param isRead whether any replica may serve it
     * @return empty if the command is not traced
     */
    default Optional<Call> called(GroupId group, Object command, boolean isRead) {
        return Optional.empty();
    }

    /**
     * Called when a leader is about to handle a command.
     *
     * @param context the sender's {@link Call#context}
     */
    default Handling handled(CommandLocation location, byte[] context) {
        return Handling.NONE;
    }

    /** Identifies a command and the leader that handles it. {@code number} is its sequence number in the session. */
    record CommandLocation(GroupId group, NodeId node, long term, long session, long number) {}

    /** The caller's side of a traced command. */
    interface Call {
        /** Returns the trace context to send to the leader; may be empty. The array must not be modified. */
        byte[] context();

        /** Called each time the command is sent to the leader of {@code term}, including retries. */
        void sent(long term, long session, long number);

        /**
         * Called when the command has completed.
         *
         * @param failure the failure; empty on success
         */
        void ended(Optional<ReplicationException> failure);
    }

    /** The leader's side of a traced command. */
    interface Handling {
        /** Records nothing. */
        Handling NONE = new Handling() {};

        /** Returns the trace context for the durable messages that the command sends; may be empty. */
        default String context() {
            return "";
        }

        /** Called before a step of a transaction, whose command is for the part {@code group}. Returns the action to run after it. */
        default Runnable step(String group, Object command, boolean isRead) {
            return () -> {};
        }

        /** Called when the command's events are committed and applied, as the entry at {@code index}. */
        default void committed(long index) {}

        /**
         * Called when the reply is sent.
         *
         * @param outcome {@code answered}, {@code repeated} for a duplicate, or the reason for the failure
         */
        default void ended(String outcome) {}
    }
}
