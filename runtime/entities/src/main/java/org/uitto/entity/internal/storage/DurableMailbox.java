package org.uitto.entity.internal.storage;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.ArrayList;
import java.util.Map;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Remembered;
import org.uitto.entity.EntityEvent.Stashed;
import org.uitto.entity.EntityEvent.Unstashed;
import org.uitto.kryo.StoredValue;
import scala.Tuple2;
import scala.collection.immutable.TreeMap;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The data that a new leader needs to continue the activation of an entity.
 *
 * @param isRemembered whether the entity is started without a command
 * @param stash the stashed commands of clients, by ascending numbers
 */
public record DurableMailbox(boolean isRemembered, TreeMap<Long, StoredValue> stash) {
    static final DurableMailbox EMPTY = new DurableMailbox(false, SortedCollections.<Long, StoredValue>emptyMap());

    /** The class id of the stashed firings of repeating timers. */
    public static final int FIRING_KRYO_ID = 627;

    /** The number with which an {@link Unstashed} event removes all of them, at the end of a life. */
    public static final long ALL_FIRINGS = 0;

    public boolean hasFirings() {
        return stash.exists(DurableMailbox::isFiring);
    }

    private static boolean isFiring(Tuple2<Long, StoredValue> item) {
        return item._2().classId() == FIRING_KRYO_ID;
    }

    public boolean isEmpty() {
        return !isRemembered && stash.isEmpty();
    }

    /** Returns the number of the next stashed command, from 1. */
    public long nextNumber() {
        return stash.isEmpty() ? 1 : stash.lastKey() + 1;
    }

    public Map<Long, StoredValue> commands() {
        return CollectionConverters.asJava(stash);
    }

    public static boolean isChangedBy(EntityEvent event) {
        return event instanceof Stashed || event instanceof Unstashed || event instanceof Remembered;
    }

    /** Applies an event that {@linkplain #isChangedBy changes} it, or a deletion. */
    DurableMailbox after(EntityEvent event) {
        return switch (event) {
            case Stashed added ->
                new DurableMailbox(isRemembered, stash.updated(added.number(), (StoredValue) added.command()));
            case Unstashed removed ->
                new DurableMailbox(
                        isRemembered,
                        removed.number() == ALL_FIRINGS
                                ? stash.filter(item -> !isFiring(item))
                                : stash.removed(removed.number()));
            case Remembered remembered -> new DurableMailbox(remembered.isRemembered(), stash);
            case EntityEvent.Deleted _ -> EMPTY;
            case EntityEvent.Happened _,
                    EntityEvent.TimersSet _,
                    EntityEvent.Divided _,
                    EntityEvent.Imported _,
                    EntityEvent.Erased _,
                    EntityEvent.HandoverErased _,
                    EntityEvent.SplitUpdated _,
                    EntityEvent.SlicesMoved _,
                    EntityEvent.SlicesReleased _,
                    EntityEvent.ChunkCopied _ -> this;
        };
    }

    /** Layout: the entity id (string), the number (varint), and the command with its schemas. */
    public static final class StashedSerializer extends ImmutableSerializer<Stashed> {
        @Override
        public void write(Kryo kryo, Output output, Stashed event) {
            output.writeString(event.entityId());
            output.writeVarLong(event.number(), true);
            ((StoredValue) event.command()).write(output, new ArrayList<>());
        }

        @Override
        public Stashed read(Kryo kryo, Input input, Class<? extends Stashed> type) {
            return new Stashed(
                    input.readString(), input.readVarLong(true), StoredValue.read(kryo, input, new ArrayList<>()));
        }
    }
}
