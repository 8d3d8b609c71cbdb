package org.uitto.entity;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.StateGuard;

/**
 * The entities that have changed or were asked last, with their states and handlers. Each has its place by its id, and whoever comes to it
 * puts the one before to rest. Not thread-safe.
 */
final class ActiveEntityCache<Command> {
    private static final Logger LOG = LoggerFactory.getLogger(ActiveEntityCache.class);

    /**
     * An entity that is awake.
     *
     * @param cell null if it has had no event yet
     * @param hasChanged whether it has had an event since it was woken
     */
    record Awake<Command>(@Nullable EntityRecord cell, Object state, EntityInstance<Command> life, boolean hasChanged) {
        /** Whether its state is that of {@code other}. */
        boolean isOf(@Nullable EntityRecord other) {
            return cell == null ? other == null : cell.isSameAs(other);
        }
    }

    private final EntityTypeKey<Command> key;
    private final Function<String, ReplicatedBehavior<Command, ?, ?>> behaviors;
    private final KryoCodec codec;
    private final StateGuard guard;
    private final @Nullable Awake<Command>[] awake;

    // Of each place. Whoever is there is mostly another, and far from the processor: these tell without fetching it.
    private final int[] hashes;
    private final boolean[] isToBePutToRest;

    private boolean hasSaidSleepless;

    @SuppressWarnings({"unchecked", "rawtypes"}) // There are no arrays of generic types.
    ActiveEntityCache(
            EntityTypeKey<Command> key,
            Function<String, ReplicatedBehavior<Command, ?, ?>> behaviors,
            KryoCodec codec,
            StateGuard guard,
            int count) {
        this.key = key;
        this.behaviors = behaviors;
        this.codec = codec;
        this.guard = guard;
        this.awake = new Awake[count];
        this.hashes = new int[count];
        this.isToBePutToRest = new boolean[count];
    }

    private int placeOf(String id) {
        int hash =
                id.hashCode() * 0x9E3779B9; // Ids that differ in their last characters only have hashes side by side.
        return (int) ((Integer.toUnsignedLong(hash) * awake.length) >>> 32);
    }

    private @Nullable Awake<Command> find(String id) {
        int place = placeOf(id);
        Awake<Command> known = hashes[place] == id.hashCode() ? awake[place] : null;
        return known != null && known.life.isOf(id) ? known : null;
    }

    /**
     * Wakes an entity, if it rests. One without a cell is in its first state.
     *
     * <p>A leader has two cells of one that is written to: reads are given the committed one, and commands the one ahead of it. Both have the
     * same life, and the one ahead keeps its place.
     */
    Awake<Command> wake(@Nullable EntityRecord cell, String id) {
        Awake<Command> known = find(id);
        if (known != null && known.isOf(cell)) {
            return known;
        }
        Awake<Command> woken;
        if (known != null) {
            woken = wakeWith(known.life, cell);
            if (known.hasChanged) {
                return woken;
            }
        } else {
            woken = wakeWith(new EntityInstance<>(id, behaviors.apply(id), guard), cell);
        }
        put(id, woken);
        return woken;
    }

    private Awake<Command> wakeWith(EntityInstance<Command> life, @Nullable EntityRecord cell) {
        return new Awake<>(cell, cell == null ? life.behavior().emptyState() : stateOf(cell), life, false);
    }

    private Object stateOf(EntityRecord cell) {
        try {
            return cell.state(codec);
        } catch (KryoSerializationException e) {
            throw new IllegalStateException("The state of an entity can't be read: " + e.getMessage(), e);
        }
    }

    /** The entity has ended: one that begins under its id has a life of its own. */
    void forget(String id) {
        if (find(id) != null) {
            awake[placeOf(id)] = null;
        }
    }

    /**
     * What takes the place of the cell of {@code before}, after an event. With the first since the entity was woken its bytes are made at
     * once: most likely it is one of very many, and will have been put to rest before the next.
     */
    EntityRecord next(String id, Awake<Command> before, Object state, long[] times) {
        EntityRecord cell = EntityRecord.of(state, times);
        if (!before.hasChanged) {
            rest(cell);
        }
        put(id, new Awake<>(cell, state, before.life, true));
        return cell;
    }

    /** What takes the place of {@code cell} when its timers are set. Nobody is woken for that. */
    EntityRecord withTimes(String id, EntityRecord cell, long[] times) {
        EntityRecord next = cell.withTimes(times);
        Awake<Command> known = find(id);
        if (known != null && known.isOf(cell)) {
            put(id, new Awake<>(next, known.state, known.life, known.hasChanged));
        }
        return next;
    }

    private void put(String id, Awake<Command> next) {
        int place = placeOf(id);
        Awake<Command> last = awake[place];
        if (isToBePutToRest[place] && last != null && last.life != next.life && last.cell != null) {
            rest(last.cell);
        }
        awake[place] = next;
        hashes[place] = id.hashCode();
        isToBePutToRest[place] = next.cell != null && !next.cell.isAtRest();
    }

    private void rest(EntityRecord cell) {
        try {
            cell.rest(codec);
        } catch (KryoSerializationException e) {
            if (!hasSaidSleepless) {
                hasSaidSleepless = true;
                LOG.error(
                        "A state of {} can't be turned to bytes: it stays in memory as it is, and there can be no snapshot",
                        key.group(),
                        e);
            }
        }
    }
}
