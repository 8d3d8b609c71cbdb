package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.KryoException;
import java.util.function.Supplier;
import org.uitto.kryo.internal.CollectionContents;

/**
 * Rejects collections whose comparator is not serialized, because they would be deserialized in another order, or not
 * at all.
 */
final class CustomComparatorRejector {
    private CustomComparatorRejector() {}

    /**
     * Throws if {@code collection} has a comparator that a deserialized instance would lack.
     *
     * @param empty creates an instance as deserialization does
     */
    static void check(Object collection, Supplier<?> empty) {
        if (CollectionContents.comparatorOf(collection) != null
                && CollectionContents.comparatorOf(empty.get()) == null) {
            throw new KryoException("A " + collection.getClass().getName()
                    + " with a comparator would be deserialized without it. Use a TreeSet or a TreeMap, or register the class in a"
                    + " KryoRegistrar, with registerCollection or with its own serializer.");
        }
    }
}
