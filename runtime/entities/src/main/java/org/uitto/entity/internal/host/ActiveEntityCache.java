package org.uitto.entity.internal.host;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.actor.EntityActor;
import org.uitto.entity.internal.storage.EntityRecord;
import org.uitto.entity.internal.view.ViewFunctions;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.kryo.RestingValue;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.AppliedEvent;
import org.uitto.replicated.internal.behavior.HandlerRunner;
import org.uitto.replicated.internal.behavior.Life;
import org.uitto.replicated.internal.behavior.MutableStateCopier;
import org.uitto.replicated.internal.codec.NumberedEvent;

/**
 * The active entities of a group, with their deserialized states and behaviors. Evicting one passivates it. An entity with an
 * {@link Activation} is pinned, and does not count towards the limits. Not thread-safe.
 *
 * <p>Caching a small entity costs the garbage collector more than it saves, because each event replaces several of its
 * objects. Once the caches of a node are large, a newly activated one is therefore passivated early. With the disk
 * store, that gains nothing measurable.
 */
final class ActiveEntityCache<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveEntityCache.class);

    /** Its events are replayed when their number reaches its size divided by this, which keeps the cost per event constant. */
    private static final int VALUES_PER_DEFERRED_EVENT = 8;

    /** This many events of each class are replayed at once, which reveals a handler that is unfit for changes in place. */
    private static final int FIRST_EVENTS = 3;

    /** The size of the node's caches from which entities are passivated early: about 6,500 small ones. */
    private static final long EARLY_PASSIVATION_BYTES = 8 << 20;

    /** The number of later activations after which an entity is passivated early. */
    private static final int RECENT_COUNT = 64;

    /**
     * An active entity.
     *
     * @param record null if it has no events yet
     * @param hasChanged whether it has applied an event since it was activated
     */
    record ActiveEntity<Command>(
            @Nullable EntityRecord record, Object state, EntityInstance<Command> instance, boolean hasChanged) {
        Life<Object> life() {
            return new Life<>(state, record == null ? 0 : record.sequenceNr());
        }

        /** Returns whether its state has been changed in place by a command or an event that has failed. */
        boolean isStale() {
            return instance.runner().hasChangesAfter(record == null ? 0 : record.sequenceNr());
        }

        /** Returns whether this entry holds the state of {@code other}. */
        boolean isOf(@Nullable EntityRecord other) {
            return record == null ? other == null : record.isSameAs(other);
        }
    }

    private final ActorSystem<?> system;
    private final EntityTypeKey<Command> key;
    private final Function<EntityActor<Command>, ReplicatedBehavior<Command, ?, ?>> behaviors;
    private final KryoCodec codec;
    private final MutableStateCopier guard;
    private final ActiveEntitySizes sizes;
    private final TwoQueueCache<ActiveEntity<Command>> entries;

    /** Null if only the number of entities is limited. */
    private final CacheBudget.@Nullable Share share;

    private final Map<String, ActiveEntity<Command>> pinned = new HashMap<>();

    /** The ids of the candidates for early passivation, the oldest first. Some may have been evicted. */
    private final Queue<String> recent = new ArrayDeque<>();

    private BooleanSupplier isMemoryFull = () -> false;
    private @Nullable ViewFunctions views;
    private boolean defersRows;
    private boolean passivatesEarly;
    private boolean hasLoggedPassivationFailure;
    private boolean hasLoggedLostChange;
    private Consumer<Class<?>> stateClasses = _ -> {};
    private Class<?> lastStateClass = Void.class;

    /** The number of events of each class that were applied in place, up to {@link #FIRST_EVENTS}. */
    private final Map<Class<?>, Integer> eventCounts = new HashMap<>();

    /** @param replica runs tasks on the thread of the replica; null without one, in which case the cache takes no share of the heap */
    ActiveEntityCache(
            ActorSystem<?> system,
            EntityTypeKey<Command> key,
            Function<EntityActor<Command>, ReplicatedBehavior<Command, ?, ?>> behaviors,
            KryoCodec codec,
            MutableStateCopier guard,
            @Nullable Executor replica) {
        this.system = system;
        this.key = key;
        this.behaviors = behaviors;
        this.codec = codec;
        this.guard = guard;
        this.sizes = new ActiveEntitySizes(codec);
        CacheBudget budget = CacheBudget.get(system);
        CacheBudget.Share own = replica != null && budget.isShareOfHeap() ? budget.join(replica, this::trim) : null;
        this.share = own;
        this.entries = own == null
                ? new TwoQueueCache<>(budget.maxCount, () -> Long.MAX_VALUE, this::passivate)
                : new TwoQueueCache<>(Integer.MAX_VALUE, own::limitBytes, this::passivate);
    }

    /** Returns its share of the heap. */
    void close() {
        if (share != null) {
            share.leave();
        }
    }

    private boolean trim() {
        boolean needsMore = entries.trim();
        reportSize();
        return needsMore;
    }

    private void reportSize() {
        if (share != null) {
            share.report(entries.bytes());
        }
    }

    /** Sets how to find out whether this node is at its memory limit. */
    void useMemoryLimit(BooleanSupplier isReached) {
        isMemoryFull = isReached;
    }

    /** Makes it compute the rows of each new state. */
    void useViews(ViewFunctions functions) {
        views = functions.views().isEmpty() ? null : functions;
    }

    /** Sets whether small entities may be passivated before the cache is full, which suits only the heap store. */
    void setPassivatesEarly(boolean passivates) {
        passivatesEarly = passivates;
    }

    /** Sets whether rows are left to the index of the views, which computes them only for the last state of each entity. */
    void setDefersRows(boolean defers) {
        defersRows = defers;
    }

    private @Nullable ActiveEntity<Command> find(String id) {
        return isPinned(id) ? pinned.get(id) : entries.get(id);
    }

    /**
     * Activates an entity if it is passivated. An entity without a record has its empty state.
     *
     * <p>On a leader, an entity with uncommitted events has two records: reads use the committed one and commands the
     * speculative one. Both share one behavior instance, and the speculative one stays in the cache.
     */
    ActiveEntity<Command> activate(@Nullable EntityRecord record, String id) {
        return activate(record, id, find(id));
    }

    private ActiveEntity<Command> activate(
            @Nullable EntityRecord record, String id, @Nullable ActiveEntity<Command> cached) {
        ActiveEntity<Command> known = cached;
        if (known != null && known.isStale()) {
            known = activateWith(known.instance, known.record);
            known.instance.runner().disown();
            put(id, known);
        }
        if (known != null && known.isOf(record)) {
            return known;
        }
        ActiveEntity<Command> activated;
        if (known != null) {
            activated = activateWith(known.instance, record);
            if (known.hasChanged) {
                return activated;
            }
        } else {
            activated = activateWith(newInstance(new EntityActor<>(system, id, null)), record);
        }
        put(id, activated);
        return activated;
    }

    /**
     * Like {@link #activate}, for a command on the leader of {@code term}. A change of leader is a restart, so a behavior that
     * could tell gets a new instance.
     */
    ActiveEntity<Command> activateOnLeader(@Nullable EntityRecord record, String id, long term, EntityActor.Home home) {
        ActiveEntity<Command> known = find(id);
        if (known != null
                && (known.instance.createdInTerm == term
                        || !(known.instance.needsActivation()
                                || known.instance.runner().isPersistentBehavior()))) {
            return activate(record, id, known);
        }
        EntityActor<Command> actor = new EntityActor<>(system, id, home);
        ActiveEntity<Command> activated = null;
        try {
            activated = activateWith(newInstance(actor), record);
            activated.instance.createdInTerm = term;
            put(id, activated);
            return activated;
        } finally {
            if (activated == null) {
                actor.stop();
            }
        }
    }

    private EntityInstance<Command> newInstance(EntityActor<Command> actor) {
        return new EntityInstance<>(actor, behaviors.apply(actor), guard);
    }

    EntityActor<Command> passiveActor(String id) {
        return new EntityActor<>(system, id, null);
    }

    ReplicatedBehavior<Command, ?, ?> newBehavior(EntityActor<Command> actor) {
        return behaviors.apply(actor);
    }

    /** Calls a pure function with the state of {@code record}, and leaves the cache unchanged. */
    Object compute(String id, EntityRecord record, Function<Object, Object> function)
            throws KryoSerializationException {
        ActiveEntity<Command> known = find(id);
        if (known != null && known.isOf(record) && !known.isStale()) {
            return known.instance.runner().compute(known.state, function);
        }
        return function.apply(HandlerRunner.ofEntity(behaviors.apply(new EntityActor<>(system, id, null)))
                .fromSnapshot(codec.wake(record.serialized(codec))));
    }

    boolean contains(String id) {
        return isPinned(id) || entries.contains(id);
    }

    private boolean isPinned(String id) {
        return !pinned.isEmpty() && pinned.containsKey(id);
    }

    /** Keeps an entity that has just been activated until {@link #unpin} or {@link #evictPinned}. */
    void pin(String id) {
        pinned.put(id, Objects.requireNonNull(find(id)));
        entries.remove(id);
    }

    /** Passivates a pinned entity, and returns it; null if it was evicted. */
    @Nullable
    ActiveEntity<Command> unpin(String id) {
        ActiveEntity<Command> entity = pinned.remove(id);
        if (entity != null) {
            passivate(entity);
        }
        return entity;
    }

    /** Removes and returns a pinned entity whose state has been deleted or replaced. */
    ActiveEntity<Command> evictPinned(String id) {
        return Objects.requireNonNull(pinned.remove(id));
    }

    /** Returns {@code instance} with the state of {@code record}, and leaves the cache unchanged. */
    ActiveEntity<Command> activateWith(EntityInstance<Command> instance, @Nullable EntityRecord record) {
        if (record != null) {
            record.compact();
        }
        return new ActiveEntity<>(
                record,
                record == null
                        ? instance.runner().emptyState()
                        : instance.runner().fromSnapshot(stateOf(record, codec)),
                instance,
                false);
    }

    static Object stateOf(EntityRecord record, KryoCodec codec) {
        try {
            return record.state(codec);
        } catch (KryoSerializationException e) {
            throw new IllegalStateException("Cannot deserialize the state of an entity: " + e.getMessage(), e);
        }
    }

    /** Evicts a deleted entity, so that a new entity with the same id gets a new behavior instance. A pinned one stays, because the command may still be rejected. */
    void evict(String id) {
        entries.remove(id);
        reportSize();
    }

    /**
     * Returns the entry that replaces {@code before} after an event. The first event after activation serializes the state
     * immediately, because the entity is probably one of very many and will be passivated before its next event. So does every event
     * at the memory limit, because a serialized record can be packed.
     *
     * @param isLatest whether no later event has been applied yet, which may have changed the same state in place
     */
    ActiveEntity<Command> next(
            String id, ActiveEntity<Command> before, AppliedEvent<Object> applied, boolean isLatest) {
        EntityInstance<Command> instance = before.instance;
        long[] times = EntityRecord.timesOf(before.record);
        long sequenceNr = applied.event().sequenceNr();
        Object state = applied.state();
        EntityRecord record;
        if (applied.isInPlace()) {
            NumberedEvent change = applied.readBack();
            ReplayedState version = ReplayedState.after(
                    Objects.requireNonNull(before.record), change, codec, () -> detachedInstance(id));
            record = EntityRecord.of(version, times, sequenceNr);
            boolean isNewClass = eventCounts.getOrDefault(change.event().getClass(), 0) < FIRST_EVENTS;
            if (isLatest && (isNewClass || version.events().size() >= instance.ownedSize / VALUES_PER_DEFERRED_EVENT)) {
                state = replay(instance, record, state);
                eventCounts.merge(change.event().getClass(), isNewClass ? 1 : 0, Integer::sum);
            }
        } else {
            record = EntityRecord.of(observed(instance.runner().toSnapshot(state)), times, sequenceNr);
            if (!before.hasChanged || isMemoryFull.getAsBoolean()) {
                passivate(record);
            }
            if (before.hasChanged
                    && instance.runner().mayChangeInPlace()
                    && guard.sizeOfChangedState() >= MutableStateCopier.MIN_IN_PLACE_SIZE) {
                state = own(instance, new Life<>(state, sequenceNr));
            }
        }
        ViewFunctions functions = views;
        if (functions != null && isLatest && !defersRows) {
            Object latest = state;
            record.setViewRows(
                    functions.rowsOf(id, function -> instance.runner().compute(latest, function)));
        }
        if (share != null && !record.isSerialized()) {
            sizes.onEvent(id, instance, record, applied.readBack().event());
        }
        ActiveEntity<Command> after = new ActiveEntity<>(record, state, instance, true);
        put(id, after);
        if (share != null && isLatest && sizes.measureQueued(entries)) {
            trim();
        }
        return after;
    }

    /** Returns the record after an event of a life that has started within a command. It stays out of the cache, and gets its own instance later. */
    EntityRecord passivated(EntityInstance<Command> instance, AppliedEvent<Object> applied) {
        EntityRecord record = new EntityRecord(
                instance.runner().toSnapshot(applied.state()), applied.event().sequenceNr());
        passivate(record);
        return record;
    }

    /** Returns the record of a {@linkplain PlainRecords plain} entity, which stays out of the cache. {@code bytes} is its value, if that is serialized already. */
    @SuppressWarnings("ReferenceEquality") // An immutable value is its own copy.
    EntityRecord passivated(String id, Object value, @Nullable RestingValue bytes, long sequenceNr) {
        EntityRecord record = new EntityRecord(Objects.requireNonNullElse(bytes, observed(value)), sequenceNr);
        passivate(record);
        if (views != null && !defersRows) {
            boolean isImmutable = guard.copyOf(value) == value;
            record.setViewRows(views.rowsOfRecord(
                    id, value.getClass(), function -> function.apply(isImmutable ? value : guard.copyOf(value))));
        }
        return record;
    }

    void observeStateClasses(Consumer<Class<?>> observer) {
        stateClasses = observer;
    }

    private Object observed(Object state) {
        if (state != null && state.getClass() != lastStateClass) {
            lastStateClass = state.getClass();
            stateClasses.accept(lastStateClass);
        }
        return state;
    }

    private EntityInstance<Command> detachedInstance(String id) {
        EntityActor<Command> actor = new EntityActor<>(system, id, null);
        return new EntityInstance<>(actor, behaviors.apply(actor), MutableStateCopier.ofEntities(codec));
    }

    /** Returns the copy of the state to change in place, unless it turns out to be unsuitable. */
    private Object own(EntityInstance<Command> instance, Life<Object> life) {
        Object copy = instance.runner().own(life);
        instance.ownedSize = guard.sizeOfChangedState();
        if (instance.ownedSize < MutableStateCopier.MIN_IN_PLACE_SIZE) {
            instance.runner().disown();
        }
        return copy;
    }

    /** Continues with the state that the events alone lead to. */
    private Object replay(EntityInstance<Command> instance, EntityRecord record, Object changed) {
        if (!hasLoggedLostChange
                && !record.hasStateOf(new EntityRecord(instance.runner().toSnapshot(changed)), codec)) {
            hasLoggedLostChange = true;
            LOG.error(
                    "The state of entity {} of {} differs from the result of its events, and is reloaded. Change a state only in the event handler, and keep that deterministic.",
                    instance.actor().entityId(),
                    key.name());
        }
        return own(instance, activateWith(instance, record).life());
    }

    /** Returns the record that replaces {@code record} when its timers are set. Does not activate the entity. */
    EntityRecord withTimes(String id, EntityRecord record, long[] times) {
        ActiveEntity<Command> known = find(id);
        if (known == null || known.record == null || !known.isOf(record)) {
            return record.withTimes(times);
        }
        EntityRecord next = known.record.withTimes(times); // Unlike a record that was packed, it has its rows.
        put(id, new ActiveEntity<>(next, known.state, known.instance, known.hasChanged));
        return next;
    }

    private void put(String id, ActiveEntity<Command> next) {
        if (isPinned(id)) {
            pinned.put(id, next);
            return;
        }
        EntityInstance<Command> instance = next.instance;
        long bytes = sizes.of(id, next, share != null);
        ActiveEntity<Command> last = entries.put(id, next, bytes);
        if (last != null && last.instance != instance) {
            passivate(last);
        } else if (last == null && passivatesEarly && views == null) {
            passivateEarly(id);
        }
        reportSize();
    }

    /**
     * Passivates the entity that was activated shortly before {@code activatedId}, if it is small. An active entity has about 15 objects,
     * and each event replaces several. Copying them in a pause costs the garbage collector more than another activation costs.
     */
    private void passivateEarly(String activatedId) {
        if (share == null || share.nodeBytes() < EARLY_PASSIVATION_BYTES) {
            return;
        }
        recent.add(activatedId);
        if (recent.size() > RECENT_COUNT) {
            String id = recent.remove();
            ActiveEntity<Command> entity = entries.peek(id);
            if (entity != null && entity.instance.isCheapToActivate() && !id.equals(activatedId)) {
                entries.remove(id);
                passivate(entity);
            }
        }
    }

    /** Passivates an entity that is not pinned, if it is active. */
    void passivate(String id) {
        ActiveEntity<Command> entity = entries.get(id);
        if (entity != null) {
            evict(id);
            passivate(entity);
        }
    }

    private void passivate(ActiveEntity<Command> entity) {
        if (entity.record != null) {
            passivate(entity.record);
        }
    }

    private void passivate(EntityRecord record) {
        try {
            record.passivate(codec);
        } catch (KryoSerializationException | RuntimeException e) {
            if (!hasLoggedPassivationFailure) {
                hasLoggedPassivationFailure = true;
                LOG.error(
                        "Cannot serialize an entity state of {}: it stays in memory unserialized, and snapshots will fail",
                        key.group(),
                        e);
            }
        }
    }
}
