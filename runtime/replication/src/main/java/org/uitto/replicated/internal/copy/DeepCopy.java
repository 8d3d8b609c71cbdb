package org.uitto.replicated.internal.copy;

import java.lang.reflect.Array;
import java.util.Collection;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassModel.Kind;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;

/**
 * A copy of the mutable parts of a value. Immutable parts are shared, so the copy of an immutable value is that value.
 *
 * <p>An object that the value refers to twice is copied twice, as serialization would: a replica that has restored a snapshot must
 * behave like one that has not. Only a transient field, which such a replica would rebuild, still refers to the same object as another.
 *
 * <p>Copying by reflection is several times cheaper than a round trip through a serializer.
 */
@SuppressWarnings("ReferenceEquality") // A part that was not copied is the identical object.
public final class DeepCopy {
    /** Deeper values, which include cyclic ones, are left to their serializer. */
    private static final int MAX_DEPTH = 500;

    /** Copying this many elements of a primitive array costs about as much as copying one object. */
    private static final int ARRAY_ELEMENTS_PER_VALUE = 64;

    private record Copied(@Nullable FieldModel holder, Object copy, boolean isInCache) {}

    private final long maxSize;
    private final boolean copiesViews;
    private final Predicate<Object> mayChange;
    private final Object value;
    private long size;
    private boolean isComplete = true;
    private boolean hasScannedPersistent;
    private boolean isTooDeep;
    private @Nullable IdentityHashMap<Object, Copied> copied;
    private @Nullable IdentityHashMap<Object, FieldModel> views;
    private int cacheDepth;
    private Set<FieldLocation> sharedPlaces = Set.of();

    /**
     * Copies {@code original}.
     *
     * @param maxSize the {@link #size()} above which further primitive arrays are shared and the copy is incomplete
     */
    public DeepCopy(Object original, DeclaredType declared, long maxSize) {
        this(original, declared, maxSize, false, _ -> true);
    }

    /** Copies {@code original} completely, and also the contents of its views of other collections, which may change later.
     *
     * @param mayChange selects the mutable objects to copy. Any other is copied only if it holds one of them
     */
    public static DeepCopy detached(Object original, DeclaredType declared, Predicate<Object> mayChange) {
        return new DeepCopy(original, declared, Long.MAX_VALUE, true, mayChange);
    }

    private DeepCopy(
            Object original, DeclaredType declared, long maxSize, boolean copiesViews, Predicate<Object> mayChange) {
        this.mayChange = mayChange;
        this.maxSize = maxSize;
        this.copiesViews = copiesViews;
        Object copy = copy(original, declared, null, 0);
        this.value = isTooDeep ? original : copy;
    }

    /** Returns the copy. */
    public Object value() {
        return value;
    }

    /** Returns whether all mutable parts were copied. If not, only serialization gives a complete copy. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Returns whether the original may hold the mutable object {@code part}. */
    public boolean mayHaveHeld(Object part) {
        return !isComplete || (copied != null && copied.containsKey(part));
    }

    /** Returns the approximate number of values that a complete copy inspects or copies. */
    public long size() {
        return size;
    }

    /** Returns whether the elements of a persistent collection had to be inspected one by one. */
    public boolean hasScannedPersistent() {
        return hasScannedPersistent;
    }

    /** Returns the places that hold a mutable object which the original holds more than once. */
    public Set<FieldLocation> sharedPlaces() {
        return sharedPlaces;
    }

    /** Returns the fields in which the original holds a view of one of its mutable collections, unless a record's constructor restores it. */
    public Set<ViewOfPart> viewsOfParts() {
        Set<ViewOfPart> found = allViewsOfParts();
        if (!found.isEmpty() && isComplete) {
            found.removeAll(new DeepCopy(value, DeclaredType.UNKNOWN, maxSize).allViewsOfParts());
        }
        return found;
    }

    private Set<ViewOfPart> allViewsOfParts() {
        IdentityHashMap<Object, Copied> mutable = copied;
        return views == null || mutable == null
                ? Set.of()
                : ViewOfPart.find(views, mutable.keySet(), part -> Objects.requireNonNull(mutable.get(part)).holder);
    }

    /** A wrapper in a transient field shows the copy of its collection, as the one would that is created after a snapshot. */
    private Object copyCachedWrapper(Object wrapper, DeclaredType declared, FieldModel holder, int depth) {
        Object wrapped = ViewOfPart.Unwrapper.create(false).unwrap(wrapper);
        return wrapped != null
                        && (wrapped instanceof Map) == (wrapper instanceof Map)
                        && ClassModel.of(wrapped.getClass()).kind() == Kind.COLLECTION
                ? CollectionViews.like(wrapper, copy(wrapped, declared, holder, depth))
                : incomplete(wrapper);
    }

    private Object copy(Object original, DeclaredType declared, @Nullable FieldModel holder, int depth) {
        ClassModel model = ClassModel.of(original.getClass());
        if (model.kind() == Kind.VALUE || isTooDeep) {
            return original;
        } else if (depth > MAX_DEPTH) {
            isTooDeep = true;
            return incomplete(original);
        } else if (copiesViews && CollectionViews.isView(original)) {
            return CollectionViews.like(original, copy(CollectionViews.contentsOf(original), declared, holder, depth));
        } else if (holder != null && !model.isObject() && CollectionViews.isView(original)) {
            if (cacheDepth == 0) {
                views = views == null ? new IdentityHashMap<>(4) : views;
                views.put(original, holder);
            } else if (CollectionViews.isUnmodifiable(original)) {
                return copyCachedWrapper(original, declared, holder, depth);
            }
        }
        if (!model.isMutable() || depth == 0 || size > maxSize) {
            return copyOnce(original, model, declared, holder, depth);
        }
        copied = copied == null ? new IdentityHashMap<>(4) : copied;
        Copied earlier = copied.get(original);
        boolean isInCache = cacheDepth > 0;
        boolean staysShared = earlier != null && (isInCache || earlier.isInCache);
        Object copy =
                earlier != null && staysShared ? earlier.copy : copyOnce(original, model, declared, holder, depth);
        if (earlier != null && !staysShared) {
            sharedPlaces = sharedPlaces.isEmpty() ? new HashSet<>() : sharedPlaces;
            sharedPlaces.add(new FieldLocation(earlier.holder, original.getClass()));
            sharedPlaces.add(new FieldLocation(holder, original.getClass()));
        }
        if (earlier == null || !isInCache) {
            copied.put(original, new Copied(holder, copy, isInCache));
        }
        return copy;
    }

    private Object copyOnce(
            Object original, ClassModel model, DeclaredType declared, @Nullable FieldModel holder, int depth) {
        if (model.kind() == Kind.FLAT && !mayChange.test(original)) {
            return original;
        } else if (model.kind() == Kind.FLAT) {
            size += original.getClass().isArray() ? Array.getLength(original) / ARRAY_ELEMENTS_PER_VALUE : 0;
            return size > maxSize ? incomplete(original) : model.builder().shallowCopy(original);
        } else if (model.kind() == Kind.OPAQUE) {
            size += model.partsOf(original).length;
            return incomplete(original);
        } else if (model.kind() != Kind.OBJECT && model.kind() != Kind.LIBRARY && declared.hasImmutableElements()) {
            if (model.kind() != Kind.COLLECTION || !mayChange.test(original)) {
                return original;
            }
            size += original instanceof Map<?, ?> map ? 2L * map.size() : ((Collection<?>) original).size();
            return model.builder().shallowCopy(original);
        }
        return copyParts(original, model, declared, holder, depth);
    }

    private Object copyParts(
            Object original, ClassModel model, DeclaredType declared, @Nullable FieldModel holder, int depth) {
        @Nullable Object[] parts = model.partsOf(original);
        size += parts.length;
        hasScannedPersistent |= model.kind() == Kind.PERSISTENT;
        boolean hasCopiedPart = false;
        for (int i = 0; i < parts.length; i++) {
            Object part = parts[i];
            DeclaredType type = model.typeAt(i, original, declared);
            FieldModel field = model.fieldAt(i);
            if (part != null && !type.isImmutable() && !isService(field, part)) {
                int step = model.isCacheAt(i) ? 1 : 0;
                cacheDepth += step;
                parts[i] = copy(part, type, field == null ? holder : field, depth + 1);
                cacheDepth -= step;
                if (copiesViews && !canHold(original, field, parts[i])) {
                    parts[i] = incomplete(part);
                }
                hasCopiedPart |= parts[i] != part;
            }
        }
        if (original instanceof Throwable && !model.builder().canBuild()) {
            if (hasCopiedPart && copiesViews) { // It leaves the handler, so it may hold the copies itself.
                model.builder().restore(original, parts);
            }
            return hasCopiedPart && !copiesViews ? incomplete(original) : original;
        } else if (model.kind() == Kind.PERSISTENT
                && hasCopiedPart
                && (!model.builder().canBuild() || size > maxSize)) {
            return incomplete(original);
        } else if (!hasCopiedPart && !mayChange.test(original)) {
            return original;
        } else if (model.kind() == Kind.COLLECTION && !hasCopiedPart) {
            return model.builder().shallowCopy(original);
        }
        return hasCopiedPart || model.isMutable() ? model.builder().withParts(original, parts) : original;
    }

    /**
     * A transient field holds a cache of the value if it holds a container, or an object of the package of its class. Anything else
     * there is a logger, a clock or the like.
     */
    private static boolean isService(@Nullable FieldModel field, Object part) {
        if (field == null || !field.isTransient()) {
            return false;
        }
        Kind kind = ClassModel.of(part.getClass()).kind();
        boolean isCache = part instanceof Collection
                || part instanceof Map
                || part instanceof AtomicReference
                || part.getClass()
                        .getPackageName()
                        .equals(field.field().getDeclaringClass().getPackageName());
        return (kind == Kind.OBJECT || kind == Kind.OPAQUE) && !isCache;
    }

    /** A field or an array may be declared with the class of a view, which its replacement does not have. */
    static boolean canHold(Object container, @Nullable FieldModel field, @Nullable Object part) {
        Class<?> type = field == null ? container.getClass().getComponentType() : field.type();
        return type == null || type.isPrimitive() || type.isInstance(part);
    }

    private Object incomplete(Object original) {
        isComplete = false;
        return original;
    }
}
