package org.uitto.replicated.internal.copy;

import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.FieldModel;
import org.uitto.kryo.internal.ValueDiff;

/** Replaces views of other collections, such as {@code subList}, {@code keySet} and {@code unmodifiableList}, by their present contents. */
final class CollectionViews {
    private static final String UNMODIFIABLE = "java.util.Collections$Unmodifiable";

    private static final ClassValue<Boolean> IS_VIEW = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            if (!ClassModel.isCollection(type) || hasSpecialInterface(type)) {
                return false;
            }
            boolean isHidden = !Modifier.isPublic(type.getModifiers())
                    && (ClassModel.isJdk(type) || type.getPackageName().equals("com.google.common.collect"));
            boolean capturesOwner = !ValueDiff.extendsJdkContainer(type)
                    && ClassModel.of(type).fields().stream().anyMatch(FieldModel::isSynthetic);
            ClassModel.Kind kind = ClassModel.of(type).kind();
            return type.getName().startsWith(UNMODIFIABLE)
                    || (kind == ClassModel.Kind.OPAQUE && (isHidden || capturesOwner))
                    || (kind == ClassModel.Kind.OBJECT && capturesOwner);
        }
    };

    private CollectionViews() {}

    /** Returns whether it is a kind of collection that no replacement is, such as a {@code Queue} or Guava's {@code BiMap}. */
    private static boolean hasSpecialInterface(Class<?> type) {
        boolean isSpecial = type.isInterface()
                && ClassModel.isCollection(type)
                && Stream.of(ArrayList.class, TreeSet.class, TreeMap.class).noneMatch(type::isAssignableFrom);
        return isSpecial || ClassModel.supertypesOf(type).anyMatch(CollectionViews::hasSpecialInterface);
    }

    static boolean isView(Object value) {
        return IS_VIEW.get(value.getClass());
    }

    static boolean isUnmodifiable(Object view) {
        return view.getClass().getName().startsWith(UNMODIFIABLE);
    }

    /** Returns an ordinary collection with the elements of {@code view}, in their order. */
    static Object contentsOf(Object view) {
        return switch (view) {
            case SortedMap<?, ?> sorted -> new TreeMap<>(sorted);
            case Map<?, ?> map -> new LinkedHashMap<>(map);
            case SortedSet<?> sorted -> new TreeSet<>(sorted);
            case Set<?> set -> new LinkedHashSet<>(set);
            default -> new ArrayList<>((Collection<?>) view);
        };
    }

    /** Returns {@code contents}, which is unmodifiable if {@code view} is. */
    static Object like(Object view, Object contents) {
        if (!isUnmodifiable(view)) {
            return contents;
        }
        return switch (contents) {
            case NavigableMap<?, ?> map ->
                view instanceof NavigableMap
                        ? Collections.unmodifiableNavigableMap(map)
                        : Collections.unmodifiableSortedMap(map);
            case NavigableSet<?> set ->
                view instanceof NavigableSet
                        ? Collections.unmodifiableNavigableSet(set)
                        : Collections.unmodifiableSortedSet(set);
            case Map<?, ?> map -> Collections.unmodifiableMap(map);
            case Set<?> set -> Collections.unmodifiableSet(set);
            default ->
                view instanceof List
                        ? Collections.unmodifiableList((List<?>) contents)
                        : Collections.unmodifiableCollection((Collection<?>) contents);
        };
    }
}
