package org.uitto.kryo.internal.builtin;

import com.esotericsoftware.kryo.KryoException;
import java.util.function.Supplier;
import org.uitto.kryo.internal.Contents;

/** Refuses collections that would come back in another order, or not at all, because their comparator is not written with them. */
final class ComparatorCheck {
    private ComparatorCheck() {}

    /**
     * Throws if {@code collection} has a comparator that one of its class lacks which is read.
     *
     * @param empty makes one as reading does
     */
    static void refuse(Object collection, Supplier<?> empty) {
        if (Contents.comparatorOf(collection) != null && Contents.comparatorOf(empty.get()) == null) {
            throw new KryoException("A " + collection.getClass().getName()
                    + " with a comparator would come back without it. Use a TreeSet or a TreeMap, or register the class in a"
                    + " KryoRegistrar, by registerCollection or with a serializer of its own.");
        }
    }
}
