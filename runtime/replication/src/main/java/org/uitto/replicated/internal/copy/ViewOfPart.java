package org.uitto.replicated.internal.copy;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.Formerly;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassModel.Kind;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;

/**
 * A field of a state with a view of one of the state's mutable collections, such as {@code Collections.unmodifiableSet(guests)}. In a copy
 * or a snapshot it is a separate collection, which misses later changes.
 *
 * @param viewed the place of the mutable collection
 */
public record ViewOfPart(FieldModel holder, FieldLocation viewed) {
    /** The elements that {@link #findDeclared} visits although their types suggest no view. */
    private static final int FREE_ELEMENTS = 32;

    private record Place(
            Object value, DeclaredType type, @Nullable FieldModel holder) {}

    /** Returns the names of the two fields, and the kind of the collection. */
    public String toText() {
        return holder.qualifiedName() + " "
                + (viewed.holder() == null ? "." : viewed.holder().qualifiedName()) + " "
                + (Map.class.isAssignableFrom(viewed.type()) ? "map" : "collection");
    }

    /** Reads the result of {@link #toText}; empty if the field of the view no longer exists. */
    public static Optional<ViewOfPart> ofText(String text, ClassLoader loader) {
        String[] words = text.split(" ", 3);
        return fieldNamed(words[0], loader)
                .map(holder -> new ViewOfPart(
                        holder,
                        new FieldLocation(
                                fieldNamed(words[1], loader).orElse(null),
                                words[2].equals("map") ? Map.class : Collection.class)));
    }

    private static Optional<FieldModel> fieldNamed(String qualifiedName, ClassLoader loader) {
        int dot = qualifiedName.lastIndexOf('.');
        String name = qualifiedName.substring(dot + 1);
        try {
            return ClassModel.of(Class.forName(qualifiedName.substring(0, dot), false, loader))
                    .serializedFields()
                    .stream()
                    .filter(field -> field.name().equals(name)
                            || Stream.ofNullable(field.field().getAnnotation(Formerly.class))
                                    .anyMatch(former -> List.of(former.value()).contains(name)))
                    .findFirst();
        } catch (ClassNotFoundException _) {
            return Optional.empty();
        }
    }

    /** Finds views without a copy. It enters a large collection only if its {@linkplain SharingAnalysis#mayPairInElements declaration} has room for one. */
    public static Set<ViewOfPart> findDeclared(Object state, DeclaredType type) {
        IdentityHashMap<Object, FieldModel> views = new IdentityHashMap<>(4);
        IdentityHashMap<Object, @Nullable FieldModel> mutable = new IdentityHashMap<>(4);
        Deque<Place> open = new ArrayDeque<>(List.of(new Place(state, type, null)));
        int allowance = FREE_ELEMENTS;
        for (Place place = open.poll(); place != null; place = open.poll()) {
            Object value = place.value;
            ClassModel model = ClassModel.of(value.getClass());
            if (model.kind() == Kind.VALUE || model.kind() == Kind.FLAT || mutable.containsKey(value)) {
                continue;
            } else if (model.isMutable()) {
                mutable.put(value, place.holder);
            }
            if (!model.isObject()) {
                if (place.holder != null && CollectionViews.isView(value)) {
                    views.put(value, place.holder);
                }
                int size = ClassModel.isCollection(value.getClass())
                        ? sizeOf(value)
                        : value instanceof Optional ? 0 : Integer.MAX_VALUE;
                if (place.type.hasImmutableElements()
                        || (size > allowance
                                && !SharingAnalysis.mayPairInElements(type, state.getClass(), place.type))) {
                    continue;
                }
                allowance -= Math.min(size, allowance);
            }
            @Nullable Object[] parts = model.partsOf(value);
            for (int i = 0; i < parts.length; i++) {
                Object part = parts[i];
                DeclaredType declared = model.typeAt(i, value, place.type);
                if (part != null && !model.isCacheAt(i) && !declared.isImmutable()) {
                    open.add(new Place(part, declared, model.isObject() ? model.fieldAt(i) : place.holder));
                }
            }
        }
        return views.isEmpty() ? Set.of() : find(views, mutable.keySet(), mutable::get);
    }

    /** Returns the objects that {@link #holder} has anywhere in {@code state}, compared by identity. */
    public Set<Object> valuesIn(Object state) {
        Set<Object> found = identitySet();
        Set<Object> visited = identitySet();
        Deque<Object> open = new ArrayDeque<>(List.of(state));
        for (Object value = open.poll(); value != null; value = open.poll()) {
            ClassModel model = ClassModel.of(value.getClass());
            if (model.kind() != Kind.VALUE && visited.add(value)) {
                @Nullable Object[] parts = model.partsOf(value);
                for (int i = 0; i < parts.length; i++) {
                    if (parts[i] != null
                            && !model.isCacheAt(i)
                            && !model.typeAt(i, value, DeclaredType.UNKNOWN).isImmutable()) {
                        (holder.equals(model.fieldAt(i)) ? found : open).add(parts[i]);
                    }
                }
            }
        }
        return found;
    }

    /**
     * Finds the views that show one of the mutable objects of a state.
     *
     * @param views the state's views of any collection, with their fields
     * @param holders returns the field of one of the {@code mutable} objects
     */
    static Set<ViewOfPart> find(
            Map<Object, FieldModel> views, Set<Object> mutable, Function<Object, @Nullable FieldModel> holders) {
        List<Object> parts = mutable.stream()
                .filter(each -> ClassModel.isCollection(each.getClass()) && !views.containsKey(each))
                .toList();
        Set<Integer> sizes = parts.stream().map(ViewOfPart::sizeOf).collect(Collectors.toSet());
        Map<FieldModel, Unwrapper> byHolder = new HashMap<>();
        views.forEach((view, holder) -> {
            if (view instanceof SortedMap || sizes.contains(sizeOf(view))) {
                byHolder.computeIfAbsent(holder, _ -> Unwrapper.create(true)).unwrap(view);
            }
        });
        Set<ViewOfPart> found = new HashSet<>();
        byHolder.forEach((holder, unwrapper) -> parts.stream()
                .filter(unwrapper::hasFound)
                .forEach(part ->
                        found.add(new ViewOfPart(holder, new FieldLocation(holders.apply(part), part.getClass())))));
        return found;
    }

    /** Returns whether {@code place} is that of the viewed collection, which a serializer may have read as another class. */
    public boolean shows(FieldLocation place) {
        return Objects.equals(place.holder(), viewed.holder())
                && (Map.class.isAssignableFrom(viewed.type()) ? Map.class : Collection.class)
                        .isAssignableFrom(place.type());
    }

    private static int sizeOf(Object collection) {
        return collection instanceof Map<?, ?> map ? map.size() : ((Collection<?>) collection).size();
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    /** Finds the collection in a wrapper of {@link Collections}. Only its serialized form exposes that; no bytes are kept or read. */
    static final class Unwrapper extends ObjectOutputStream {
        private final boolean followsRanges;
        private final Set<Object> found = identitySet();
        private @Nullable Object wrapped;

        private Unwrapper(boolean followsRanges) throws IOException {
            super(OutputStream.nullOutputStream());
            this.followsRanges = followsRanges;
            enableReplaceObject(true);
        }

        /** @param followsRanges whether to find the map of a {@code headMap} or the like, too */
        static Unwrapper create(boolean followsRanges) {
            try {
                return new Unwrapper(followsRanges);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Returns what {@code view} wraps, or {@code view} if it is no wrapper; null if an earlier call has returned the same. */
        @Nullable
        Object unwrap(Object view) {
            wrapped = null;
            try {
                writeObject(view);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return wrapped;
        }

        /** Returns whether one of the unwrapped views shows this very collection. Must be called only once for each. */
        boolean hasFound(Object part) {
            if (part instanceof EnumSet) { // Only a proxy is exposed, but the stream remembers the set.
                return unwrap(part) == null;
            }
            // A map of the JDK creates each of its views only once.
            return found.contains(part)
                    || (part instanceof Map<?, ?> map
                            && Stream.<Object>of(map.keySet(), map.values(), map.entrySet())
                                    .anyMatch(found::contains))
                    || (part instanceof NavigableMap<?, ?> sorted && found.contains(sorted.descendingKeySet()));
        }

        @Override
        protected @Nullable Object replaceObject(Object object) {
            Class<?> owner = object.getClass().getEnclosingClass();
            if (object instanceof Serializable
                    && (owner == Collections.class || (followsRanges && owner == TreeMap.class))
                    && CollectionViews.isView(object)) {
                return object;
            }
            found.add(object);
            wrapped = wrapped == null ? object : wrapped;
            return null;
        }
    }
}
