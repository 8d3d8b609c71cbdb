package org.uitto.kryo.internal;

import org.jspecify.annotations.Nullable;

/** Finds values whose hash code may differ between JVMs: enums, arrays, objects without {@code hashCode}, and what holds them. */
public final class HashCodes {
    private static final int MAX_DEPTH = 16;

    private HashCodes() {}

    /** Returns whether the container is not a hash table, or all its keys have the same hash code in every JVM. */
    public static boolean areStable(CollectionContents contents) {
        if (contents.isHashed()) {
            for (Object item : contents.items()) {
                if (!isStable(contents.keyOf(item))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns whether the value certainly has the same hash code in every JVM. */
    static boolean isStable(@Nullable Object value) {
        return isStable(value, MAX_DEPTH);
    }

    private static boolean isStable(@Nullable Object value, int depth) {
        if (value == null || value instanceof String || value instanceof Number || ValueDiff.pathOf(value) != null) {
            return true;
        } else if (depth == 0
                || value instanceof Enum
                || ScalaClasses.isEnumConstant(value.getClass())
                || hasIdentityHash(value.getClass())) {
            return false;
        }
        CollectionContents contents = CollectionContents.of(value);
        if (contents != null) {
            for (Object item : contents.items()) {
                if (!isStable(item, depth - 1)) {
                    return false;
                }
            }
            return true;
        }
        for (FieldModel field : ClassModel.of(value.getClass()).fields()) {
            if (field.isSerialized() && !isStable(field.read(value), depth - 1)) {
                return false;
            }
        }
        return true;
    }

    private static boolean hasIdentityHash(Class<?> type) {
        return !ClassModel.of(type).overrides("hashCode");
    }
}
