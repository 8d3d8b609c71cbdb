package org.uitto.samples.kv;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.serializers.ImmutableSerializer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pcollections.TreePMap;
import org.uitto.kryo.KryoLimits;
import org.uitto.kryo.KryoSerializable;

/**
 * The state of the keyed store: a persistent sorted map. Each version shares all but a few tree nodes with the previous
 * one, so an update is cheap at any size, and the states of all in-flight commands fit in memory together.
 */
public final class Entries implements KryoSerializable {
    static final Entries NONE = new Entries(TreePMap.empty(), 0);

    private final TreePMap<String, String> values;
    /** The total length of all keys and values. */
    private final long characterCount;

    private Entries(TreePMap<String, String> values, long characterCount) {
        this.values = values;
        this.characterCount = characterCount;
    }

    Optional<String> get(String key) {
        return Optional.ofNullable(values.get(key));
    }

    Entries with(String key, String value) {
        return new Entries(values.plus(key, value), characterCount + growth(key, value));
    }

    Entries without(String key) {
        return get(key).map(value -> new Entries(values.minus(key), characterCount - key.length() - value.length()))
                .orElse(this);
    }

    /** Returns the change in total length if {@code value} is stored under {@code key}; may be negative. */
    long growth(String key, String value) {
        return get(key).map(before -> (long) value.length() - before.length())
                .orElse((long) key.length() + value.length());
    }

    int size() {
        return values.size();
    }

    long characterCount() {
        return characterCount;
    }

    /** Returns up to {@code limit} keys after {@code after}, in order. */
    List<String> keysAfter(String after, int limit) {
        return values.tailMap(after, false).keySet().stream().limit(limit).toList();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Entries entries && values.equals(entries.values);
    }

    @Override
    public int hashCode() {
        return values.hashCode();
    }

    @Override
    public String toString() {
        return size() + " keys, " + characterCount + " characters";
    }

    /**
     * Writes the entry count, then each key and value in key order. Equal states give equal bytes regardless of their
     * history, so replicas can be compared by checksum.
     */
    static final class EntriesSerializer extends ImmutableSerializer<Entries> {
        private static final int MIN_ENTRY_BYTES = 2;

        private final KryoLimits limits;

        EntriesSerializer(KryoLimits limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, Entries entries) {
            limits.writeCount(output, entries.size());
            for (Map.Entry<String, String> entry : entries.values.entrySet()) {
                output.writeString(entry.getKey());
                output.writeString(entry.getValue());
            }
        }

        @Override
        public Entries read(Kryo kryo, Input input, Class<? extends Entries> type) {
            int count = limits.readCount(input, MIN_ENTRY_BYTES);
            Entries entries = NONE;
            for (int i = 0; i < count; i++) {
                entries = entries.with(input.readString(), input.readString());
            }
            return entries;
        }
    }
}
