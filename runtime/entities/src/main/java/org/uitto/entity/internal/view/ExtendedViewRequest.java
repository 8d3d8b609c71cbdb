package org.uitto.entity.internal.view;

import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityCommand;

/**
 * A {@link ViewRequest} with the options of protocol version 6.
 *
 * @param skipsFailed whether the replica lists the entities whose rows are unknown, instead of refusing
 */
public record ExtendedViewRequest<Command>(ViewRequest<Command> basic, boolean skipsFailed)
        implements EntityCommand<Command> {
    /** Returns a request of either kind in this form; null for any other command. */
    public static <Command> @Nullable ExtendedViewRequest<Command> of(EntityCommand<Command> command) {
        if (command instanceof ViewRequest<Command> basic) {
            return new ExtendedViewRequest<>(basic, false);
        }
        return command instanceof ExtendedViewRequest<Command> extended ? extended : null;
    }

    public boolean hasOptions() {
        return skipsFailed;
    }

    public ActorRef<ViewReply> replyTo() {
        return basic.replyTo();
    }
}
