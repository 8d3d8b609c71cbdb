package org.uitto.replicated.internal.effect;

import org.uitto.replicated.EntityType;

/** A reference to an entity, as the receiver of a durable message. */
public interface EntityAddress<Command> {
    EntityType<Command> typeKey();

    String entityId();
}
