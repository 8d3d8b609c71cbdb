package org.uitto.replicated.internal.idempotency;

import java.util.function.Function;
import org.uitto.replicated.Effect;
import org.uitto.replicated.internal.effect.KeyedCommand;

/** Takes the place of a {@link KeyedCommand} on its way to an entity, whose host decides where its handler is called. */
public interface KeyedCall {
    /** Returns the command. A stash keeps it with its key, which is checked again when it is unstashed. */
    KeyedCommand command();

    /** Returns the effect of {@code handler} for the command without its key; for a repeat, an effect that only replies. */
    <Event, State> Effect<Event, State> apply(Function<Object, Effect<Event, State>> handler);
}
