package org.uitto.kryo.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.Spliterator;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;

/**
 * A uniform view of a container: a collection, a map, an array of objects, or a wrapper such as {@code Optional}.
 *
 * @param items the elements, or for a map its {@link Map.Entry entries}
 * @param isMap whether the items are the entries of a map
 * @param isOrdered whether the order of the items is part of the value
 * @param isHashed whether elements or keys are found by {@code hashCode} and {@code equals}
 * @param comparator the comparator of a sorted container; null if it has none or uses the natural order
 */
public record CollectionContents(
        Iterable<?> items,
        boolean isMap,
        boolean isOrdered,
        boolean isHashed,
        @Nullable Object comparator) {
    /** Returns the view of {@code value}, or null if it is not a container. */
    public static @Nullable CollectionContents of(Object value) {
        // The classes come first, because a failed test for an interface searches all those of the value.
        if (value instanceof StatusReply<?> reply) {
            return sequence(reply.isSuccess() ? Collections.singletonList(reply.getValue()) : List.of());
        } else if (value instanceof Optional<?> optional) {
            return sequence(optional.isPresent() ? List.of(optional.get()) : List.of());
        }
        ThirdPartyCollectionType library = ThirdPartyCollectionType.of(value.getClass());
        if (library != null) {
            return library.contents(value);
        }
        return switch (value) {
            case List<?> list -> sequence(list);
            case Map<?, ?> map ->
                new CollectionContents(
                        map.entrySet(),
                        true,
                        isOrdered(map.entrySet()),
                        !(map instanceof SortedMap),
                        comparatorOf(map));
            case Collection<?> collection -> {
                boolean isHashed = collection instanceof Set && !(collection instanceof SortedSet);
                yield new CollectionContents(
                        collection, false, isOrdered(collection), isHashed, comparatorOf(collection));
            }
            case Object[] array -> sequence(Arrays.asList(array));
            case AtomicReference<?> reference -> sequence(Collections.singletonList(reference.get()));
            case Map.Entry<?, ?> entry
            when ClassModel.isJdk(value.getClass()) -> sequence(Arrays.asList(entry.getKey(), entry.getValue()));
            default -> null;
        };
    }

    /** Returns the comparator of a sorted collection or map of the JDK; null for any other, and for the natural order. */
    public static @Nullable Comparator<?> comparatorOf(Object container) {
        Comparator<?> comparator = switch (container) {
            case SortedMap<?, ?> map -> map.comparator();
            case SortedSet<?> set -> set.comparator();
            case PriorityQueue<?> queue -> queue.comparator();
            case PriorityBlockingQueue<?> queue -> queue.comparator();
            default -> null;
        };
        return Comparator.naturalOrder().equals(comparator) ? null : comparator;
    }

    /** Returns the key of an item of a map, and any other item itself. */
    public @Nullable Object keyOf(Object item) {
        return isMap ? ((Map.Entry<?, ?>) item).getKey() : item;
    }

    /** Adds the elements, or the keys and values in turn, until {@code parts} has about {@code maxSize} elements. */
    void addPartsTo(List<Object> parts, int maxSize) {
        for (Iterator<?> rest = items.iterator(); parts.size() < maxSize && rest.hasNext(); ) {
            Object item = rest.next();
            parts.add(keyOf(item));
            if (isMap) {
                parts.add(((Map.Entry<?, ?>) item).getValue());
            }
        }
    }

    /** Copies the items to a list. */
    public List<Object> toList() {
        List<Object> list = new ArrayList<>();
        items.forEach(list::add);
        return list;
    }

    private static CollectionContents sequence(Iterable<?> items) {
        return new CollectionContents(items, false, true, false, null);
    }

    private static boolean isOrdered(Collection<?> collection) {
        return collection.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }
}
