package org.uitto.replicated.internal.copy;

import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.Set;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.DeclaredType;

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

    private SharingAnalysis() {}

    /** Returns whether an instance of exactly this class has room for both a collection and a view of it. */
    public static boolean mayHoldView(Class<?> type) {
        return MAY_HOLD_VIEW.get(type);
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
