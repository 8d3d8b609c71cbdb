package org.uitto.replicated.internal.erasure;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.uitto.replicated.internal.machine.EntityAddressing;
import scala.Option;
import scala.collection.immutable.HashMap;
import scala.collection.immutable.HashMap$;
import scala.collection.immutable.HashSet;
import scala.collection.immutable.HashSet$;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The erased entities of a group, each with the log index of its latest erasure. Derived from the log, and included in
 * snapshots. Never shrinks, because a replica may return after any time with events in its history. Immutable.
 */
public final class Erasures {
    /** No entity was erased. */
    public static final Erasures NONE = new Erasures(HashMap$.MODULE$.empty(), HashSet$.MODULE$.empty(), 0);

    /** The {@linkplain #indexToPurge index to purge} of an entity that the state still has a copy of. */
    public static final long HELD = Long.MAX_VALUE;

    /** The id of the erasure that {@code LogCommand.RepeatPurge} counts as. */
    public static final String PURGE_ID = "\0repeated";

    private final HashMap<String, Long> indexes;

    /** The erased entities that the handover of a split, or the files of a shared log's snapshot, still have a copy of. */
    private final HashSet<String> held;

    private final long lastIndex;

    private Erasures(HashMap<String, Long> indexes, HashSet<String> held, long lastIndex) {
        this.indexes = indexes;
        this.held = held;
        this.lastIndex = lastIndex;
    }

    /** Returns the erasures after an event of the entry at {@code index}; this object if the event has no effect on them. */
    public Erasures after(EntityAddressing.Subject event, long index) {
        return switch (event.impact()) {
            case NONE -> this;
            case ERASES -> with(event.entityId(), index);
            case ERASES_EXCEPT_COPY -> with(event.entityId(), index).holding(event.entityId());
            case DROPS_COPIES -> held.isEmpty() ? this : released(index);
        };
    }

    private Erasures with(String entityId, long index) {
        return new Erasures(indexes.updated(entityId, index), held, Math.max(lastIndex, index));
    }

    private Erasures holding(String entityId) {
        return new Erasures(indexes, held.incl(entityId), lastIndex);
    }

    /** Also holds the entities whose erasure has at least the index that {@code firstIndexes} returns for their id. */
    public Erasures holdingFrom(ToLongFunction<String> firstIndexes) {
        Erasures all = this;
        for (Map.Entry<String, Long> erasure :
                CollectionConverters.asJava(indexes).entrySet()) {
            if (erasure.getValue() >= firstIndexes.applyAsLong(erasure.getKey())) {
                all = all.holding(erasure.getKey());
            }
        }
        return all;
    }

    /** Returns the lowest index of a held entity for each result of {@code classifier}, which receives their ids. */
    public Map<String, Long> firstHeldIndexesBy(UnaryOperator<String> classifier) {
        Map<String, Long> first = new TreeMap<>();
        CollectionConverters.asJava(held)
                .forEach(entityId -> first.merge(classifier.apply(entityId), indexOf(entityId), Math::min));
        return first;
    }

    public Erasures withoutHeld() {
        return held.isEmpty() ? this : new Erasures(indexes, NONE.held, lastIndex);
    }

    /** Repeats the erasures, so that snapshots with the copies are purged. The entities have moved, and have no later events here. */
    private Erasures released(long index) {
        Erasures all = withoutHeld();
        for (String entityId : CollectionConverters.asJava(held)) {
            all = all.with(entityId, index);
        }
        return all;
    }

    /**
     * Returns the index up to which a replica must have purged its disk; 0 if there is no such erasure, and {@link #HELD} if no purge suffices yet.
     *
     * @param entityId empty for all entities
     */
    public long indexToPurge(String entityId) {
        if (entityId.isEmpty()) {
            return held.isEmpty() ? lastIndex : HELD;
        }
        return held.contains(entityId) ? HELD : indexOf(entityId);
    }

    /** Returns the index of the latest erasure for each result of {@code classifier}, which receives every entity id. */
    public Map<String, Long> lastIndexesBy(UnaryOperator<String> classifier) {
        Map<String, Long> last = new TreeMap<>();
        CollectionConverters.asJava(indexes)
                .forEach((entityId, index) -> last.merge(classifier.apply(entityId), index, Math::max));
        return last;
    }

    /** Returns the index of the latest erasure of any entity; 0 if there is none. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the highest index of an entity's latest erasure that is below {@code index}; 0 if there is none. */
    public long lastIndexBefore(long index) {
        return CollectionConverters.asJava(indexes).values().stream()
                .filter(each -> each < index)
                .reduce(0L, Math::max);
    }

    /** Returns the index of the latest erasure of {@code entityId}, before which its events are erased; 0 if there is none. */
    public long indexOf(String entityId) {
        Option<Long> index = indexes.get(entityId);
        return index.isDefined() ? index.get() : 0;
    }

    /** Encodes each entity id (string) and its index (varint), and then each held one with index 0. */
    public byte[] toBytes() {
        Output output = new Output(256, -1);
        CollectionConverters.asJava(indexes).forEach((entityId, index) -> {
            output.writeString(entityId);
            output.writeVarLong(index, true);
        });
        for (String entityId : CollectionConverters.asJava(held)) {
            output.writeString(entityId);
            output.writeVarLong(0, true);
        }
        return output.toBytes();
    }

    /** Decodes the result of {@link #toBytes}. */
    public static Erasures ofBytes(byte[] bytes) {
        Erasures all = NONE;
        for (Input input = new Input(bytes); !input.end(); ) {
            String entityId = input.readString();
            long index = input.readVarLong(true);
            all = index == 0 ? all.holding(entityId) : all.with(entityId, index);
        }
        return all;
    }
}
