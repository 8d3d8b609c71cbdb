package org.uitto.replicated.internal.copy;

import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassFields;

/** Classifies types of the JDK and of common libraries. Libraries are recognized by name, because none is a dependency. */
final class KnownTypes {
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
            "java.lang.Throwable",
            "java.math.BigDecimal",
            "java.math.BigInteger",
            "java.math.MathContext",
            "java.net.InetAddress",
            "java.net.InetSocketAddress",
            "java.net.URI",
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
            "scala.Enumeration$Value",
            "scala.concurrent.duration.Duration",
            "scala.math.BigDecimal",
            "scala.math.BigInt");

    private static final Set<String> PERSISTENT_COLLECTIONS = Set.of(
            "com.google.common.collect.ImmutableCollection",
            "com.google.common.collect.ImmutableMap",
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

    @SuppressWarnings({"JdkObsolete", "NonApiType"}) // A copy has the class of its original.
    private static final Map<Class<?>, UnaryOperator<Object>> SHALLOW_COPIES = Map.of(
            ArrayList.class, list -> ((ArrayList<?>) list).clone(),
            LinkedList.class, list -> ((LinkedList<?>) list).clone(),
            ArrayDeque.class, queue -> ((ArrayDeque<?>) queue).clone(),
            HashSet.class, set -> ((HashSet<?>) set).clone(),
            LinkedHashSet.class, set -> ((LinkedHashSet<?>) set).clone(),
            TreeSet.class, set -> ((TreeSet<?>) set).clone(),
            HashMap.class, map -> ((HashMap<?, ?>) map).clone(),
            LinkedHashMap.class, map -> ((LinkedHashMap<?, ?>) map).clone(),
            TreeMap.class, map -> ((TreeMap<?, ?>) map).clone(),
            EnumMap.class, map -> ((EnumMap<?, ?>) map).clone());

    private KnownTypes() {}

    /** Returns whether instances of the type are shared without inspection. */
    static boolean isValue(Class<?> type) {
        return type.isPrimitive()
                || type.isHidden() // A lambda.
                || (type.getPackageName().equals("java.time") && Modifier.isFinal(type.getModifiers()))
                || hasSupertypeIn(VALUES, type);
    }

    /** Returns whether the class is annotated as immutable and has no field that contradicts it. */
    static boolean isDeclaredImmutable(Class<?> type) {
        return Arrays.stream(type.getAnnotations())
                        .anyMatch(each -> each.annotationType().getSimpleName().equals("Immutable"))
                && ClassFields.of(type).stream()
                        .allMatch(field -> Modifier.isFinal(field.getModifiers()) || !ClassFields.isSerialized(field));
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

    private static boolean hasSupertypeIn(Set<String> names, Class<?> type) {
        return names.contains(type.getName())
                || Stream.concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
                        .anyMatch(supertype -> hasSupertypeIn(names, supertype));
    }
}
