package org.uitto.kryo.internal;

import static org.uitto.kryo.internal.Reflection.call;
import static org.uitto.kryo.internal.Reflection.get;
import static org.uitto.kryo.internal.Reflection.load;
import static org.uitto.kryo.internal.Reflection.method;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.BAG;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.HASH_MAP;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.HASH_SET;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.LINKED_MAP;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.LINKED_SET;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.SEQUENCE;
import static org.uitto.kryo.internal.ThirdPartyCollectionType.Form.SORTED_MAP;

import java.lang.reflect.Method;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ThirdPartyCollectionType.Form;
import org.uitto.kryo.internal.ThirdPartyCollectionType.Parts;

/** The collections of Guava (tags 50 to 79), Vavr (80 to 99) and PCollections (100 to 119), accessed by reflection. */
final class OptionalLibraries {
    private static final String GUAVA = "com.google.common.collect.";
    private static final String GUAVA_OPTIONAL = "com.google.common.base.Optional";
    private static final String VAVR = "io.vavr.collection.";
    private static final String OPTION = "io.vavr.control.Option";
    private static final String EITHER = "io.vavr.control.Either";
    private static final String PCOLLECTIONS = "org.pcollections.";

    private OptionalLibraries() {}

    static List<ThirdPartyCollectionType> guava() {
        return List.of(
                jdkBased(
                        50,
                        GUAVA + "Immutable(List|Collection)",
                        SEQUENCE,
                        from(GUAVA + "ImmutableList", "copyOf", Collection.class)),
                guavaCopy(51, "ImmutableSet", LINKED_SET, "copyOf"),
                jdkSorted(
                        52,
                        GUAVA + "ImmutableSortedSet",
                        SEQUENCE,
                        sortedFrom(GUAVA + "ImmutableSortedSet", "copyOf", Iterable.class)),
                guavaCopy(53, "ImmutableMap", LINKED_MAP, "copyOf"),
                guavaCopy(54, "ImmutableBiMap", LINKED_MAP, "copyOf"),
                jdkSorted(
                        55,
                        GUAVA + "ImmutableSortedMap",
                        SORTED_MAP,
                        parts -> call(
                                method(
                                        load(parts.loader(), GUAVA + "ImmutableSortedMap"),
                                        "copyOf",
                                        Map.class,
                                        Comparator.class),
                                null,
                                mapOf(parts),
                                comparatorOf(parts))),
                guavaCopy(56, "ImmutableMultiset", LINKED_SET, "copyOf"),
                guavaCopy(57, "HashMultiset", HASH_SET, "create"),
                guavaCopy(58, "LinkedHashMultiset", LINKED_SET, "create"),
                jdkBased(59, GUAVA + "HashBiMap", LINKED_MAP, from(GUAVA + "HashBiMap", "create", Map.class)),
                multimap(60, "ImmutableListMultimap", SEQUENCE, "copyOf"),
                multimap(61, "ImmutableSetMultimap", SEQUENCE, "copyOf"),
                multimap(62, "LinkedListMultimap", SEQUENCE, "create"),
                multimap(63, "LinkedHashMultimap", SEQUENCE, "create"),
                multimap(64, "HashMultimap", HASH_SET, "create"),
                new ThirdPartyCollectionType(
                        65,
                        GUAVA + "ArrayListMultimap",
                        BAG,
                        OptionalLibraries::listsOf,
                        OptionalLibraries::arrayListMultimap),
                table(66, "HashBasedTable", parts -> filled(parts, "HashBasedTable", "create", "Table")),
                table(67, "ImmutableTable", parts -> {
                    Object builder = filled(parts, "ImmutableTable", "builder", "ImmutableTable$Builder");
                    return get(builder, GUAVA + "ImmutableTable$Builder", "build");
                }),
                new ThirdPartyCollectionType(
                        68,
                        GUAVA_OPTIONAL,
                        SEQUENCE,
                        optional -> (Iterable<?>) get(optional, GUAVA_OPTIONAL, "asSet"),
                        optional(GUAVA_OPTIONAL, "absent", "of")),
                constant(69, GUAVA + "NaturalOrdering", OptionalLibraries::naturalOrdering),
                constant(
                        70,
                        GUAVA + "ReverseNaturalOrdering",
                        parts -> get(naturalOrdering(parts), GUAVA + "Ordering", "reverse")));
    }

    static List<ThirdPartyCollectionType> vavr() {
        Function<Object, Iterable<?>> elements = value -> (Iterable<?>) value;
        return List.of(
                new ThirdPartyCollectionType(
                        80,
                        VAVR + "List\\$(Cons|Nil)",
                        SEQUENCE,
                        elements,
                        from(VAVR + "List", "ofAll", Iterable.class)),
                vavr(81, "Vector", SEQUENCE),
                vavr(82, "Array", SEQUENCE),
                vavr(83, "Queue", SEQUENCE),
                vavr(84, "HashSet", HASH_SET),
                vavr(85, "LinkedHashSet", LINKED_SET),
                vavrSorted(86, "TreeSet", SEQUENCE),
                vavrSorted(87, "PriorityQueue", SEQUENCE),
                vavr(88, "HashMap", HASH_MAP),
                vavr(89, "LinkedHashMap", LINKED_MAP),
                vavrSorted(90, "TreeMap", SORTED_MAP),
                new ThirdPartyCollectionType(
                        91, OPTION + "\\$(Some|None)", SEQUENCE, elements, optional(OPTION, "none", "some")),
                new ThirdPartyCollectionType(
                        92,
                        EITHER + "\\$(Left|Right)",
                        SEQUENCE,
                        OptionalLibraries::sideOf,
                        parts -> call(
                                method(
                                        load(parts.loader(), EITHER),
                                        (Boolean) parts.items().get(0) ? "right" : "left",
                                        Object.class),
                                null,
                                parts.items().get(1))),
                new ThirdPartyCollectionType(
                        93,
                        "io.vavr.Tuple[1-8]",
                        SEQUENCE,
                        tuple -> (Iterable<?>) get(tuple, "io.vavr.Tuple", "toSeq"),
                        parts -> Reflection.construct(
                                parts.loader(), "io.vavr.Tuple" + parts.items().size(), parts.items())),
                constant(
                        94,
                        VAVR + "NaturalComparator",
                        parts -> get(create(parts, VAVR + "TreeSet", "empty"), VAVR + "Ordered", "comparator")));
    }

    static List<ThirdPartyCollectionType> pcollections() {
        return List.of(
                persistent(100, "TreePVector", SEQUENCE, "TreePVector"),
                jdkBased(101, PCOLLECTIONS + "ConsPStack", SEQUENCE, parts -> {
                    List<Object> reversed = new ArrayList<>(parts.items()); // ConsPStack.from is recursive.
                    Collections.reverse(reversed);
                    return plusAll(parts, "ConsPStack", reversed);
                }),
                jdkBased(
                        102,
                        PCOLLECTIONS + "AmortizedPQueue",
                        SEQUENCE,
                        parts -> plusAll(parts, "AmortizedPQueue", parts.items())),
                persistent(103, "MapPSet", HASH_SET, "HashTreePSet"),
                persistent(104, "OrderedPSet", LINKED_SET, "OrderedPSet"),
                jdkSorted(
                        105,
                        PCOLLECTIONS + "TreePSet",
                        SEQUENCE,
                        sortedFrom(PCOLLECTIONS + "TreePSet", "from", Collection.class)),
                persistent(106, "MapPBag", HASH_SET, "HashTreePBag"),
                persistent(107, "HashPMap", HASH_MAP, "HashTreePMap"),
                persistent(108, "OrderedPMap", LINKED_MAP, "OrderedPMap"),
                persistent(109, "IntTreePMap", SORTED_MAP, "IntTreePMap"),
                jdkSorted(
                        110,
                        PCOLLECTIONS + "TreePMap",
                        SORTED_MAP,
                        sortedFrom(PCOLLECTIONS + "TreePMap", "from", Map.class)));
    }

    /** A type that implements {@code Collection} or {@code Map}. */
    private static ThirdPartyCollectionType jdkBased(
            int tag, String names, Form form, ThirdPartyCollectionType.Factory factory) {
        return new ThirdPartyCollectionType(
                tag,
                names,
                form,
                value -> value instanceof Map<?, ?> map ? map.entrySet() : (Iterable<?>) value,
                factory);
    }

    private static ThirdPartyCollectionType jdkSorted(
            int tag, String names, Form form, ThirdPartyCollectionType.Factory factory) {
        return jdkBased(tag, names, form, factory).sortedBy(CollectionContents::comparatorOf);
    }

    private static ThirdPartyCollectionType constant(int tag, String names, ThirdPartyCollectionType.Factory factory) {
        return new ThirdPartyCollectionType(tag, names, SEQUENCE, _ -> List.of(), factory);
    }

    private static ThirdPartyCollectionType.Factory from(String owner, String name, Class<?> parameter) {
        return parts -> call(method(load(parts.loader(), owner), name, parameter), null, argument(parts, parameter));
    }

    private static ThirdPartyCollectionType.Factory sortedFrom(String owner, String name, Class<?> parameter) {
        return parts -> call(
                method(load(parts.loader(), owner), name, Comparator.class, parameter),
                null,
                comparatorOf(parts),
                argument(parts, parameter));
    }

    private static ThirdPartyCollectionType.Factory optional(String owner, String empty, String present) {
        return parts -> parts.items().isEmpty()
                ? create(parts, owner, empty)
                : call(
                        method(load(parts.loader(), owner), present, Object.class),
                        null,
                        parts.items().getFirst());
    }

    private static Object create(Parts parts, String owner, String name) {
        return call(method(load(parts.loader(), owner), name), null);
    }

    private static Object argument(Parts parts, Class<?> parameter) {
        return parameter == Map.class ? mapOf(parts) : parts.items();
    }

    private static Object comparatorOf(Parts parts) {
        return Objects.requireNonNullElse(parts.comparator(), Comparator.naturalOrder());
    }

    private static Map<Object, Object> mapOf(Parts parts) {
        Map<Object, Object> map = new LinkedHashMap<>();
        for (Object item : parts.items()) {
            map.put(((Map.Entry<?, ?>) item).getKey(), ((Map.Entry<?, ?>) item).getValue());
        }
        return map;
    }

    private static Iterable<Object> mapped(Object items, Function<Object, @Nullable Object> function) {
        return () -> StreamSupport.stream(((Iterable<?>) items).spliterator(), false)
                .<Object>map(function)
                .iterator();
    }

    private static ThirdPartyCollectionType guavaCopy(int tag, String name, Form form, String factory) {
        return jdkBased(
                tag, GUAVA + name, form, from(GUAVA + name, factory, form.isMap() ? Map.class : Iterable.class));
    }

    private static Object naturalOrdering(Parts parts) {
        return create(parts, GUAVA + "Ordering", "natural");
    }

    /** Each item is a list of a key and one of its values. */
    private static ThirdPartyCollectionType multimap(int tag, String name, Form form, String factory) {
        return new ThirdPartyCollectionType(
                tag, GUAVA + name, form, multimap -> pairsOf(get(multimap, GUAVA + "Multimap", "entries")), parts -> {
                    Method copy = method(
                            load(parts.loader(), GUAVA + name), factory, load(parts.loader(), GUAVA + "Multimap"));
                    return call(copy, null, filled(parts, "LinkedListMultimap", "create", "Multimap"));
                });
    }

    private static Iterable<?> pairsOf(Object entries) {
        return mapped(
                entries,
                entry -> Arrays.asList(((Map.Entry<?, ?>) entry).getKey(), ((Map.Entry<?, ?>) entry).getValue()));
    }

    /** Each item is a list of a key and the list of its values: the keys have no order, but the values have. */
    private static Iterable<?> listsOf(Object multimap) {
        return mapped(((Map<?, ?>) get(multimap, GUAVA + "Multimap", "asMap")).entrySet(), item -> {
            Map.Entry<?, ?> entry = (Map.Entry<?, ?>) item;
            return Arrays.asList(entry.getKey(), new ArrayList<Object>((Collection<?>) entry.getValue()));
        });
    }

    private static Object arrayListMultimap(Parts parts) {
        Object multimap = create(parts, GUAVA + "ArrayListMultimap", "create");
        Method putAll = method(load(parts.loader(), GUAVA + "Multimap"), "putAll", Object.class, Iterable.class);
        parts.items().forEach(item -> call(putAll, multimap, ((List<?>) item).toArray()));
        return multimap;
    }

    /** Each item is a list of a row key, a column key and a value. */
    private static ThirdPartyCollectionType table(int tag, String name, ThirdPartyCollectionType.Factory factory) {
        String cells = GUAVA + "Table$Cell";
        return new ThirdPartyCollectionType(
                tag,
                GUAVA + name,
                SEQUENCE,
                table -> mapped(
                        get(table, GUAVA + "Table", "cellSet"),
                        cell -> Arrays.asList(
                                get(cell, cells, "getRowKey"),
                                get(cell, cells, "getColumnKey"),
                                get(cell, cells, "getValue"))),
                factory);
    }

    /** Creates a Guava object and calls its {@code put} with each item as the arguments. */
    private static Object filled(Parts parts, String owner, String factory, String type) {
        Object target = create(parts, GUAVA + owner, factory);
        Class<?> api = load(parts.loader(), GUAVA + type);
        for (Object item : parts.items()) {
            Object[] arguments = ((List<?>) item).toArray();
            Class<?>[] parameters = new Class<?>[arguments.length];
            Arrays.fill(parameters, Object.class);
            call(method(api, "put", parameters), target, arguments);
        }
        return target;
    }

    private static ThirdPartyCollectionType vavr(int tag, String name, Form form) {
        return new ThirdPartyCollectionType(
                tag,
                VAVR + name,
                form,
                vavrItems(form),
                from(VAVR + name, "ofAll", form.isMap() ? Map.class : Iterable.class));
    }

    private static ThirdPartyCollectionType vavrSorted(int tag, String name, Form form) {
        return new ThirdPartyCollectionType(
                        tag,
                        VAVR + name,
                        form,
                        vavrItems(form),
                        sortedFrom(VAVR + name, "ofAll", form.isMap() ? Map.class : Iterable.class))
                .sortedBy(value -> get(value, VAVR + "Ordered", "comparator"));
    }

    private static Function<Object, Iterable<?>> vavrItems(Form form) {
        if (!form.isMap()) {
            return value -> (Iterable<?>) value;
        }
        return map -> {
            Class<?> tuple = load(map.getClass().getClassLoader(), "io.vavr.Tuple2");
            Method key = method(tuple, "_1");
            Method value = method(tuple, "_2");
            return mapped(map, entry -> new SimpleImmutableEntry<>(call(key, entry), call(value, entry)));
        };
    }

    private static List<Object> sideOf(Object either) {
        boolean isRight = (Boolean) get(either, EITHER, "isRight");
        return Arrays.asList(isRight, get(either, EITHER, isRight ? "get" : "getLeft"));
    }

    private static ThirdPartyCollectionType persistent(int tag, String name, Form form, String factory) {
        return jdkBased(
                tag,
                PCOLLECTIONS + name,
                form,
                from(PCOLLECTIONS + factory, "from", form.isMap() ? Map.class : Collection.class));
    }

    private static Object plusAll(Parts parts, String name, List<Object> elements) {
        Method plusAll = method(load(parts.loader(), PCOLLECTIONS + "PCollection"), "plusAll", Collection.class);
        return call(plusAll, create(parts, PCOLLECTIONS + name, "empty"), elements);
    }
}
