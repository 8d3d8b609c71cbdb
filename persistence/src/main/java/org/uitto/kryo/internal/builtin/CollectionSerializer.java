package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.Serializer;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.uitto.kryo.internal.io.CollectionSizeCodec;

/**
 * Serializes a collection as a sequence of elements: in iteration order if it is ordered, otherwise in
 * {@link CanonicalOrder}.
 */
public class CollectionSerializer<C extends Collection<?>> extends Serializer<C> {
    private final Function<List<Object>, ? extends C> factory;
    private final CollectionElementCodec elements;

    /** @param factory creates the collection from its elements, in the order in which they were written */
    public CollectionSerializer(CollectionSizeCodec limits, Function<List<Object>, ? extends C> factory) {
        this.elements = new CollectionElementCodec(limits);
        this.factory = factory;
    }

    /** Returns the serializer of a collection class that the application has registered. */
    public static CollectionSerializer<Collection<Object>> ofClass(
            Class<? extends Collection<Object>> type, CollectionSizeCodec limits) {
        Supplier<Collection<Object>> constructor = NoArgConstructor.of(type);
        return new CollectionSerializer<>(limits, read -> {
            Collection<Object> collection = constructor.get();
            collection.addAll(read);
            return collection;
        }) {
            @Override
            public void write(Kryo kryo, Output output, Collection<Object> collection) {
                CustomComparatorRejector.check(collection, constructor);
                super.write(kryo, output, collection);
            }
        };
    }

    @Override
    public void write(Kryo kryo, Output output, C collection) {
        if (CanonicalOrder.appliesTo(collection)) {
            elements.limits().writeCount(output, collection.size());
            CanonicalOrder.writeElements(kryo, output, collection);
        } else {
            elements.write(kryo, output, collection.size(), collection);
        }
    }

    @Override
    public C read(Kryo kryo, Input input, Class<? extends C> type) {
        return factory.apply(elements.read(kryo, input));
    }

    /** Serializes a TreeSet: its comparator with its class, or null for the natural order, then its elements. */
    public static final class Sorted extends Serializer<SortedSet<Object>> {
        private final CollectionElementCodec elements;

        public Sorted(CollectionSizeCodec limits) {
            this.elements = new CollectionElementCodec(limits);
        }

        @Override
        public void write(Kryo kryo, Output output, SortedSet<Object> set) {
            kryo.writeClassAndObject(output, set.comparator());
            elements.write(kryo, output, set.size(), set);
        }

        @Override
        @SuppressWarnings("unchecked")
        public SortedSet<Object> read(Kryo kryo, Input input, Class<? extends SortedSet<Object>> type) {
            SortedSet<Object> set = new TreeSet<>((Comparator<Object>) kryo.readClassAndObject(input));
            set.addAll(elements.read(kryo, input));
            return set;
        }
    }
}
