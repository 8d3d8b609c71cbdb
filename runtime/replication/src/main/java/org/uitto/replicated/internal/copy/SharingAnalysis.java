package org.uitto.replicated.internal.copy;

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

    private SharingAnalysis() {}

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
