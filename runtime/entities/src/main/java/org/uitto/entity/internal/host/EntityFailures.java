package org.uitto.entity.internal.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.host.ActiveEntityCache.ActiveEntity;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.entity.internal.storage.FailedEntityRecord;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.kryo.StoredValue;
import org.uitto.kryo.UnreadableBytesException;
import org.uitto.kryo.internal.release.VersionListener;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.FailedEntities.Failure;
import org.uitto.replicated.internal.machine.TemporaryRejectionException;
import org.uitto.replicated.internal.protocol.ErrorCode;

/**
 * Confines the failure of an entity to that entity. When a committed event cannot be applied, the entity becomes a {@link FailedEntityRecord}, which collects
 * its later events. They are tried again with each event, command and read for the entity, and whenever a snapshot is restored.
 *
 * <p>Whether an entity has failed depends on the code of the node, so it is no part of the replicated state: replicas with different code agree again
 * as soon as they can all apply the events. Not thread-safe.
 */
final class EntityFailures<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(EntityFailures.class);

    /** One faulty release can fail millions of entities. */
    private static final int MAX_LOGGED = 20;

    /** Applies one event to an entity that has not failed; throws what application code throws. */
    interface Applier {
        EntityTable apply(EntityTable entities, @Nullable EntityRecord record, EntityEvent event);
    }

    private final EntityTypeKey<Command> key;
    private final KryoCodec codec;
    private final VersionListener versions;
    private final ActiveEntityCache<Command> cache;
    private final Applier applier;

    /** Some entities that are up to date, but whose last activation for a command or read failed. */
    private final Map<String, Failure> notActivated = new TreeMap<>();

    private int loggedCount;

    EntityFailures(
            EntityTypeKey<Command> key,
            KryoCodec codec,
            VersionListener versions,
            ActiveEntityCache<Command> cache,
            Applier applier) {
        this.versions = versions;
        this.key = key;
        this.codec = codec;
        this.cache = cache;
        this.applier = applier;
    }

    /**
     * Returns the entity with its current state, or throws an {@link IllegalStateException} that names it.
     *
     * @param leader null if a passive instance is enough
     */
    ActiveEntity<Command> activate(
            EntityTable entities, String id, @Nullable EntityRecord found, @Nullable Activations<Command> leader) {
        EntityRecord record =
                found instanceof FailedEntityRecord failed ? find(retry(entities, id, failed, false), id) : found;
        if (record instanceof FailedEntityRecord failed) {
            throw unavailable(failed);
        }
        try {
            ActiveEntity<Command> entity =
                    leader == null ? cache.activate(record, id) : leader.activate(entities, record, id);
            if (!notActivated.isEmpty()) {
                notActivated.remove(id);
            }
            return entity;
        } catch (Throwable thrown) {
            Throwable e = ApplicationExceptionPolicy.contain(thrown);
            Failure failure = new Failure(id, "", e.toString());
            if (record != null
                    && notActivated.size() < FailedEntities.MAX_NAMED) { // Otherwise the id may just be invalid.
                notActivated.put(id, failure);
            }
            throw record != null && record.orFailed(id) instanceof FailedEntityRecord failed && isUnreadable(failed)
                    ? refusal(failure)
                    : unavailable(failure, e);
        }
    }

    /** Returns {@code entities} after the committed {@code event} has thrown {@code cause} for an entity that had not failed before. */
    EntityTable failed(EntityTable entities, @Nullable EntityRecord record, EntityEvent event, Throwable cause) {
        String id = event.entityId();
        FailedEntityRecord failed = lastGood(id, record).with(retained(event)).withFailure(failure(event, cause, true));
        return entities.with(key.sliceOf(id), id, record, failed);
    }

    /** Returns {@code entities} after a committed {@linkplain EntityEnvelopes#placeholder placeholder} for an entity that had not failed before. */
    EntityTable unreadable(EntityTable entities, @Nullable EntityRecord record, Happened event) {
        return retry(
                entities, event.entityId(), lastGood(event.entityId(), record).with(event), true);
    }

    /** Returns {@code entities} after {@code event} of an entity that has failed before. */
    EntityTable append(EntityTable entities, FailedEntityRecord record, EntityEvent event) {
        return retry(entities, event.entityId(), record.with(retained(event)), false);
    }

    /** Forgets a failed activation, because the state was deleted or replaced. */
    void onRemoved(String id) {
        notActivated.remove(id);
    }

    /** Throws an {@link IllegalStateException} if the entity with {@code id} has failed. */
    void requireAvailable(EntityTable entities, String id) {
        if (entities.failedCount() > 0 && find(entities, id) instanceof FailedEntityRecord failed) {
            throw unavailable(failed);
        }
    }

    /** Returns the exception that rejects a command, because its {@code event} has thrown {@code cause}. */
    IllegalStateException rejection(EntityEvent event, Throwable cause) {
        return unavailable(failure(event, cause, false), cause);
    }

    /** Returns {@code state}, which was read from a snapshot, after an attempt to recover its failed entities. */
    EntityTable restored(EntityTable state) {
        EntityTable entities = state;
        for (String id : state.failures().keySet()) {
            entities = recovered(entities, id);
        }
        return entities;
    }

    /** Returns {@code entities} after an attempt to recover one, if it has failed. */
    EntityTable recovered(EntityTable entities, String id) {
        return find(entities, id) instanceof FailedEntityRecord failed ? retry(entities, id, failed, true) : entities;
    }

    /**
     * Applies as many of the pending events as possible. {@code failed} replaces the record that {@code entities} has
     * for {@code id}.
     */
    private EntityTable retry(EntityTable entities, String id, FailedEntityRecord failed, boolean logs) {
        int slice = key.sliceOf(id);
        EntityRecord current = find(entities, id);
        Object state = failed.lastState();
        EntityTable next;
        try {
            next = state == null
                    ? entities.without(slice, id, current)
                    : entities.with(
                            slice, id, current, new EntityRecord(codec.rest(valueOf(state)), failed.sequenceNr()));
        } catch (KryoSerializationException e) {
            String error = "state " + className(Objects.requireNonNull(state)) + ": " + e.getMessage();
            Failure failure = report(new Failure(id, "", error), e, logs);
            return entities.with(slice, id, current, failed.withFailure(failure));
        }
        for (int done = 0; done < failed.pending().size(); done++) {
            EntityRecord record = find(next, id);
            EntityEvent event = failed.pending().apply(done);
            try {
                next = applier.apply(
                        next,
                        record,
                        event instanceof Happened happened ? happened.withEvent(valueOf(happened.event())) : event);
            } catch (Throwable e) {
                // The cause of a refusal is already contained, which is slow.
                Failure failure = failure(
                        event, e instanceof UnreadableBytesException ? e : ApplicationExceptionPolicy.contain(e), logs);
                return next.with(
                        slice,
                        id,
                        record,
                        lastGood(id, record).withPendingOf(failed, done).withFailure(failure));
            }
        }
        return next;
    }

    private FailedEntityRecord lastGood(String id, @Nullable EntityRecord record) {
        if (record != null && record.orFailed(id) instanceof FailedEntityRecord failed) {
            return failed;
        }
        return record == null
                ? FailedEntityRecord.of(id, null, EntityRecord.NO_TIMERS, 0)
                : FailedEntityRecord.of(id, retained(record.form(), codec), record.times(), record.sequenceNr());
    }

    private Failure failure(EntityEvent event, Throwable cause, boolean logs) {
        String name = event instanceof Happened happened ? className(happened.event()) : "";
        String error =
                cause instanceof KryoSerializationException ? String.valueOf(cause.getMessage()) : cause.toString();
        return report(new Failure(event.entityId(), name, error), cause, logs);
    }

    private Failure report(Failure failure, Throwable cause, boolean logs) {
        if (logs && loggedCount < MAX_LOGGED) {
            loggedCount++;
            LOG.error(
                    "{}: {}. The entity is unavailable on this node and its events are retained; other entities continue. Deploy code that"
                            + " can apply them: see UittoEntityFailed in docs/operate/runbook.md.",
                    key.name(),
                    failure.text(),
                    cause);
        }
        return failure;
    }

    private IllegalStateException unavailable(Failure failure, @Nullable Throwable cause) {
        return new IllegalStateException(key.name() + " " + failure.text(), cause);
    }

    private IllegalStateException unavailable(FailedEntityRecord failed) {
        return isUnreadable(failed) ? refusal(failed.failure()) : unavailable(failed.failure(), null);
    }

    /** Another release can serve the entity, so a durable message waits for that. */
    private TemporaryRejectionException refusal(Failure failure) {
        return new TemporaryRejectionException(ErrorCode.UNREADABLE_ENTITY, key.name() + " " + failure.text());
    }

    /** Returns whether the classes refuse the state or the next event, as opposed to a handler that fails. */
    private boolean isUnreadable(FailedEntityRecord failed) {
        try {
            if (failed.lastState() != null) {
                valueOf(failed.lastState());
            }
            if (!failed.pending().isEmpty() && failed.pending().head() instanceof Happened next) {
                valueOf(next.event());
            }
            return false;
        } catch (KryoSerializationException _) {
            return true;
        }
    }

    private @Nullable EntityRecord find(EntityTable entities, String id) {
        return entities.find(key.sliceOf(id), id);
    }

    private EntityEvent retained(EntityEvent event) {
        return event instanceof Happened happened ? happened.withEvent(retained(happened.event(), codec)) : event;
    }

    /** Returns a state or an event in serialized form, if possible. */
    static Object retained(Object value, KryoCodec codec) {
        try {
            return value instanceof StoredValue
                    ? value
                    : StoredValue.of(value instanceof RestingValue serialized ? serialized : codec.rest(value));
        } catch (KryoSerializationException _) {
            return value;
        }
    }

    private Object valueOf(Object retained) throws KryoSerializationException {
        return retained instanceof StoredValue stored ? stored.value(codec, versions) : retained;
    }

    private String className(Object retained) {
        return retained instanceof StoredValue stored
                ? stored.className(codec)
                : retained.getClass().getName();
    }

    /** Returns the entities that have failed. */
    FailedEntities in(EntityTable entities) {
        if (entities.failedCount() == 0 && notActivated.isEmpty()) {
            return FailedEntities.NONE;
        }
        notActivated
                .keySet()
                .removeIf(id -> entities.failures().containsKey(id)
                        || !entities.rangeOrAll().contains(key.sliceOf(id))
                        || (entities.isLoaded(id) && find(entities, id) == null));
        List<Failure> named = new ArrayList<>();
        entities.failures().values().stream().limit(FailedEntities.MAX_NAMED).forEach(named::add);
        notActivated.values().stream()
                .limit(FailedEntities.MAX_NAMED - (long) named.size())
                .forEach(named::add);
        return new FailedEntities(entities.failedCount() + notActivated.size(), named);
    }
}
