package org.uitto.kryo.internal;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.RecordComponent;
import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.objenesis.ObjenesisStd;
import org.objenesis.instantiator.ObjectInstantiator;
import org.uitto.kryo.internal.ClassModel.Kind;

/** Builds instances of one class from the {@linkplain ClassModel#partsOf parts} of others. Thread-safe. */
public final class ValueBuilder {
    private final Kind kind;
    private final boolean isObject;
    private final boolean canBuild;
    private final List<FieldModel> fields;
    private final @Nullable ThirdPartyCollectionType library;
    private final @Nullable UnaryOperator<Object> shallowCopy;
    private final @Nullable Constructor<?> canonicalConstructor;
    private final @Nullable ObjectInstantiator<?> instantiator;

    ValueBuilder(ClassModel model) {
        Class<?> type = model.type;
        kind = model.kind();
        isObject = model.isObject();
        fields = model.fields();
        library = model.library;
        shallowCopy =
                kind == Kind.FLAT ? LibraryTypeClassifier.flatCopyOf(type) : LibraryTypeClassifier.shallowCopyOf(type);
        canonicalConstructor = isObject && type.isRecord() ? canonicalConstructorOf(type) : null;
        instantiator = isObject && !type.isRecord() ? new ObjenesisStd(false).getInstantiatorOf(type) : null;
        canBuild = isObject
                ? !Throwable.class.isAssignableFrom(type) || ExceptionBuilder.inaccessibleBaseOf(type) == null
                : library != null || kind == Kind.OBJECT_ARRAY || kind == Kind.COLLECTION || kind == Kind.UNMODIFIABLE;
    }

    /** Returns whether {@link #withParts} supports the class. */
    public boolean canBuild() {
        return canBuild;
    }

    /** Returns the accessible canonical constructor of a record. */
    public static Constructor<?> canonicalConstructorOf(Class<?> type) {
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(Arrays.stream(type.getRecordComponents())
                    .map(RecordComponent::getType)
                    .toArray(Class<?>[]::new));
            PrivateAccess.open(constructor);
            return constructor;
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException("The Java record " + type.getName() + " has no canonical constructor", e);
        }
    }

    /** Returns a copy of a flat value, or of a JDK collection that shares its elements. */
    public Object shallowCopy(Object value) {
        if (shallowCopy != null) {
            return shallowCopy.apply(value);
        }
        int length = Array.getLength(value);
        Object copy = Array.newInstance(value.getClass().getComponentType(), length);
        System.arraycopy(value, 0, copy, 0, length);
        return copy;
    }

    /** Returns a copy of {@code object} whose fields hold {@code replacement} instead of {@code part}; any other value itself. */
    @SuppressWarnings("ReferenceEquality") // Comparing references would register the path of an ask.
    public static Object replacePart(Object object, Object part, Object replacement) {
        ClassModel model = ClassModel.of(object.getClass());
        if (!model.isObject()) {
            return object;
        }
        @Nullable Object[] parts = model.partsOf(object);
        for (int i = 0; i < parts.length; i++) {
            parts[i] = parts[i] == part ? replacement : parts[i];
        }
        return model.builder().withParts(object, parts);
    }

    /** Returns an instance like {@code value} that consists of {@code parts}. */
    @SuppressWarnings("unchecked")
    public Object withParts(Object value, @Nullable Object[] parts) {
        if (isObject) {
            return newObject(value, parts);
        } else if (library != null) {
            return newCollection(value, library, parts);
        }
        return switch (kind) {
            case OBJECT_ARRAY -> Arrays.copyOf(parts, parts.length, (Class<Object[]>) value.getClass());
            case COLLECTION ->
                value.getClass() == LibraryTypeClassifier.ARRAY_VIEW
                        ? Arrays.asList(parts)
                        : refill(shallowCopy(value), parts);
            case UNMODIFIABLE -> newUnmodifiable(value, parts);
            default ->
                throw new IllegalArgumentException(
                        "Cannot copy the state: cannot create an instance of " + value.getClass());
        };
    }

    /**
     * Returns an {@linkplain Kind#OPAQUE opaque} collection like {@code value}; empty if its class cannot be cloned or filled.
     *
     * @param ofFields the values of all its fields, or none if they only hold its elements
     */
    public Optional<Object> newOtherCollection(Object value, @Nullable Object[] parts, @Nullable Object[] ofFields) {
        try {
            Object copy;
            try {
                Constructor<?> constructor = value.getClass().getDeclaredConstructor();
                constructor.setAccessible(true);
                copy = constructor.newInstance();
            } catch (NoSuchMethodException _) {
                copy = ClassModel.jdkBase(value.getClass()).getMethod("clone").invoke(value);
            }
            refill(copy, parts);
            return Objects.equals(CollectionContents.comparatorOf(copy), CollectionContents.comparatorOf(value))
                    ? Optional.of(ofFields.length == 0 ? copy : setFields(copy, ofFields))
                    : Optional.empty();
        } catch (ReflectiveOperationException | RuntimeException _) {
            return Optional.empty();
        }
    }

    /** Returns whether {@link #restore} supports {@code value}. */
    public boolean canRestore(Object value) {
        return kind == Kind.OBJECT
                || value.getClass().isArray()
                || (kind == Kind.COLLECTION && value.getClass() != LibraryTypeClassifier.ARRAY_VIEW);
    }

    /** Puts earlier parts back into {@code value}. The only part of a primitive array is a copy of it. */
    public void restore(Object value, @Nullable Object[] parts) {
        if (kind == Kind.COLLECTION) {
            refill(value, parts);
        } else if (kind == Kind.OBJECT) {
            setFields(value, parts);
        } else {
            System.arraycopy(kind == Kind.FLAT ? parts[0] : parts, 0, value, 0, Array.getLength(value));
        }
    }

    private Object setFields(Object target, @Nullable Object[] parts) {
        try {
            for (int i = 0; i < fields.size(); i++) {
                fields.get(i).field().set(target, parts[i]);
            }
            return target;
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Cannot copy the state: cannot set the fields " + fields, e);
        }
    }

    private static Object newCollection(Object like, ThirdPartyCollectionType library, @Nullable Object[] parts) {
        boolean isMap = library.form().isMap();
        List<Object> items = new ArrayList<>();
        for (int i = 0; i < parts.length; i += isMap ? 2 : 1) {
            items.add(isMap ? new SimpleImmutableEntry<>(parts[i], parts[i + 1]) : parts[i]);
        }
        Object comparator = library.comparator().apply(like);
        return library.factory()
                .create(new ThirdPartyCollectionType.Parts(like.getClass().getClassLoader(), comparator, items));
    }

    private Object newObject(Object like, @Nullable Object[] parts) {
        try {
            if (canonicalConstructor != null) {
                return canonicalConstructor.newInstance(parts);
            } else if (like instanceof Throwable exception) {
                return setFields(ExceptionBuilder.like(exception, (Throwable) parts[fields.size()]), parts);
            }
            return setFields(Objects.requireNonNull(instantiator).newInstance(), parts);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException(
                    "Cannot copy the state: the constructor of "
                            + like.getClass().getName() + " rejects the components of an existing instance",
                    e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "Cannot copy the state: cannot create an instance with the fields " + fields, e);
        }
    }

    @SuppressWarnings("unchecked")
    private static <C> C refill(C container, @Nullable Object[] parts) {
        if (container instanceof Map<?, ?> map) {
            map.clear();
            for (int i = 0; i < parts.length; i += 2) {
                ((Map<Object, Object>) map).put(parts[i], parts[i + 1]);
            }
        } else {
            ((Collection<?>) container).clear();
            ((Collection<Object>) container).addAll(Arrays.asList(parts));
        }
        return container;
    }

    /** Keeps views apart from the results of {@code Set.of} and {@code Map.of}: their Kryo ids differ, and so would state checksums. */
    private static Object newUnmodifiable(Object value, @Nullable Object[] parts) {
        boolean isView = value.getClass().getEnclosingClass() == Collections.class;
        return switch (value) {
            case Optional<?> _ -> Optional.ofNullable(parts[0]);
            case Map<?, ?> _ -> {
                Map<Object, Object> map = refill(new LinkedHashMap<>(), parts);
                yield isView ? Collections.unmodifiableMap(map) : Map.copyOf(map);
            }
            case Set<?> _ -> {
                Set<Object> set = refill(new LinkedHashSet<>(), parts);
                yield isView ? Collections.unmodifiableSet(set) : Set.copyOf(set);
            }
            default -> Arrays.stream(parts).toList();
        };
    }
}
