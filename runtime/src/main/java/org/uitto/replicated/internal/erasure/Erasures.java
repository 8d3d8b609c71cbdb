package org.uitto.replicated.internal.erasure;

import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import scala.Option;
import scala.collection.immutable.HashMap;
import scala.collection.immutable.HashMap$;
import scala.jdk.javaapi.CollectionConverters;

/**
 * The erased entities of a group, each with the log index of its latest erasure. Derived from the log, and included in
 * snapshots. Never shrinks, because a replica may return after any time with events in its history. Immutable.
 */
public final class Erasures {
    /** No entity was erased. */
    public static final Erasures NONE = new Erasures(HashMap$.MODULE$.empty(), 0);

    private final HashMap<String, Long> indexes;
    private final long lastIndex;

    private Erasures(HashMap<String, Long> indexes, long lastIndex) {
        this.indexes = indexes;
        this.lastIndex = lastIndex;
    }

    /** Returns a copy in which the entry at {@code index} has erased {@code entityId}. */
    public Erasures with(String entityId, long index) {
        return new Erasures(indexes.updated(entityId, index), Math.max(lastIndex, index));
    }

    /** Returns the index of the latest erasure of any entity; 0 if there is none. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the index of the latest erasure of {@code entityId}, before which its events are erased; 0 if there is none. */
    public long indexOf(String entityId) {
        Option<Long> index = indexes.get(entityId);
        return index.isDefined() ? index.get() : 0;
    }

    /** Encodes each entity id (string) and its index (varint). */
    public byte[] toBytes() {
        Output output = new Output(256, -1);
        CollectionConverters.asJava(indexes).forEach((entityId, index) -> {
            output.writeString(entityId);
            output.writeVarLong(index, true);
        });
        return output.toBytes();
    }

    /** Decodes the result of {@link #toBytes}. */
    public static Erasures ofBytes(byte[] bytes) {
        Erasures all = NONE;
        for (Input input = new Input(bytes); !input.end(); ) {
            all = all.with(input.readString(), input.readVarLong(true));
        }
        return all;
    }
}
