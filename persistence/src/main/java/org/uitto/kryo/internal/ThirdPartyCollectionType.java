package org.uitto.kryo.internal;

import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A collection or wrapper of Scala, Guava, Vavr or PCollections that is serialized by its elements, not by its internal fields.
 *
 * @param tag identifies the type in stored data; never changed or reused
 * @param names matches the name of a class of this type, or of one of its superclasses
 * @param form how the items are organized
 * @param items returns the elements of a value, or for a map its {@link java.util.Map.Entry entries}
 * @param comparator returns the comparator of a sorted value, and null for any other
 * @param factory creates a value from its items
 */
public record ThirdPartyCollectionType(
        int tag,
        Pattern names,
        Form form,
        Function<Object, Iterable<?>> items,
        Function<Object, @Nullable Object> comparator,
        Factory factory) {
    private static final Pattern PACKAGES =
            Pattern.compile("(scala|io\\.vavr|org\\.pcollections|com\\.google\\.common)\\..*");

    private static final List<ThirdPartyCollectionType> ALL = Stream.of(
                    ScalaTypes.all(),
                    OptionalLibraries.guava(),
                    OptionalLibraries.vavr(),
                    OptionalLibraries.pcollections())
            .flatMap(List::stream)
            .toList();

    /** Holds an index, because a value of a JDK class that refers to Uitto's classes would keep their loader alive. */
    private static final ClassValue<Integer> INDEXES = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            if (PACKAGES.matcher(type.getName()).matches() || scala.Enumeration.Value.class.isAssignableFrom(type)) {
                for (Class<?> next = type; next != null; next = next.getSuperclass()) {
                    for (int i = 0; i < ALL.size(); i++) {
                        if (ALL.get(i).names().matcher(next.getName()).matches()) {
                            return i;
                        }
                    }
                }
            }
            return -1;
        }
    };

    /** The organization of the items. A sorted set is a sequence with a comparator. */
    public enum Form {
        SEQUENCE(false, true, false),
        BAG(false, false, false),
        HASH_SET(false, false, true),
        LINKED_SET(false, true, true),
        HASH_MAP(true, false, true),
        LINKED_MAP(true, true, true),
        SORTED_MAP(true, true, false);

        private final boolean isMap;
        private final boolean isOrdered;
        private final boolean isHashed;

        Form(boolean isMap, boolean isOrdered, boolean isHashed) {
            this.isMap = isMap;
            this.isOrdered = isOrdered;
            this.isHashed = isHashed;
        }

        /** Returns whether the items are the entries of a map. */
        public boolean isMap() {
            return isMap;
        }

        /** Returns whether the items are found by their hash codes. */
        public boolean isHashed() {
            return isHashed;
        }
    }

    /** The input of a {@link Factory}. The loader finds the classes of the library. */
    public record Parts(ClassLoader loader, @Nullable Object comparator, List<Object> items) {}

    /** Creates a value of a library type. */
    public interface Factory {
        /** Creates the value that has these parts. */
        Object create(Parts parts);
    }

    ThirdPartyCollectionType(int tag, String names, Form form, Function<Object, Iterable<?>> items, Factory factory) {
        this(tag, Pattern.compile(names), form, items, _ -> null, factory);
    }

    ThirdPartyCollectionType sortedBy(Function<Object, @Nullable Object> comparatorOf) {
        return new ThirdPartyCollectionType(tag, names, form, items, comparatorOf, factory);
    }

    /** Returns the type of the objects of a class, or null if it is none of these. */
    public static @Nullable ThirdPartyCollectionType of(Class<?> type) {
        int index = INDEXES.get(type);
        return index < 0 ? null : ALL.get(index);
    }

    /** Returns a value with the same items and of the type that reading {@code value} would give, so that both have the same bytes. */
    public static Object asRead(Object value) {
        return ScalaTypes.asRead(value);
    }

    /** Returns all types. */
    public static List<ThirdPartyCollectionType> all() {
        return ALL;
    }

    /** Returns the contents of a value of this type. */
    public CollectionContents contents(Object value) {
        return new CollectionContents(
                items.apply(value), form.isMap, form.isOrdered, form.isHashed, comparator.apply(value));
    }
}
