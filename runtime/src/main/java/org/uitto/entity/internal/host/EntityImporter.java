package org.uitto.entity.internal.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.entity.EntityCommand.ForgetImport;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Deleted;
import org.uitto.entity.EntityEvent.Imported;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;

/** Handles the commands that import an entity from another journal. */
final class EntityImporter<Command> {
    private final EntityTypeKey<Command> key;
    private final EntityInvoker<Command> invoker;
    private final EffectFactory<EntityEvent, EntityTable> effects;

    EntityImporter(
            EntityTypeKey<Command> key,
            EntityInvoker<Command> invoker,
            EffectFactory<EntityEvent, EntityTable> effects) {
        this.key = key;
        this.invoker = invoker;
        this.effects = effects;
    }

    /** Persists the events of {@code batch} if it is the next one; otherwise replies with the progress so far. */
    Effect<EntityEvent, EntityTable> onImport(EntityTable entities, Import<Command> batch, boolean hasThirdVersion) {
        String id = batch.entityId();
        EntityRecord record = entities.findOwned(key, id);
        ImportAnswer progress = ImportHandler.status(record, entities.importOf(key.sliceOf(id), id), batch);
        if (!ImportHandler.isNext(batch, progress)) {
            return effects.reply(batch.replyTo(), progress);
        }
        EntityInvoker<Command>.Invocation invocation = invoker.startPassive(entities, id);
        if (batch.isLast()) {
            invocation.recomputeTimers();
        }
        List<EntityEvent> events = new ArrayList<>();
        ImportAnswer reply = ImportHandler.apply(batch, invocation.entity(), invocation, events, hasThirdVersion);
        return effects.persist(events).thenReply(batch.replyTo(), after -> reply);
    }

    /** Deletes the entity and its import progress, so that it can be imported again. */
    Effect<EntityEvent, EntityTable> onForget(ForgetImport<Command> command) {
        String id = command.entityId();
        return effects.persist(List.of(new Deleted(id), new Imported(id, "", 0)))
                .thenReply(command.replyTo(), after -> new ImportAnswer(0, Optional.empty()));
    }
}
