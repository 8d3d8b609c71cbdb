package org.uitto.entity.internal.transaction;

import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.part.Transact;

/** The entities whose idempotency keys are those of a log's transactions. They persist nothing, and reply with what the key is to store. */
@KeepEvents(false)
public final class KeyBehavior extends ReplicatedBehavior<Transact.Echo, String, String> {
    private KeyBehavior() {}

    public static Entity<Transact.Echo, ?> entity() {
        return Entity.of(EntityTypeKey.create(Transact.Echo.class, Transact.KEYS_TYPE), _ -> new KeyBehavior());
    }

    @Override
    protected String emptyState() {
        return "";
    }

    @Override
    protected CommandHandler<Transact.Echo, String, String> commandHandler() {
        return (_, echo) -> Effect().reply(echo.replyTo(), echo.reply());
    }

    @Override
    protected EventHandler<String, String> eventHandler() {
        return (state, _) -> state;
    }
}
