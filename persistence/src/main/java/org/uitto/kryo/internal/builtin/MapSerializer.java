package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.KryoException;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.uitto.kryo.internal.io.CollectionSizeCodec;

/**
 * Serializes a map: the number of entries, then each key and value with its class, in iteration order if the map is
 * ordered and otherwise in {@link CanonicalOrder}.
 */
public class MapSerializer extends Serializer<Map<Object, Object>> {
    private final Supplier<? extends Map<Object, Object>> factory;
    private final UnaryOperator<Map<Object, Object>> finisher;
    private final CollectionSizeCodec limits;

    /**
     * @param factory creates an empty map
     * @param finisher converts the filled map to the registered type
     */
    public MapSerializer(
            CollectionSizeCodec limits,
            Supplier<? extends Map<Object, Object>> factory,
            UnaryOperator<Map<Object, Object>> finisher) {
        this.limits = limits;
        this.factory = factory;
        this.finisher = finisher;
    }

    /** Returns the serializer of a map class that the application has registered. */
    public static MapSerializer ofClass(Class<? extends Map<Object, Object>> type, CollectionSizeCodec limits) {
        Supplier<? extends Map<Object, Object>> constructor = NoArgConstructor.of(type);
        return new MapSerializer(limits, constructor, map -> map) {
            @Override
            public void write(Kryo kryo, Output output, Map<Object, Object> map) {
                CustomComparatorRejector.check(map, constructor);
                super.write(kryo, output, map);
            }
        };
    }

    @Override
    public void write(Kryo kryo, Output output, Map<Object, Object> map) {
        if (CanonicalOrder.appliesTo(map.entrySet())) {
            limits.writeCount(output, map.size());
            CanonicalOrder.writeEntries(kryo, output, map.entrySet());
        } else {
            writeEntries(kryo, output, map.entrySet(), limits);
        }
    }

    @Override
    public Map<Object, Object> read(Kryo kryo, Input input, Class<? extends Map<Object, Object>> type) {
        Map<Object, Object> map = factory.get();
        readEntries(kryo, input, map, limits);
        return finisher.apply(map);
    }

    static void writeEntries(Kryo kryo, Output output, Collection<?> entries, CollectionSizeCodec limits) {
        limits.writeCount(output, entries.size());
        int index = 0;
        for (Object item : entries) {
            Map.Entry<?, ?> entry = (Map.Entry<?, ?>) item;
            CollectionElementCodec.writeElement(kryo, output, entry.getKey(), index);
            CollectionElementCodec.writeElement(kryo, output, entry.getValue(), index);
            index++;
        }
    }

    static void readEntries(Kryo kryo, Input input, Map<Object, Object> map, CollectionSizeCodec limits) {
        int count = limits.readCount(input, 2);
        for (int i = 0; i < count; i++) {
            Object key = CollectionElementCodec.readElement(kryo, input, i);
            map.put(key, CollectionElementCodec.readElement(kryo, input, i));
            if (map.size() <= i) {
                throw new KryoException("Two entries of a map have the same key after deserialization, " + key
                        + ", and one of them would be lost. Were two constants or fields merged, for example by @Formerly?"
                        + " Keep both as long as such maps are stored.");
            }
        }
    }

    /** Serializes a TreeMap: its comparator with its class, or null for the natural order, then its entries. */
    public static final class Sorted extends Serializer<SortedMap<Object, Object>> {
        private final CollectionSizeCodec limits;

        public Sorted(CollectionSizeCodec limits) {
            this.limits = limits;
        }

        @Override
        public void write(Kryo kryo, Output output, SortedMap<Object, Object> map) {
            kryo.writeClassAndObject(output, map.comparator());
            writeEntries(kryo, output, map.entrySet(), limits);
        }

        @Override
        @SuppressWarnings("unchecked")
        public SortedMap<Object, Object> read(Kryo kryo, Input input, Class<? extends SortedMap<Object, Object>> type) {
            SortedMap<Object, Object> map = new TreeMap<>((Comparator<Object>) kryo.readClassAndObject(input));
            readEntries(kryo, input, map, limits);
            return map;
        }
    }
}
