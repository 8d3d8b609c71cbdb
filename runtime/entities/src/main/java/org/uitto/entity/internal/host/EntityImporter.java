package org.uitto.entity.internal.host;

import java.util.List;
import java.util.Optional;
import org.uitto.entity.EntityCommand.ForgetImport;
import org.uitto.entity.EntityCommand.Import;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Deleted;
import org.uitto.entity.EntityEvent.Imported;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.ImportAnswer;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityRecordWithTimers;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.effect.Step;

/** Handles the commands that import an entity from another journal. */
final class EntityImporter<Command> {
    private final EntityTypeKey<Command> key;
    private final EntityInvoker<Command> invoker;
    private final EffectFactory<EntityEvent, EntityTable> effects;
    private final EntityEventHandler<Command> events;

    EntityImporter(
            EntityTypeKey<Command> key,
            EntityInvoker<Command> invoker,
            EffectFactory<EntityEvent, EntityTable> effects,
            EntityEventHandler<Command> events) {
        this.key = key;
        this.invoker = invoker;
        this.effects = effects;
        this.events = events;
    }

    /** Persists the events of {@code batch} if it is the next one; otherwise replies with the progress so far. */
    Decision<EntityEvent, EntityTable> onImport(EntityTable entities, Import<Command> batch) {
        String id = batch.entityId();
        EntityRecord record = entities.findOwned(key, id);
        ImportAnswer progress = ImportHandler.status(record, entities.importOf(key.sliceOf(id), id), batch);
        if (!ImportHandler.isNext(batch, progress)) {
            return events.decide(entities, effects.reply(batch.replyTo(), progress));
        }
        EntityInvoker<Command>.Invocation invocation = invoker.startPassive(entities, id);
        List<AppliedEvent<Object>> applied;
        try {
            applied = ImportHandler.apply(batch, invocation);
        } catch (ImportHandler.RefusedException e) {
            return events.decide(
                    entities,
                    effects.reply(
                            batch.replyTo(), ImportHandler.refused(batch.after(), String.valueOf(e.getMessage()))));
        }
        ActiveEntity<Command> entity = invocation.entity();
        long upTo = batch.events().isEmpty()
                ? batch.after()
                : batch.events().getLast().number();
        Object state = applied.isEmpty() ? entity.state() : applied.getLast().state();
        Step reply = new Step.Reply(batch.replyTo().unsafeUpcast(), ImportHandler.accepted(upTo));
        boolean exists = entity.record() != null || !applied.isEmpty();
        boolean updatesTimers =
                exists && (batch.isLast() || (entity.record() instanceof EntityRecordWithTimers && !applied.isEmpty()));
        Decision<EntityEvent, EntityTable> decision =
                invocation.record(Decision.of(state, List.of(reply)).withEvents(applied, state), updatesTimers);
        return upTo == 0 ? decision : decision.andEvents(progressEvents(batch, upTo, decision), events::speculate);
    }

    /**
     * Returns the events that store the progress of an import. Its last batch sets the timers even if there are none. That records that
     * the import has finished,  so that a rebuild may start timers.
     */
    private List<EntityEvent> progressEvents(
            Import<Command> batch, long upTo, Decision<EntityEvent, EntityTable> decision) {
        String id = batch.entityId();
        Imported offset = new Imported(id, batch.source(), upTo);
        if (!batch.isLast() || decision.events().stream().anyMatch(EntityEvent.TimersSet.class::isInstance)) {
            return List.of(offset);
        }
        long[] times = EntityRecord.timesOf(decision.state().findOwned(key, id));
        return List.of(EntityRecord.timersSet(id, times), offset);
    }

    /** Deletes the entity and its import progress, so that it can be imported again. */
    Effect<EntityEvent, EntityTable> onForget(ForgetImport<Command> command) {
        String id = command.entityId();
        return effects.persist(List.of(new Deleted(id), new Imported(id, "", 0)))
                .thenReply(command.replyTo(), _ -> new ImportAnswer(0, Optional.empty()));
    }
}
