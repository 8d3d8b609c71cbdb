package org.uitto.entity.internal.json;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.CollectionContents;

/** Compares what the JSON of values does not show: the classes of their scalars, their optional wrappers, and their comparators. */
final class HiddenTypes {
    /** The type at each place. All elements of a collection are one place. */
    private final Map<String, Object> types = new HashMap<>();

    private final Set<Object> ancestors = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean hasDifference;

    private HiddenTypes() {}

    /** Returns whether some place has several types in {@code values}. */
    static boolean differIn(List<?> values) {
        HiddenTypes found = new HiddenTypes();
        values.forEach(value -> found.add(value, ""));
        return found.hasDifference;
    }

    private void add(@Nullable Object value, String place) {
        if (value == null || hasDifference || !ancestors.add(value)) {
            return;
        }
        Class<?> type = JsonReader.classOf(value);
        CollectionContents contents = CollectionContents.of(value);
        if (JsonScalars.includes(type)) {
            note(place, type);
        } else if (value instanceof Optional<?> optional) {
            note(place, Optional.class);
            add(optional.orElse(null), place + "?");
        } else if (value instanceof scala.Option<?> option) {
            note(place, scala.Option.class);
            add(option.isDefined() ? option.get() : null, place + "?");
        } else if (value instanceof Object[] array) {
            note(place, type);
            Arrays.stream(array).forEach(element -> add(element, place + "[]"));
        } else if (contents != null) {
            note(place, kindOf(value));
            contents.items().forEach(item -> add(item, place + "[]"));
        } else if (value instanceof Map.Entry<?, ?> entry) {
            add(entry.getKey(), place + ".key");
            add(entry.getValue(), place + ".value");
        } else if (ClassModel.of(type).isObject()) {
            note(place, Object.class); // Its class is declared, or shown.
            ClassModel model = ClassModel.of(type);
            @Nullable Object[] parts = model.partsOf(value);
            model.serializedFields()
                    .forEach(field -> add(
                            parts[model.fields().indexOf(field)], place + "/" + type.getName() + "." + field.name()));
        } else {
            note(place, type);
        }
        ancestors.remove(value);
    }

    /** The class of a collection is no part of its value, and often depends on its size. */
    private static Object kindOf(Object collection) {
        return switch (collection) {
            case SortedSet<?> set -> Optional.ofNullable(set.comparator());
            case SortedMap<?, ?> map -> Optional.ofNullable(map.comparator());
            case scala.collection.SortedOps<?, ?> sorted -> sorted.ordering();
            case Set<?> _, scala.collection.Set<?> _ -> Set.class;
            default -> Collection.class;
        };
    }

    private void note(String place, Object type) {
        hasDifference |= !types.computeIfAbsent(place, _ -> type).equals(type);
    }
}
