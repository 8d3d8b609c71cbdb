package org.uitto.entity.internal.host;

import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.internal.storage.EntityStore;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.UniqueRows;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.effect.KeyedCommand;
import org.uitto.replicated.internal.idempotency.KeyRows;
import org.uitto.replicated.internal.idempotency.KeyTask;

/** Tells the {@link EntityStore} what the commands and events of a group read. */
record StoreHost<Command>(EntityHost<Command> definition, ActorSystem<?> system, ActiveEntityCache<Command> active)
        implements EntityStore.Host {
    @Override
    public void addRequiredKeys(EntityTable table, Object commandOrEvent, Consumer<Object> keys) {
        String id = commandOrEvent instanceof EntityEvent event
                ? event.entityId()
                : EntityEnvelopes.addresseeOf(commandOrEvent);
        if (id != null) {
            keys.accept(id);
        }
        if (id != null && definition.hasUniqueKeys && !(commandOrEvent instanceof EntityEvent)) {
            keys.accept(UniqueRows.keysOf(id));
        }
        EntityCommands.otherKeysOf(definition.key, table, commandOrEvent).forEach(keys);
        if (commandOrEvent instanceof KeyTask task) {
            task.reads().forEach(keys);
        } else if (id != null && EntityEnvelopes.messageIn(commandOrEvent) instanceof KeyedCommand keyed) {
            keys.accept(KeyRows.keyOf(definition.key.sliceOf(id), id, keyed.key()));
        }
    }

    @Override
    public BiFunction<EntityTable, String, EntityTable> newRecovery(VersionListener listener) {
        KryoCodec codec = KryoCodec.get(system);
        var cache = new ActiveEntityCache<>(
                system, definition.key, definition.behaviors, codec, MutableStateCopier.ofEntities(codec), null);
        EntityFailures<Command> failures = new EntityEventHandler<>(definition.key, codec, cache, listener).failures();
        return (table, id) -> {
            EntityTable recovered = failures.recovered(table, id);
            cache.passivate(id); // This cache has no limit in bytes, and no entity is recovered twice.
            return recovered;
        };
    }

    @Override
    public boolean isActive(String entityId) {
        return active.contains(entityId);
    }
}
