package org.uitto.replicated.internal.copy;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.ClassModel.Kind;
import org.uitto.kryo.internal.DeclaredType;
import org.uitto.kryo.internal.FieldModel;

/**
 * Proves a value immutable by inspecting only what it does not share with another immutable value. Two versions of a persistent
 * collection share all but a few nodes, so this takes about as long as the update did.
 */
@SuppressWarnings("ReferenceEquality") // Shared parts are identical objects.
public final class Immutability {
    /** The widest node in which a part is also looked for at other positions. */
    private static final int MAX_NODE_WIDTH = 64;

    private Immutability() {}

    /** Returns true if the class of {@code value} proves it deeply immutable, so that it need not be inspected. */
    public static boolean followsFromClass(Object value) {
        return ClassModel.of(value.getClass()).isAlwaysImmutable();
    }

    /** Returns true if {@code value} is certainly deeply immutable. */
    public static boolean isImmutable(Object value) {
        return follows(value, null, Object.class, DeclaredType.UNKNOWN, 0);
    }

    /** Returns true if {@code value} is certainly deeply immutable, given that {@code known} is. */
    public static boolean follows(Object value, Object known) {
        return follows(value, known, Object.class, DeclaredType.UNKNOWN, 0);
    }

    /** @param slot the declared class of a part of a node, which tells the node's own arrays from elements that are arrays */
    private static boolean follows(
            Object value, @Nullable Object known, Class<?> slot, DeclaredType declared, int depth) {
        ClassModel model = ClassModel.of(value.getClass());
        if (value == known || model.kind() == Kind.VALUE || (slot.isArray() && model.kind() == Kind.FLAT)) {
            return true;
        } else if (depth > PersistentNodes.MAX_DEPTH) {
            return false;
        }
        boolean isNode = slot.isArray() || PersistentNodes.isNode(value);
        if (!isNode && (model.kind() != Kind.OBJECT || model.isMutable())) {
            DeepCopy copy = new DeepCopy(value, declared, Long.MAX_VALUE);
            return copy.isComplete() && copy.value() == value;
        }
        @Nullable Object[] parts = isNode ? PersistentNodes.partsOf(value) : model.partsOf(value);
        @Nullable
        Object[] knownParts = known == null || known.getClass() != value.getClass()
                ? new Object[0]
                : isNode ? PersistentNodes.partsOf(known) : model.partsOf(known);
        for (int i = 0; i < parts.length; i++) {
            Object part = parts[i];
            DeclaredType type = isNode ? DeclaredType.UNKNOWN : model.typeAt(i, value, declared);
            if (part == null || part == known || type.isImmutable() || (isNode && contains(knownParts, part))) {
                continue;
            }
            Class<?> partSlot = isNode ? slotAt(i, value, slot) : Object.class;
            if (!follows(part, i < knownParts.length ? knownParts[i] : null, partSlot, type, depth + 1)) {
                return false;
            }
        }
        return true;
    }

    private static Class<?> slotAt(int index, Object node, Class<?> slot) {
        List<FieldModel> fields = ClassModel.of(node.getClass()).fields();
        return slot.isArray()
                ? slot.getComponentType()
                : index < fields.size() ? fields.get(index).type() : Object.class;
    }

    private static boolean contains(@Nullable Object[] parts, Object part) {
        for (int i = 0; i < parts.length && i < MAX_NODE_WIDTH; i++) {
            if (parts[i] == part) {
                return true;
            }
        }
        return false;
    }
}
