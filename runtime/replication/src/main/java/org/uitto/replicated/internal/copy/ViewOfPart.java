package org.uitto.replicated.internal.copy;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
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
        Map<Integer, List<Object>> bySize = mutable.stream()
                .filter(each -> ClassModel.isCollection(each.getClass()) && !views.containsKey(each))
                .collect(Collectors.groupingBy(ViewOfPart::sizeOf));
        Set<ViewOfPart> found = new HashSet<>();
        Unwrapper unwrapper = null;
        for (Map.Entry<Object, FieldModel> view : views.entrySet()) {
            List<Object> candidates = bySize.get(sizeOf(view.getKey()));
            if (candidates == null) {
                continue;
            }
            unwrapper = unwrapper == null ? Unwrapper.create() : unwrapper;
            Object wrapped = unwrapper.unwrap(view.getKey());
            if (wrapped != null) {
                boolean isPart = mutable.contains(wrapped) && !views.containsKey(wrapped);
                (isPart ? Stream.of(wrapped) : possibleOwners(view.getKey(), wrapped, candidates))
                        .forEach(part -> found.add(new ViewOfPart(
                                view.getValue(), new FieldLocation(holders.apply(part), part.getClass()))));
            }
        }
        return found;
    }

    /** The JDK reveals neither the map of a {@code keySet} or {@code values} nor a wrapped {@code EnumSet}, so any with the same elements counts. */
    private static Stream<Object> possibleOwners(Object view, Object wrapped, List<Object> candidates) {
        Class<?> owner = wrapped.getClass().getEnclosingClass();
        if (owner == null || !(owner == EnumSet.class || Map.class.isAssignableFrom(owner))) {
            return Stream.empty();
        }
        List<Object> elements = partsOf(view);
        return candidates.stream().filter(owner::isInstance).filter(candidate -> {
            Set<Object> parts = identitySet();
            parts.addAll(partsOf(candidate));
            return parts.containsAll(elements);
        });
    }

    private static List<Object> partsOf(Object value) {
        return Arrays.asList(ClassModel.of(value.getClass()).partsOf(value));
    }

    private static int sizeOf(Object collection) {
        return collection instanceof Map<?, ?> map ? map.size() : ((Collection<?>) collection).size();
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }

    /** Finds the collection in a wrapper of {@link Collections}. Only its serialized form exposes that; no bytes are kept or read. */
    static final class Unwrapper extends ObjectOutputStream {
        private @Nullable Object wrapped;

        private Unwrapper() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        static Unwrapper create() {
            try {
                return new Unwrapper();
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

        @Override
        protected @Nullable Object replaceObject(Object object) {
            if (object instanceof Serializable
                    && object.getClass().getEnclosingClass() == Collections.class
                    && CollectionViews.isView(object)) {
                return object;
            }
            wrapped = wrapped == null ? object : wrapped;
            return null;
        }
    }
}
