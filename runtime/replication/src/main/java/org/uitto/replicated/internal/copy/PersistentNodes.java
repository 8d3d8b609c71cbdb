package org.uitto.replicated.internal.copy;

import java.util.AbstractMap.SimpleImmutableEntry;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.FieldModel;

/** Reads the nodes of persistent collections. Two versions of such a collection share all but a few of them. */
@SuppressWarnings("ReferenceEquality") // Shared nodes are identical objects.
public final class PersistentNodes {
    static final int MAX_DEPTH = 200;

    private static final Set<String> PACKAGES =
            Set.of("org.pcollections", "io.vavr.collection", "scala.collection.immutable");

    private PersistentNodes() {}

    /** Returns whether {@code value} is a persistent collection, or one of its nodes other than an array. */
    public static boolean isNode(Object value) {
        return value.getClass() == SimpleImmutableEntry.class
                || (PACKAGES.contains(value.getClass().getPackageName())
                        && !ClassModel.of(value.getClass()).fields().isEmpty());
    }

    /**
     * Returns true if two collections have nodes of the same structure, and elements that {@code areSame} accepts. It skips the nodes that
     * they share, so it takes about as long as the updates did. Equal collections with another structure give false.
     */
    public static boolean match(Object first, Object second, BiPredicate<Object, Object> areSame) {
        return match(first, second, areSame, 0);
    }

    private static boolean match(
            @Nullable Object first, @Nullable Object second, BiPredicate<Object, Object> areSame, int depth) {
        if (first == second) {
            return true;
        } else if (first == null || second == null || depth > MAX_DEPTH) {
            return false;
        } else if (!(first instanceof Object[]) && !isNode(first)) {
            return areSame.test(first, second);
        } else if (first.getClass() != second.getClass()) {
            return false;
        }
        @Nullable Object[] parts = partsOf(first);
        @Nullable Object[] others = partsOf(second);
        boolean isMatch = parts.length == others.length;
        for (int i = 0; isMatch && i < parts.length; i++) {
            isMatch = match(parts[i], others[i], areSame, depth + 1);
        }
        return isMatch;
    }

    static @Nullable Object[] partsOf(Object node) {
        if (node instanceof Object[] array) {
            return array;
        } else if (node instanceof SimpleImmutableEntry<?, ?> entry) {
            return new Object[] {entry.getKey(), entry.getValue()};
        }
        List<FieldModel> fields = ClassModel.of(node.getClass()).fields();
        @Nullable Object[] parts = new Object[fields.size()];
        for (int i = 0; i < parts.length; i++) {
            Object part = fields.get(i).read(node);
            // A map caches its entry set, which refers back to it.
            boolean isView = part instanceof Set && part.getClass().getEnclosingClass() == node.getClass();
            parts[i] = isView ? null : part;
        }
        return parts;
    }
}
