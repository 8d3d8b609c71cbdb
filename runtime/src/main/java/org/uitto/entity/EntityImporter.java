package org.uitto.entity;

import java.util.ArrayList;
import java.util.List;
import org.uitto.entity.EntityCommand.ForgetImport;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.EntityEvent.Deleted;
import org.uitto.entity.EntityEvent.Imported;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;

/** Handles the commands that import an entity from another journal. */
final class EntityImporter<Command> {
    private final EntityTypeKey<Command> key;
    private final EntityInvoker<Command> invoker;
    private final EffectFactory<EntityEvent, Entities> effects;

    EntityImporter(
            EntityTypeKey<Command> key, EntityInvoker<Command> invoker, EffectFactory<EntityEvent, Entities> effects) {
        this.key = key;
        this.invoker = invoker;
        this.effects = effects;
    }

    /** Persists the events of {@code batch} if it is the next one; otherwise replies with the progress so far. */
    Effect<EntityEvent, Entities> onImport(Entities entities, Import<Command> batch, boolean hasThirdVersion) {
        String id = batch.entityId();
        EntityRecord record = entities.findOwned(key, id);
        ImportAnswer progress = ImportHandler.status(record, entities.imports().find(key.sliceOf(id), id), batch);
        if (!ImportHandler.isNext(batch, progress)) {
            return effects.reply(batch.replyTo(), progress);
        }
        EntityInvoker<Command>.Invocation invocation = invoker.start(entities, id, record);
        if (batch.isLast()) {
            invocation.recomputeTimers();
        }
        List<EntityEvent> events = new ArrayList<>();
        ImportAnswer reply = ImportHandler.apply(batch, invocation.entity(), invocation, events, hasThirdVersion);
        return effects.persist(events).thenReply(batch.replyTo(), after -> reply);
    }

    /** Deletes the entity and its import progress, so that it can be imported again. */
    Effect<EntityEvent, Entities> onForget(ForgetImport<Command> command) {
        String id = command.entityId();
        return effects.persist(List.of(new Deleted(id), new Imported(id, "", 0)))
                .thenReply(command.replyTo(), after -> ImportAnswer.NOTHING);
    }
}
