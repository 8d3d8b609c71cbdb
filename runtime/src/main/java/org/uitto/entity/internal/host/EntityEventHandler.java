package org.uitto.entity.internal.host;

import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Deleted;
import org.uitto.entity.EntityEvent.Divided;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityEvent.Imported;
import org.uitto.entity.EntityEvent.TimersSet;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.rebuild.RebuiltState;
import org.uitto.entity.internal.split.SplitHandler;
import org.uitto.entity.internal.storage.DurableMailbox;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.entity.internal.storage.ImportOffset;
import org.uitto.entity.internal.storage.SliceRange;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.StoredValue;
import org.uitto.replicated.NumberedEvent;

/** Applies events to the entities of one group. A committed event that fails affects its own entity only. */
final class EntityEventHandler<Command> {
    /** A state change that a command handler has already computed. */
    record Transition(
            EntityInstance<?> instance, EntityEvent event, NumberedEvent applied, Object before, Object after) {}

    private final EntityTypeKey<Command> key;
    private final KryoCodec codec;
    private final ActiveEntityCache<Command> active;
    private final EntityFailures<Command> failures;

    /** The transitions of the latest command, in order. They are kept so that its events need not be applied twice. */
    private final Queue<Transition> proposed = new ArrayDeque<>();

    EntityEventHandler(EntityTypeKey<Command> key, KryoCodec codec, ActiveEntityCache<Command> active) {
        this.key = key;
        this.codec = codec;
        this.active = active;
        this.failures = new EntityFailures<>(
                key,
                codec,
                active,
                (entities, record, event) -> applyToEntity(entities, key.sliceOf(event.entityId()), record, event));
    }

    EntityFailures<Command> failures() {
        return failures;
    }

    /** Discards the transitions of the previous command. */
    void startCommand() {
        proposed.clear();
    }

    void propose(Transition transition) {
        proposed.add(transition);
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
        if (event instanceof Divided divided) {
            return entities.withRange(new SliceRange(0, divided.groups()));
        } else if (SplitHandler.isSplitEvent(event)) {
            return SplitHandler.apply(key, entities, event);
        } else if (event instanceof EntityEvent.Erased || event instanceof EntityEvent.HandoverErased) {
            return entities.purging(
                    key.sliceOf(event.entityId()), event.entityId()); // It was deleted before, or has moved.
        }
        String id = event.entityId();
        int slice = key.sliceOf(id);
        EntityRecord record = entities.findOwned(key, id);
        if (event instanceof Imported imported) { // The preceding events were imported, not the entity's own.
            return entities.withImport(
                    slice,
                    id,
                    imported.upTo() == 0 ? null : new ImportOffset(imported.source(), imported.upTo(), false));
        } else if (event instanceof Deleted) {
            return without(entities, slice, id, record).withOwnEvent(slice, id).withMailboxAfter(event);
        } else if (DurableMailbox.isChangedBy(event)) {
            return entities.withMailboxAfter(event);
        } else if (RebuiltState.isIn(event)) {
            EntityRecord rebuilt = RebuiltState.recordOf((Happened) event, codec);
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
            Transition known = takeTransition(happened);
            ActiveEntity<Command> before =
                    known == null ? active.activate(record, id) : active.beforeProposed(record, id);
            Object after = stateAfter(before, happened, known);
            return before.instance().isDeleted(after)
                    ? without(entities, slice, id, record)
                    : entities.with(
                            slice, id, record, active.next(id, before, after, timesOf(record), happened.sequenceNr()));
        } else if (event instanceof TimersSet set && record != null) {
            long[] times = set.times().stream().mapToLong(Long::longValue).toArray();
            return entities.with(slice, id, record, active.withTimes(id, record, times));
        }
        return entities;
    }

    private EntityTable without(EntityTable entities, int slice, String id, @Nullable EntityRecord record) {
        active.evict(id);
        failures.onRemoved(id);
        return entities.without(slice, id, record);
    }

    @SuppressWarnings("ReferenceEquality") // A miss only repeats the call of the event handler.
    private @Nullable Transition takeTransition(Happened event) {
        Transition head = proposed.poll();
        return head != null && head.event() == event ? head : null;
    }

    private Object stateAfter(ActiveEntity<Command> before, Happened event, @Nullable Transition known) {
        Object after = known != null && known.instance() == before.instance() && known.before() == before.state()
                ? known.after()
                : before.instance().apply(before.state(), known != null ? known.applied() : event.numbered());
        if (after == null
                && !before.instance()
                        .behavior()
                        .isPersistentBehavior()) { // A null state could be written, but not read back.
            throw new IllegalStateException("The event handler of " + key.name() + " returned null for "
                    + event.event().getClass().getName()
                    + ". An entity always has a state; to delete it, let its behavior implement Deletable.");
        }
        return after;
    }

    /** Returns the timer deadlines of an entity. */
    static long[] timesOf(@Nullable EntityRecord record) {
        return record == null ? EntityRecord.NO_TIMERS : record.times();
    }
}
