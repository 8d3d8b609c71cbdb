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
import org.uitto.kryo.internal.io.CountLimit;

/**
 * A map: the count of its entries, then key and value of each, both with their class: in the order of its iterator if that means
 * anything, else in {@link CanonicalOrder}.
 */
public class MapLayout extends Serializer<Map<Object, Object>> {
    private final Supplier<? extends Map<Object, Object>> maker;
    private final UnaryOperator<Map<Object, Object>> finisher;
    private final CountLimit limits;

    /**
     * @param maker makes an empty map
     * @param finisher turns the map that was filled into the one that was asked for
     */
    public MapLayout(
            CountLimit limits,
            Supplier<? extends Map<Object, Object>> maker,
            UnaryOperator<Map<Object, Object>> finisher) {
        this.limits = limits;
        this.maker = maker;
        this.finisher = finisher;
    }

    /** The layout of a map class that a user registered. */
    public static MapLayout ofClass(Class<? extends Map<Object, Object>> type, CountLimit limits) {
        Supplier<? extends Map<Object, Object>> constructor = NoArgConstructor.of(type);
        return new MapLayout(limits, constructor, map -> map) {
            @Override
            public void write(Kryo kryo, Output output, Map<Object, Object> map) {
                ComparatorCheck.check(map, constructor);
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
        Map<Object, Object> map = maker.get();
        readEntries(kryo, input, map, limits);
        return finisher.apply(map);
    }

    static void writeEntries(Kryo kryo, Output output, Collection<?> entries, CountLimit limits) {
        limits.writeCount(output, entries.size());
        int index = 0;
        for (Object item : entries) {
            Map.Entry<?, ?> entry = (Map.Entry<?, ?>) item;
            ElementSequence.writeElement(kryo, output, entry.getKey(), index);
            ElementSequence.writeElement(kryo, output, entry.getValue(), index);
            index++;
        }
    }

    static void readEntries(Kryo kryo, Input input, Map<Object, Object> map, CountLimit limits) {
        int count = limits.readCount(input, 2);
        for (int i = 0; i < count; i++) {
            Object key = ElementSequence.readElement(kryo, input, i);
            map.put(key, ElementSequence.readElement(kryo, input, i));
            if (map.size() <= i) {
                throw new KryoException("Two entries of a map have the same key here, " + key
                        + ", and one of them would be lost. Were two constants or parts of it made one, such as by @Formerly?"
                        + " Keep both as long as such maps are stored.");
            }
        }
    }

    /** A TreeMap: its comparator with its class, null for the natural order, then its entries. */
    public static final class Sorted extends Serializer<SortedMap<Object, Object>> {
        private final CountLimit limits;

        public Sorted(CountLimit limits) {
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
