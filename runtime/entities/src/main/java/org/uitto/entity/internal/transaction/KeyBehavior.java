package org.uitto.entity.internal.transaction;

import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.part.Transact;

/** The entity type whose part has the idempotency keys of a log's transactions. It has only their rows, and no entities. */
@KeepEvents(false)
public final class KeyBehavior extends ReplicatedBehavior<String, String, String> {
    private KeyBehavior() {}

    public static Entity<String, ?> entity() {
        return Entity.of(EntityTypeKey.create(String.class, Transact.KEYS_TYPE), _ -> new KeyBehavior());
    }

    @Override
    protected String emptyState() {
        return "";
    }

    @Override
    protected CommandHandler<String, String, String> commandHandler() {
        return (_, _) -> Effect().unhandled();
    }

    @Override
    protected EventHandler<String, String> eventHandler() {
        return (state, _) -> state;
    }
}
