package org.uitto.entity.internal.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Deleted;
import org.uitto.entity.EntityEvent.Divided;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityEvent.Imported;
import org.uitto.entity.EntityEvent.TimersSet;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.layout.SliceRange;
import org.uitto.entity.internal.rebuild.RebuiltState;
import org.uitto.entity.internal.split.MoveHandler;
import org.uitto.entity.internal.split.SplitHandler;
import org.uitto.entity.internal.storage.DurableMailbox;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.storage.ImportOffset;
import org.uitto.entity.internal.storage.MovePage;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.Effect;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.codec.NumberedEvent;
import org.uitto.replicated.internal.effect.Decision;
import org.uitto.replicated.internal.machine.Decisions;

/** Applies events to the entities of one group. A committed event that fails affects its own entity only. */
final class EntityEventHandler<Command> {

    private final EntityTypeKey<Command> key;
    private final KryoCodec codec;
    private final VersionListener versions;
    private final ActiveEntityCache<Command> active;
    private final EntityFailures<Command> failures;
    private BiConsumer<Long, MovePage> onCopied = (_, _) -> {};
    final PlainRecords<Command> plain;

    /** @param versions receives how the stored states and events that are read differ from the classes */
    EntityEventHandler(
            EntityTypeKey<Command> key, KryoCodec codec, ActiveEntityCache<Command> active, VersionListener versions) {
        this.versions = versions;
        this.key = key;
        this.codec = codec;
        this.active = active;
        this.plain = new PlainRecords<>(key, codec, active);
        this.failures = new EntityFailures<>(
                key,
                codec,
                versions,
                active,
                (entities, record, event) -> applyToEntity(entities, key.sliceOf(event.entityId()), record, event));
    }

    /** Passes each page of a move to {@code observer}, with the move's id. A leader may pass one twice in a row. */
    void observeCopiedPages(BiConsumer<Long, MovePage> observer) {
        onCopied = observer;
    }

    EntityFailures<Command> failures() {
        return failures;
    }

    /** Returns the decision for an effect of the host itself. */
    Decision<EntityEvent, EntityTable> decide(EntityTable entities, Effect<EntityEvent, EntityTable> effect) {
        return Decisions.of(entities, effect, this::speculate);
    }

    /** Returns the table after the events of a command, which the runner of {@code entity} has applied. {@code found} is its record in {@code entities}. */
    EntityTable record(
            EntityTable entities,
            String id,
            @Nullable EntityRecord found,
            ActiveEntity<Command> entity,
            List<AppliedEvent<Object>> events) {
        int slice = key.sliceOf(id);
        EntityTable after = entities;
        ActiveEntity<Command> current = entity;
        EntityRecord record = found;
        for (int i = 0; i < events.size(); i++) {
            AppliedEvent<Object> applied = events.get(i);
            EntityRecord before = record;
            if (applied.endsLife()) {
                current = null;
                record = null;
            } else if (current == null) {
                record = active.passivated(entity.instance(), applied);
            } else {
                current = active.next(id, current, applied, i == events.size() - 1);
                record = current.record();
            }
            after = record == null ? without(after, slice, id, before) : after.with(slice, id, before, record);
        }
        return after.withOwnEvent(slice, id);
    }

    /**
     * Returns {@code decision} with what the end of a life does to the mailbox, if a handler, an import or a rebuild has deleted the entity: it
     * drops the stashed firings of timers, and forgets an entity that is gone. The events are in the same entry, so no failover comes between them.
     */
    Decision<EntityEvent, EntityTable> withEndOfLife(Decision<EntityEvent, EntityTable> decision) {
        String id = decision.events().getFirst().entityId();
        DurableMailbox mailbox = decision.state().mailboxOf(id);
        if (mailbox.isEmpty() || !(decision.events().getFirst() instanceof Happened)) {
            return decision;
        }
        boolean isGone = decision.state().findOwned(key, id) == null;
        List<EntityEvent> more = new ArrayList<>();
        if ((isGone || decision.endsLife()) && mailbox.hasFirings()) {
            more.add(new EntityEvent.Unstashed(id, DurableMailbox.ALL_FIRINGS, true));
        }
        if (isGone && mailbox.isRemembered()) {
            more.add(new EntityEvent.Remembered(id, false));
        }
        return decision.andEvents(more, this::speculate);
    }

    /** Applies an event that is not in the log yet, and throws if its entity cannot. */
    EntityTable speculate(EntityTable entities, EntityEvent event) {
        return apply(entities, event, false);
    }

    /** Applies an event from the log. If its entity cannot, that entity fails. */
    EntityTable apply(EntityTable entities, EntityEvent event) {
        return apply(entities, event, true);
    }

    private EntityTable apply(EntityTable entities, EntityEvent event, boolean isLogged) {
        return switch (event) {
            case Divided divided -> entities.withRange(new SliceRange(0, divided.groups()));
            case EntityEvent.ChunkCopied copied ->
                MoveHandler.apply(entities, copied, page -> {
                    onCopied.accept(copied.moveId(), page);
                    return page.addTo(entities, codec, versions, failures::recovered);
                });
            case EntityEvent.SplitUpdated _, EntityEvent.SlicesMoved _, EntityEvent.SlicesReleased _ ->
                SplitHandler.apply(key, entities, event);
            // The entity was deleted before, or has moved.
            case EntityEvent.Erased _, EntityEvent.HandoverErased _ ->
                entities.purging(key.sliceOf(event.entityId()), event.entityId());
            case Deleted _,
                    Happened _,
                    Imported _,
                    EntityEvent.Remembered _,
                    EntityEvent.Stashed _,
                    TimersSet _,
                    EntityEvent.Unstashed _ -> applyInOwnedSlice(entities, event, isLogged);
        };
    }

    private EntityTable applyInOwnedSlice(EntityTable entities, EntityEvent event, boolean isLogged) {
        String id = event.entityId();
        int slice = key.sliceOf(id);
        entities.requireOwned(key, slice, id);
        if (DurableMailbox.isChangedBy(event)) {
            // The entity may not be loaded: the erasure of a sender removes its messages from any stash.
            return entities.withMailboxAfter(event);
        }
        EntityRecord record = entities.find(slice, id);
        if (event instanceof Imported imported) { // The preceding events were imported, not the entity's own.
            return entities.withImport(
                    slice,
                    id,
                    imported.upTo() == 0 ? null : new ImportOffset(imported.source(), imported.upTo(), false));
        } else if (event instanceof Deleted) {
            return without(entities, slice, id, record).withOwnEvent(slice, id).withMailboxAfter(event);
        } else if (RebuiltState.isIn(event)) {
            EntityRecord rebuilt = RebuiltState.recordOf((Happened) event, codec, versions);
            EntityTable others = without(entities, slice, id, record);
            return rebuilt == null ? others : others.with(slice, id, null, rebuilt);
        }
        EntityTable next = isolated(entities, slice, record, event, isLogged);
        if (!isLogged) {
            failures.requireAvailable(next, id);
        }
        return event instanceof Happened ? next.withOwnEvent(slice, id) : next;
    }

    private EntityTable isolated(
            EntityTable entities, int slice, @Nullable EntityRecord record, EntityEvent event, boolean isLogged) {
        if (record instanceof FailedEntityRecord failed) {
            return failures.append(entities, failed, event);
        } else if (event instanceof Happened happened && happened.event() instanceof StoredValue) {
            return failures.unreadable(entities, record, happened);
        }
        try {
            return applyToEntity(entities, slice, record, event);
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            if (!isLogged) {
                throw failures.rejection(event, e);
            }
            return failures.failed(entities, record, event, e);
        }
    }

    private EntityTable applyToEntity(
            EntityTable entities, int slice, @Nullable EntityRecord record, EntityEvent event) {
        String id = event.entityId();
        if (event instanceof Happened happened) {
            if (happened.event() instanceof RecordBehavior.Changed<?> changed && plain.includes(id, record)) {
                return withValue(entities, slice, id, record, changed, happened.numbered());
            }
            ActiveEntity<Command> before = active.activate(record, id);
            AppliedEvent<Object> applied = before.instance().runner().apply(before.life(), happened.numbered());
            return applied.endsLife()
                    ? without(entities, slice, id, record)
                    : entities.with(
                            slice,
                            id,
                            record,
                            Objects.requireNonNull(
                                    active.next(id, before, applied, true).record()));
        } else if (event instanceof TimersSet set && record != null) {
            long[] times = set.times().stream().mapToLong(Long::longValue).toArray();
            return entities.with(slice, id, record, active.withTimes(id, record, times));
        }
        return entities;
    }

    /** Returns the table after the event of a {@linkplain PlainRecords plain} record. */
    EntityTable withValue(
            EntityTable entities,
            int slice,
            String id,
            @Nullable EntityRecord record,
            RecordBehavior.Changed<?> changed,
            NumberedEvent event) {
        if (changed.value().isEmpty()) {
            return without(entities, slice, id, record);
        }
        failures.onRemoved(id);
        return entities.with(
                slice, id, record, active.passivated(id, changed.value().get(), event.value(), event.sequenceNr()));
    }

    private EntityTable without(EntityTable entities, int slice, String id, @Nullable EntityRecord record) {
        active.evict(id);
        failures.onRemoved(id);
        return entities.without(slice, id, record);
    }
}
