package org.uitto.replicated.internal.state;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResult;
import org.uitto.replicated.internal.session.CommandEntry;
import org.uitto.replicated.internal.session.CommandOrigin;
import org.uitto.replicated.internal.session.ReadOnlyResult;

/** A command that the leader has handled, and whose side effects are pending. */
abstract class HandledCommand<Event, State> {
    final CommandOrigin origin;

    /** The entity that it is for; null for the whole replicated actor. */
    final @Nullable String entityId;

    final Decision<Event, State> decision;

    /** The index of the next step of its decision. */
    int nextStep;

    /** Whether its proxy has been sent a result. */
    boolean isAnswered;

    /** Whether it only marks the place of a reply that an earlier leader has stored, for the side effects that follow. */
    boolean isRepeated;

    /** Whether a side effect has sent a message to its ask. */
    boolean isAskAnsweredDirectly;

    private HandledCommand(CommandOrigin origin, @Nullable String entityId, Decision<Event, State> decision) {
        this.origin = origin;
        this.entityId = entityId;
        this.decision = decision;
    }

    /** Returns the result for its proxy. */
    abstract CommandResult result();

    /** Returns whether the log may have its result, so that a later leader can find it. */
    abstract boolean isLogged();

    /** A command without events or side effects, which waits until this node's leadership is confirmed. */
    static final class Unconfirmed<Event, State> extends HandledCommand<Event, State> {
        /** The ticket of the confirmation that it waits for. */
        final long ticket;

        private final ReadOnlyResult result;

        Unconfirmed(ReadOnlyResult result, @Nullable String entityId, Decision<Event, State> decision, long ticket) {
            super(result.origin(), entityId, decision);
            this.result = result;
            this.ticket = ticket;
        }

        /** Makes it the effect of one entity in a transaction, whose own pending command answers the proxy. */
        Unconfirmed<Event, State> asAnswered() {
            isAnswered = true;
            return this;
        }

        /** Makes it the mark of a repeated reply. */
        Unconfirmed<Event, State> asRepeated() {
            isRepeated = true;
            isAnswered = true;
            return this;
        }

        @Override
        CommandResult result() {
            return result.toResult();
        }

        @Override
        boolean isLogged() {
            return result.isLogged();
        }
    }

    /** A command that was proposed in this term, and waits until it is committed. */
    static final class Proposed<Event, State> extends HandledCommand<Event, State> {
        /** The header of its log entry. */
        final CommandEntry entry;

        /** The size of the whole entry. */
        final int lengthBytes;

        private final @Nullable CommandResult result;

        /** @param result null if the entry only logs the result of an {@link Unconfirmed} command, which answers the proxy itself */
        Proposed(
                CommandOrigin origin,
                @Nullable String entityId,
                Decision<Event, State> decision,
                @Nullable CommandResult result,
                CommandEntry entry,
                int lengthBytes) {
            super(origin, entityId, decision);
            this.result = result;
            this.isAnswered = result == null;
            this.entry = entry;
            this.lengthBytes = lengthBytes;
        }

        @Override
        CommandResult result() {
            return Objects.requireNonNull(result);
        }

        @Override
        boolean isLogged() {
            return true;
        }
    }
}
