package org.uitto.replicated.internal.effect;

import java.util.AbstractList;
import java.util.List;
import scala.collection.SeqOps;
import scala.collection.immutable.Vector;
import scala.jdk.javaapi.CollectionConverters;

/** An immutable list that shares its elements with the one that it extends, so that appending takes constant time. */
public final class AppendedList<T> extends AbstractList<T> {
    private final Vector<T> elements;

    private AppendedList(Vector<T> elements) {
        this.elements = elements;
    }

    @SuppressWarnings("unchecked") // Java cannot choose between the two appended methods of Vector itself.
    public static <T> List<T> of(List<T> first, T last) {
        SeqOps<T, ?, ?> before = first instanceof AppendedList<T> shared
                ? shared.elements
                : CollectionConverters.asScala(first).toVector();
        return new AppendedList<>((Vector<T>) before.appended(last));
    }

    @Override
    public T get(int index) {
        return elements.apply(index);
    }

    @Override
    public int size() {
        return elements.length();
    }
}
