package org.uitto.replicated.internal.copy;

import java.io.Serializable;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassPathIndex;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;

/** Finds out from its declared fields whether a class invites holding one mutable object in two places. */
public final class SharingAnalysis {
    private static final ClassValue<Boolean> REPEATS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return repeats(DeclaredType.of(type), new HashSet<>());
        }
    };

    private static final ClassValue<Boolean> MAY_HOLD_VIEW = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return !ClassModel.of(type).isObject() || collectionsInFields(type, new HashSet<>()) >= SEVERAL;
        }
    };

    private static final int SEVERAL = 2;

    /** The results of {@link #mayPairInElements} for each class of states. */
    private static final ClassValue<Map<DeclaredType, Boolean>> PAIRS = new ClassValue<>() {
        @Override
        protected Map<DeclaredType, Boolean> computeValue(Class<?> type) {
            return Collections.synchronizedMap(new WeakHashMap<>());
        }
    };

    private SharingAnalysis() {}

    /** Returns whether an instance of exactly this class has room for both a collection and a view of it. */
    public static boolean mayHoldView(Class<?> type) {
        return MAY_HOLD_VIEW.get(type);
    }

    /** Returns whether the elements of {@code container} declare a collection that could be a view of another one of the state, or the reverse. */
    static boolean mayPairInElements(DeclaredType state, Class<?> stateClass, DeclaredType container) {
        return PAIRS.get(stateClass).computeIfAbsent(container, _ -> {
            List<DeclaredType> all = collectionsOf(List.of(state, container, DeclaredType.of(stateClass)));
            return collectionsOf(container.arguments()).stream()
                    .anyMatch(inner -> all.stream()
                            .anyMatch(
                                    other -> !other.equals(inner) && (mayShow(inner, other) || mayShow(other, inner))));
        });
    }

    private static List<DeclaredType> collectionsOf(List<DeclaredType> types) {
        Stream<DeclaredType> ofFields = ClassModel.reachable(
                        types.stream().flatMap(DeclaredType::classesWithBounds).toList(), SharingAnalysis::classesIn)
                .stream()
                .filter(type -> ClassModel.of(type).isObject())
                .flatMap(type -> ClassModel.of(type).serializedFields().stream())
                .distinct()
                .map(FieldModel::declaredType);
        return Stream.concat(types.stream(), ofFields)
                .flatMap(SharingAnalysis::withArguments)
                .filter(type -> ClassModel.isCollection(type.raw()) || type.raw() == Iterable.class || isUntyped(type))
                .toList();
    }

    /** Returns whether any collection or view fits this type. A type variable does not count, because its argument does. */
    private static boolean isUntyped(DeclaredType type) {
        return (type.raw() == Object.class || type.raw() == Serializable.class)
                && type.classesWithBounds().count() == 1;
    }

    private static Stream<Class<?>> classesIn(Class<?> type) {
        return ClassPathIndex.isLibraryClass(type)
                ? Stream.empty()
                : Stream.concat(ClassModel.of(type).declaredClasses(), ClassModel.subtypesOf(type).stream());
    }

    private static Stream<DeclaredType> withArguments(DeclaredType type) {
        return Stream.concat(Stream.of(type), type.arguments().stream().flatMap(SharingAnalysis::withArguments));
    }

    /** The classes of views are not public, and only a list has a view that is a list, and only a map one that is a map. */
    private static boolean mayShow(DeclaredType view, DeclaredType viewed) {
        if (isUntyped(view) || isUntyped(viewed)) {
            return true;
        }
        return view.raw().isInterface()
                && ClassModel.isJdk(view.raw())
                && Stream.of(List.class, Map.class)
                        .noneMatch(kind -> kind.isAssignableFrom(view.raw()) && !kind.isAssignableFrom(viewed.raw()))
                && view.arguments().stream()
                        .allMatch(element -> viewed.arguments().isEmpty()
                                || (element.raw() == Map.Entry.class && Map.class.isAssignableFrom(viewed.raw()))
                                || viewed.arguments().stream()
                                        .anyMatch(other -> element.raw().isAssignableFrom(other.raw())));
    }

    private static int collectionsInFields(Class<?> type, Set<Class<?>> seen) {
        return seen.add(type)
                ? ClassModel.of(type).serializedFields().stream()
                        .mapToInt(field -> collectionsIn(field.declaredType(), seen))
                        .sum()
                : SEVERAL;
    }

    private static int collectionsIn(DeclaredType type, Set<Class<?>> seen) {
        ClassModel model = ClassModel.of(type.raw());
        if (type.isImmutable() || model.kind() == ClassModel.Kind.FLAT) {
            return 0;
        } else if (ClassModel.isCollection(type.raw()) && !type.arguments().isEmpty()) {
            return type.arguments().stream().allMatch(each -> collectionsIn(each, seen) == 0) ? 1 : SEVERAL;
        }
        return model.isObject() && Modifier.isFinal(type.raw().getModifiers())
                ? collectionsInFields(type.raw(), seen)
                : SEVERAL;
    }

    /** Returns whether two of the serialized fields of {@code type}, at any depth, declare the same mutable class of the application. */
    public static boolean repeatsMutableClass(Class<?> type) {
        return REPEATS.get(type);
    }

    private static boolean repeats(DeclaredType type, Set<Class<?>> seen) {
        if (type.isImmutable()) {
            return false;
        } else if (!type.arguments().isEmpty()) {
            return type.arguments().stream().anyMatch(argument -> repeats(argument, seen));
        }
        return !ClassModel.isJdk(type.raw())
                && (!seen.add(type.raw())
                        || ClassModel.of(type.raw()).serializedFields().stream()
                                .anyMatch(field -> repeats(field.declaredType(), seen)));
    }
}
