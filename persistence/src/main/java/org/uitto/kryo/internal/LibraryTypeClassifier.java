package org.uitto.kryo.internal;

import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.Date;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.Stack;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.Vector;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Classifies types of the JDK and of common libraries. Libraries are recognized by name, because none is a dependency. */
final class LibraryTypeClassifier {
    /** Types whose instances and subtypes are never copied: immutable values, and handles such as actor references. */
    private static final Set<String> VALUES = Set.of(
            "java.io.File",
            "java.lang.Boolean",
            "java.lang.Byte",
            "java.lang.Character",
            "java.lang.Class",
            "java.lang.Double",
            "java.lang.Enum",
            "java.lang.Float",
            "java.lang.Integer",
            "java.lang.Long",
            "java.lang.Short",
            "java.lang.String",
            "java.math.BigDecimal",
            "java.math.BigInteger",
            "java.math.MathContext",
            "java.net.InetAddress",
            "java.net.InetSocketAddress",
            "java.net.URI",
            "java.net.URL",
            "java.nio.charset.Charset",
            "java.nio.file.Path",
            "java.time.ZoneId",
            "java.util.Currency",
            "java.util.Locale",
            "java.util.OptionalDouble",
            "java.util.OptionalInt",
            "java.util.OptionalLong",
            "java.util.UUID",
            "java.util.regex.Pattern",
            "com.google.protobuf.ByteString",
            "com.google.protobuf.MessageLite",
            "org.apache.pekko.Done",
            "org.apache.pekko.actor.ActorPath",
            "org.apache.pekko.actor.ActorRef",
            "org.apache.pekko.actor.Address",
            "org.apache.pekko.actor.typed.RecipientRef",
            "org.apache.pekko.util.ByteString",
            "org.joda.time.Chronology",
            "org.joda.time.DateTimeZone",
            "org.joda.time.Period",
            "scala.Enumeration$Value",
            "scala.concurrent.duration.Duration",
            "scala.math.BigDecimal",
            "scala.math.BigInt");

    private static final Set<String> PERSISTENT_COLLECTIONS = Set.of(
            "com.google.common.collect.ImmutableCollection",
            "com.google.common.collect.ImmutableMap",
            "com.google.common.collect.ImmutableMultimap",
            "com.google.common.collect.ImmutableTable",
            "io.vavr.collection.Traversable",
            "org.pcollections.PCollection",
            "org.pcollections.PMap",
            "scala.collection.immutable.Iterable");

    private static final List<String> UNMODIFIABLE_PREFIXES = List.of(
            "java.util.ImmutableCollections$",
            "java.util.Collections$Empty",
            "java.util.Collections$Singleton",
            "java.util.Collections$Unmodifiable",
            "java.util.Optional");

    /** The class of the results of {@code Arrays.asList}. */
    static final Class<?> ARRAY_VIEW = Arrays.asList().getClass();

    @SuppressWarnings({"JdkObsolete", "NonApiType", "rawtypes"}) // A copy has the class of its original.
    private static final Map<Class<?>, UnaryOperator<Object>> SHALLOW_COPIES = Map.ofEntries(
            copier(ArrayList.class, ArrayList::clone),
            copier(LinkedList.class, LinkedList::clone),
            copier(ArrayDeque.class, ArrayDeque::clone),
            copier(HashSet.class, HashSet::clone),
            copier(LinkedHashSet.class, LinkedHashSet::clone),
            copier(TreeSet.class, TreeSet::clone),
            copier(HashMap.class, HashMap::clone),
            copier(LinkedHashMap.class, LinkedHashMap::clone),
            copier(TreeMap.class, TreeMap::clone),
            copier(EnumMap.class, EnumMap::clone),
            copier(Vector.class, Vector::clone),
            copier(Stack.class, Stack::clone),
            copier(CopyOnWriteArrayList.class, CopyOnWriteArrayList::clone),
            copier(ConcurrentSkipListMap.class, ConcurrentSkipListMap::clone),
            copier(ConcurrentHashMap.class, map -> new ConcurrentHashMap<Object, Object>((Map<?, ?>) map)),
            copier(ConcurrentSkipListSet.class, ConcurrentSkipListSet::clone),
            copier(ConcurrentLinkedQueue.class, queue -> new ConcurrentLinkedQueue<Object>((Collection<?>) queue)),
            copier(ConcurrentLinkedDeque.class, queue -> new ConcurrentLinkedDeque<Object>((Collection<?>) queue)),
            copier(CopyOnWriteArraySet.class, set -> new CopyOnWriteArraySet<Object>((Collection<?>) set)),
            copier(PriorityQueue.class, queue -> new PriorityQueue<Object>((PriorityQueue<?>) queue)),
            copier(ARRAY_VIEW, list -> Arrays.asList(((List<?>) list).toArray())));

    /** Mutable classes that refer to no other mutable object. */
    private static final Map<Class<?>, UnaryOperator<Object>> FLAT_COPIES = Map.ofEntries(
            copier(BitSet.class, BitSet::clone),
            copier(StringBuilder.class, StringBuilder::new),
            copier(AtomicBoolean.class, flag -> new AtomicBoolean(flag.get())),
            copier(AtomicInteger.class, number -> new AtomicInteger(number.get())),
            copier(AtomicLong.class, number -> new AtomicLong(number.get())));

    private LibraryTypeClassifier() {}

    private static <T> Map.Entry<Class<?>, UnaryOperator<Object>> copier(Class<T> type, Function<T, Object> copy) {
        return Map.entry(type, value -> copy.apply(type.cast(value)));
    }

    /** Returns whether instances of the type are shared without inspection. */
    static boolean isValue(Class<?> type) {
        return type.isPrimitive()
                || type.isHidden() // A lambda.
                || (type.getPackageName().equals("java.time") && Modifier.isFinal(type.getModifiers()))
                || (ClassModel.isJdk(type) && Comparator.class.isAssignableFrom(type))
                || hasSupertypeIn(VALUES, type);
    }

    /** Returns whether the class is annotated as immutable and has no field that contradicts it. */
    static boolean isDeclaredImmutable(Class<?> type, List<FieldModel> fields) {
        return isAnnotatedImmutable(type)
                && fields.stream()
                        .allMatch(field -> Modifier.isFinal(field.field().getModifiers()) || !field.isSerialized());
    }

    static boolean isAnnotatedImmutable(Class<?> type) {
        return Arrays.stream(type.getAnnotations())
                .anyMatch(each -> each.annotationType().getSimpleName().equals("Immutable"));
    }

    /** Returns whether the values of a generic type are immutable if those of its arguments are. */
    static boolean isImmutableContainer(Class<?> type) {
        return isPersistentCollection(type)
                || isUnmodifiable(type)
                || type.getName().matches("scala\\.(Option|util\\.Either|Tuple\\d+)");
    }

    /** Returns whether the type is an immutable collection of a library. Its elements may still be mutable. */
    static boolean isPersistentCollection(Class<?> type) {
        return hasSupertypeIn(PERSISTENT_COLLECTIONS, type);
    }

    /** Returns whether the type is an unmodifiable container of the JDK. Its elements may still be mutable. */
    static boolean isUnmodifiable(Class<?> type) {
        return UNMODIFIABLE_PREFIXES.stream().anyMatch(type.getName()::startsWith);
    }

    /** Returns the function that copies a mutable JDK collection of this class without its elements, or null. */
    static @Nullable UnaryOperator<Object> shallowCopyOf(Class<?> type) {
        return EnumSet.class.isAssignableFrom(type) ? set -> ((EnumSet<?>) set).clone() : SHALLOW_COPIES.get(type);
    }

    /** Returns the function that copies a mutable JDK value of this class, such as a {@code Date}, or null. */
    @SuppressWarnings("JavaUtilDate")
    static @Nullable UnaryOperator<Object> flatCopyOf(Class<?> type) {
        boolean isDate = Date.class.isAssignableFrom(type) && ClassModel.isJdk(type);
        return isDate ? date -> ((Date) date).clone() : FLAT_COPIES.get(type);
    }

    /** Returns whether the class is a collection whose fields are internal. They may be transient, or cache views of the original. */
    static boolean hasInternalFields(Class<?> type, List<FieldModel> fields) {
        boolean isCollection = Collection.class.isAssignableFrom(type)
                || Map.class.isAssignableFrom(type)
                || type.getPackageName().equals("com.google.common.collect");
        return type.getName().startsWith("scala.collection.")
                || (isCollection
                        && fields.stream()
                                .anyMatch(field ->
                                        !Modifier.isFinal(field.field().getModifiers()) || field.isTransient()));
    }

    private static boolean hasSupertypeIn(Set<String> names, Class<?> type) {
        return names.contains(type.getName())
                || ClassModel.supertypesOf(type).anyMatch(supertype -> hasSupertypeIn(names, supertype));
    }
}
