package org.uitto.kryo.internal;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.TransientFieldAnalysis.Recovery;
import org.uitto.kryo.internal.ValueDiff.Difference;

/**
 * Decides whether a deserialized copy can replace its original, and explains why not.
 *
 * @param isOpaque whether a class has a hand-written serializer, which is free to restructure its objects
 * @param maySkipAnyField whether the serializer can also skip fields that are not transient, as Jackson does
 * @param unchecked the classes and fields ({@code class.field}) that are accepted as they are
 */
@SuppressWarnings("ReferenceEquality")
public record RoundTripComparisonRules(Predicate<Class<?>> isOpaque, boolean maySkipAnyField, Set<String> unchecked)
        implements ValueDiff.Rules {
    /** The setting that holds {@link #unchecked}. */
    public static final String SETTING = "uitto.kryo.skip-round-trip-check";

    private static final Set<Class<?>> ZONED_TYPES = Set.of(ZonedDateTime.class, OffsetDateTime.class);

    /** Returns whether an application's collection has fields other than those that may hold its elements. */
    public static boolean hasFieldsBesideElements(Class<?> type) {
        return ClassModel.isCollection(type)
                && !ClassPathIndex.isLibraryClass(type)
                && !type.isRecord()
                && ClassModel.of(type).serializedFields().stream()
                        .anyMatch(field -> ValueDiff.extendsJdkContainer(type) || isProperty(field));
    }

    /** Returns whether an application's class has a transient field that some code may read, and that is not {@code isUnchecked}. */
    public static boolean mayLoseTransientField(Class<?> type, Predicate<String> isUnchecked) {
        return !ClassPathIndex.isLibraryClass(type)
                && !type.isEnum()
                && !ProtobufMessages.includes(type)
                && !isUnchecked.test(type.getName())
                && ClassModel.of(type).fields().stream()
                        .anyMatch(field -> field.isTransient()
                                && !isUnchecked.test(field.qualifiedName())
                                && TransientFieldAnalysis.of(type).recoveryOf(field) != Recovery.UNUSED);
    }

    private static boolean isProperty(FieldModel field) {
        return RoundTripCandidateFinder.isScalar(field.type())
                && field.isSerialized()
                && (!field.type().isPrimitive() || accessorOf(field) != null);
    }

    /** Returns where {@code copy} differs from {@code original}, why, and the remedy; empty if it can replace it. */
    public Optional<String> loss(Object original, Object copy) {
        return ValueDiff.find(original, copy, this).map(difference -> explain(original, difference));
    }

    @Override
    public boolean accepts(Object before, Object after) {
        Class<?> type = before.getClass();
        return unchecked.contains(type.getName())
                || (ValueDiff.pathOf(before) != null
                        && ValueDiff.pathOf(after) != null) // An unknown actor is read as dead letters.
                || (isOpaque(before) && (before.equals(after) || (!type.isRecord() && type != after.getClass())));
    }

    private boolean isOpaque(Object value) {
        return !ClassModel.isJdk(value.getClass())
                && isOpaque.test(value.getClass())
                && CollectionContents.of(value) == null;
    }

    @Override
    public boolean compares(FieldModel field, Object before, Object after) {
        Class<?> type = before.getClass();
        Object value = field.read(before);
        if (unchecked.contains(field.qualifiedName())) {
            return false;
        } else if (type.isRecord()) { // The accessor is what is written, and it may return a default for null.
            return value != null;
        }
        boolean isRestructured = isOpaque.test(type);
        if (isRestructured && !(RoundTripCandidateFinder.isScalar(field.type()) && accessorOf(field) != null)) {
            return false;
        }
        boolean maySkip =
                isRestructured || maySkipAnyField || !field.isSerialized() || ValueDiff.extendsJdkContainer(type);
        return !maySkip || (!Objects.equals(value, field.read(after)) && !isRecovered(field, before, after));
    }

    private boolean isRecovered(FieldModel field, Object before, Object after) {
        TransientFieldAnalysis usage = TransientFieldAnalysis.of(before.getClass());
        Recovery recovery = usage.recoveryOf(field);
        if (recovery == Recovery.UNUSED) {
            return !field.isSerialized();
        } else if (recovery == Recovery.REFILLED) {
            return field.read(after) != null;
        } else if (recovery == Recovery.NONE && !usage.isTested(field)) {
            return false;
        }
        Method accessor = accessorOf(field);
        if (accessor == null) {
            return recovery == Recovery.REASSIGNED;
        }
        try { // The original is in use, so it is only asked to fill a cache.
            Object expected = recovery == Recovery.REASSIGNED ? accessor.invoke(before) : field.read(before);
            return ValueDiff.find(expected, accessor.invoke(after), this).isEmpty();
        } catch (ReflectiveOperationException _) {
            return false;
        }
    }

    private static @Nullable Method accessorOf(FieldModel field) {
        for (Method method : field.field().getDeclaringClass().getDeclaredMethods()) {
            boolean isNamed = List.of("", "get", "is").stream()
                    .anyMatch(prefix -> method.getName().equalsIgnoreCase(prefix + field.name()));
            if (isNamed
                    && method.getParameterCount() == 0
                    && method.getReturnType() != void.class
                    && method.trySetAccessible()) {
                return method;
            }
        }
        return null;
    }

    @Override
    public @Nullable String inspect(Object before, Object after) {
        CollectionContents contents = CollectionContents.of(before);
        CollectionContents copied = CollectionContents.of(after);
        if (contents != null && copied != null) {
            String found = lostOrder(before, after, contents, copied);
            found = found != null ? found : lostKey(before, contents, copied);
            return found != null ? found : lostProperty(before, after);
        } else if (isConstant(before)) {
            return "a constant of " + before.getClass().getName()
                    + " becomes a new object that is not equal to it. Make the class"
                    + " an enum, or give it equals and hashCode";
        }
        return before.getClass().isRecord() ? null : storedHash(before);
    }

    private static @Nullable String lostOrder(
            Object before, Object after, CollectionContents contents, CollectionContents copied) {
        boolean promisesOrder =
                before instanceof SortedSet || before instanceof SortedMap || before instanceof LinkedHashSet;
        if (promisesOrder
                && !copied.isOrdered()
                && ClassModel.isJdk(after.getClass())
                && contents.toList().size() > 1) {
            return "a " + before.getClass().getName() + " becomes a "
                    + after.getClass().getName() + " and loses its order. Declare the field with the ordered type";
        } else if (isInAccessOrder(before) && !isInAccessOrder(after)) {
            return "a LinkedHashMap in access order comes back in insertion order. Use insertion order, and remove and put a key to"
                    + " move it to the end";
        }
        return null;
    }

    /** The JDK does not expose the flag, so an emptied clone is tried out. */
    @SuppressWarnings("unchecked")
    private static boolean isInAccessOrder(Object value) {
        if (!(value instanceof LinkedHashMap<?, ?> map) || map.size() < 2) {
            return false;
        }
        Map<Object, Object> clone = (Map<Object, Object>) map.clone();
        Object first = clone.keySet().iterator().next();
        var _ = clone.get(first);
        return clone.keySet().iterator().next() != first;
    }

    private @Nullable String lostKey(Object before, CollectionContents contents, CollectionContents copied) {
        if (!contents.isHashed() || copied.isMap() != contents.isMap()) {
            return null;
        }
        Set<Object> keys = before instanceof IdentityHashMap
                ? Collections.newSetFromMap(new IdentityHashMap<>())
                : new HashSet<>();
        copied.items().forEach(item -> keys.add(copied.keyOf(item)));
        for (Object item : contents.items()) {
            Object key = contents.keyOf(item);
            if (key != null
                    && !keys.contains(key)
                    && ValueDiff.pathOf(key) == null
                    && !unchecked.contains(key.getClass().getName())
                    && keys.stream()
                            .anyMatch(other -> ValueDiff.find(key, other, this).isEmpty())) {
                return "a key or element of class " + key.getClass().getTypeName() + " is not found again in its "
                        + before.getClass().getName()
                        + ", because it is compared by identity. Give that class equals and hashCode"
                        + " that depend only on its values (an array has neither), or use a list";
            }
        }
        return null;
    }

    /** The fields of a class that stores its elements itself are internal, unless an accessor exposes them. */
    private @Nullable String lostProperty(Object before, Object after) {
        Class<?> type = before.getClass();
        if (type != after.getClass()
                || ThirdPartyCollectionType.of(type) != null
                || ValueDiff.extendsJdkContainer(type)) {
            return null;
        }
        for (FieldModel field : ClassModel.of(type).fields()) {
            if (isProperty(field)
                    && !Objects.equals(field.read(before), field.read(after))
                    && compares(field, before, after)
                    && !isRecovered(field, before, after)) {
                return "its field " + field.name() + " is lost. " + collectionRemedy(type);
            }
        }
        return null;
    }

    /** One of several constants of a class that has no other instances, and so is compared with {@code ==}. */
    private static boolean isConstant(Object value) {
        Class<?> type = value.getClass();
        if (ClassModel.isJdk(type)
                || ClassModel.of(type).overrides("equals")
                || !Arrays.stream(type.getDeclaredConstructors())
                        .allMatch(constructor -> Modifier.isPrivate(constructor.getModifiers()))) {
            return false;
        }
        List<Field> constants = Arrays.stream(type.getDeclaredFields())
                .filter(field ->
                        field.getType() == type && Modifier.isStatic(field.getModifiers()) && field.trySetAccessible())
                .toList();
        return constants.size() > 1
                && Arrays.stream(type.getDeclaredMethods()).noneMatch(method -> method.getReturnType() == type)
                && constants.stream().anyMatch(field -> new FieldModel(type, field).read(value) == value);
    }

    /** A stored hash code survives in this JVM, so the copy does not show that it would be wrong in the next. */
    private @Nullable String storedHash(Object value) {
        List<FieldModel> fields = ClassModel.of(value.getClass()).fields();
        for (FieldModel field : isOpaque(value) ? List.<FieldModel>of() : fields) {
            if (field.type() == int.class
                    && field.isSerialized()
                    && field.read(value) instanceof Integer hash
                    && hash != 0
                    && TransientFieldAnalysis.of(value.getClass()).mayHoldHash(field)
                    && !unchecked.contains(field.qualifiedName())
                    && (hash == System.identityHashCode(value)
                            || (hash == value.hashCode()
                                    && fields.stream()
                                            .anyMatch(other ->
                                                    other.isSerialized() && !HashCodes.isStable(other.read(value)))))) {
                return "the field " + field.qualifiedName()
                        + " stores a hash code that depends on the identity of an object or an enum"
                        + " constant, and differs in another JVM. Remove the field, or make it transient and compute it when it is 0";
            }
        }
        return null;
    }

    private String explain(Object original, Difference difference) {
        String found = "at " + difference.path() + ", " + difference.description() + ".";
        if (difference.isByRule()) {
            return found;
        }
        for (FieldModel field : difference.fields()) {
            if (field.isSynthetic()) {
                return found + " " + field.field().getDeclaringClass().getName()
                        + " is an inner, local or anonymous class, and its enclosing instance and captured variables are not serialized. Make it a static nested class or a Java record.";
            } else if (field.isTransient()) {
                return found + " The field " + field.qualifiedName()
                        + " is transient, and no code was found that rebuilds it before each use."
                        + " Remove transient, or compute the value when it is needed."
                        + override(field.qualifiedName());
            } else if (ValueDiff.extendsJdkContainer(field.field().getDeclaringClass())) {
                return found + " " + collectionRemedy(field.field().getDeclaringClass()) + ".";
            }
        }
        List<FieldModel> fields = difference.fields();
        if (maySkipAnyField
                && !fields.isEmpty()
                && ZONED_TYPES.contains(fields.getLast().type())) {
            return found + " Jackson converts times to UTC by default. To keep their zone, set"
                    + " deserialization-features.ADJUST_DATES_TO_CONTEXT_TIME_ZONE = off and"
                    + " serialization-features.WRITE_DATES_WITH_ZONE_ID = on in pekko.serialization.jackson, or use an Instant."
                    + override(fields.getLast().qualifiedName());
        }
        Class<?> holder = fields.isEmpty()
                ? original.getClass()
                : fields.getLast().field().getDeclaringClass();
        return found + " The serializer, a constructor or an accessor of " + holder.getName()
                + " drops or changes the value."
                + " Serialize it, let constructors and accessors pass it on unchanged, and derive other values in methods."
                + override(
                        fields.isEmpty() ? holder.getName() : fields.getLast().qualifiedName());
    }

    private static String collectionRemedy(Class<?> type) {
        return type.getName()
                + " is a collection, so only its elements are serialized. Use a Java record that holds the collection and"
                + " the other fields, or register a serializer for it in a KryoRegistrar";
    }

    private static String override(String name) {
        return " If the difference is harmless, add \"" + name + "\" to " + SETTING + ".";
    }
}
