package org.uitto.replicated.internal.state;

import java.util.Optional;
import org.uitto.replicated.Effect;
import org.uitto.replicated.internal.protocol.ProxyInput.Answer;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.Origin;

/** A command that the leader has handled and whose effect waits. */
class HandledCommand<Event, State> {
    final Origin origin;
    final Effect<Event, State> effect;
    final State stateAfter;
    /** What to answer; empty if that is yet to be made of the state. */
    final Optional<Answer> answer;

    private HandledCommand(Origin origin, Effect<Event, State> effect, State stateAfter, Optional<Answer> answer) {
        this.origin = origin;
        this.effect = effect;
        this.stateAfter = stateAfter;
        this.answer = answer;
    }

    /** One that has changed nothing, and waits until it is confirmed that this node leads. */
    static final class Unconfirmed<Event, State> extends HandledCommand<Event, State> {
        /** Of the confirmation that it waits for. */
        final long ticket;

        Unconfirmed(
                Origin origin, Effect<Event, State> effect, State stateAfter, long ticket, Optional<Answer> answer) {
            super(origin, effect, stateAfter, answer);
            this.ticket = ticket;
        }
    }

    /** One that is in the log of this term, and waits until it is committed. */
    static final class Proposed<Event, State> extends HandledCommand<Event, State> {
        /** What the log has of it, but for the events. */
        final CommandEntry entry;
        /** Of the whole entry. */
        final int lengthBytes;

        Proposed(
                Origin origin,
                Effect<Event, State> effect,
                State stateAfter,
                Answer answer,
                CommandEntry entry,
                int lengthBytes) {
            super(origin, effect, stateAfter, Optional.of(answer));
            this.entry = entry;
            this.lengthBytes = lengthBytes;
        }
    }
}
