package org.uitto.replicated.internal.state;

import java.util.Optional;
import org.uitto.replicated.Effect;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandOrigin;

/** A command that the leader has handled, and whose side effects are pending. */
class HandledCommand<Event, State> {
    final CommandOrigin origin;
    final Effect<Event, State> effect;
    final State stateAfter;
    /** The reply for the proxy; empty if it must still be computed from the state. */
    final Optional<CommandResult> reply;

    private HandledCommand(
            CommandOrigin origin, Effect<Event, State> effect, State stateAfter, Optional<CommandResult> reply) {
        this.origin = origin;
        this.effect = effect;
        this.stateAfter = stateAfter;
        this.reply = reply;
    }

    /** A command without events, which waits until this node's leadership is confirmed. */
    static final class Unconfirmed<Event, State> extends HandledCommand<Event, State> {
        /** The ticket of the confirmation that it waits for. */
        final long ticket;

        Unconfirmed(
                CommandOrigin origin,
                Effect<Event, State> effect,
                State stateAfter,
                long ticket,
                Optional<CommandResult> reply) {
            super(origin, effect, stateAfter, reply);
            this.ticket = ticket;
        }
    }

    /** A command that was proposed in this term, and waits until it is committed. */
    static final class Proposed<Event, State> extends HandledCommand<Event, State> {
        /** The header of its log entry. */
        final CommandEntry entry;
        /** The size of the whole entry. */
        final int lengthBytes;

        Proposed(
                CommandOrigin origin,
                Effect<Event, State> effect,
                State stateAfter,
                CommandResult reply,
                CommandEntry entry,
                int lengthBytes) {
            super(origin, effect, stateAfter, Optional.of(reply));
            this.entry = entry;
            this.lengthBytes = lengthBytes;
        }
    }
}
