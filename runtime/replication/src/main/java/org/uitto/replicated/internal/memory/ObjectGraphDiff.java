package org.uitto.replicated.internal.memory;

import java.lang.reflect.Array;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.Buffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.kryo.internal.CollectionContents;
import org.uitto.kryo.internal.FieldModel;

/**
 * Compares the approximate heap sizes of two versions of a state. Both are traversed level by level, and an object that
 * both reach is skipped with everything below it. For persistent collections, the cost is therefore that of the change and
 * not that of the state.
 */
final class ObjectGraphDiff {
    /** Bounds the memory of a comparison, which runs when memory is short. */
    private static final int MAX_OBJECTS = 20_000;

    private static final int HEADER_BYTES = 16;
    private static final int SLOT_BYTES = 8;

    /** Whether the elements of a container are out of reach of its accessible, serialized fields. */
    private static final ClassValue<Boolean> HIDES_CONTENTS = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            Class<?> base = ClassModel.jdkBase(type);
            return type.isArray()
                    || (base != Object.class && !Modifier.isAbstract(base.getModifiers()))
                    || ClassModel.of(type).fields().stream()
                            .anyMatch(field -> !field.type().isPrimitive() && !field.isSerialized());
        }
    };

    /** An object that refers to others. Any other is counted as a part of each object that refers to it. */
    private static final class Node {
        final Object value;
        final List<Node> children = new ArrayList<>(0);

        /** The only version that is known to reach it; null if both do. */
        @Nullable
        Version owner;

        long bytes;

        Node(Object value, Version owner) {
            this.value = value;
            this.owner = owner;
        }
    }

    private static final class Version {
        /** The next level of its traversal. */
        List<Node> level = new ArrayList<>();

        /** The size of the traversed objects that only this version reaches. */
        long bytes;
    }

    private final IdentityHashMap<Object, Node> nodes = new IdentityHashMap<>();

    private ObjectGraphDiff() {}

    /** Returns the sign of the change in size from {@code before} to {@code after}; empty if they share too little to find it cheaply. */
    static OptionalInt growth(Object after, @Nullable Object before) {
        return new ObjectGraphDiff().compare(after, before);
    }

    private OptionalInt compare(Object afterRoot, @Nullable Object beforeRoot) {
        Version after = new Version();
        Version before = new Version();
        after.bytes = add(afterRoot, new Node(after, after), after);
        before.bytes = add(beforeRoot, new Node(before, before), before);
        while (nodes.size() <= MAX_OBJECTS) {
            // The size of a fully traversed version can only fall, and that of the other only rise.
            int sign = Long.compare(after.bytes, before.bytes);
            if ((sign > 0 || after.level.isEmpty()) && (sign < 0 || before.level.isEmpty())) {
                return OptionalInt.of(sign);
            }
            traverseLevel(after);
            traverseLevel(before);
        }
        return OptionalInt.empty();
    }

    private void traverseLevel(Version version) {
        List<Node> level = version.level;
        version.level = new ArrayList<>();
        for (Node node : level) {
            if (node.owner != null) {
                long bytes = HEADER_BYTES + addFields(node, version) + addContents(node, version);
                if (node.owner != null) { // Unless it is part of a cycle through a shared object.
                    node.bytes = bytes;
                    version.bytes += bytes;
                }
            }
        }
    }

    private long addFields(Node node, Version version) {
        long bytes = 0;
        for (FieldModel field : ClassModel.of(node.value.getClass()).serializedFields()) {
            bytes += field.type().isPrimitive() ? SLOT_BYTES : add(field.read(node.value), node, version);
        }
        return bytes;
    }

    private long addContents(Node node, Version version) {
        CollectionContents contents =
                HIDES_CONTENTS.get(node.value.getClass()) ? CollectionContents.of(node.value) : null;
        if (contents == null) {
            return 0;
        }
        long bytes = 0;
        for (Object item : contents.items()) {
            bytes += add(contents.keyOf(item), node, version);
            if (contents.isMap()) {
                bytes += add(((Map.Entry<?, ?>) item).getValue(), node, version);
            }
            if (nodes.size() > MAX_OBJECTS) {
                break;
            }
        }
        return bytes;
    }

    /** Records that {@code parent} refers to {@code value}, and returns the bytes to add to the size of the parent. */
    private long add(@Nullable Object value, Node parent, Version version) {
        long leafBytes = leafBytes(value);
        if (value == null || leafBytes >= 0) {
            return SLOT_BYTES + leafBytes;
        }
        Node node = nodes.get(value);
        if (node == null) {
            node = new Node(value, version);
            nodes.put(value, node);
            version.level.add(node);
        } else if (node.owner != version) {
            markShared(node);
        }
        parent.children.add(node);
        return SLOT_BYTES;
    }

    private static void markShared(Node first) {
        Deque<Node> open = new ArrayDeque<>(List.of(first));
        for (Node node = open.poll(); node != null; node = open.poll()) {
            if (node.owner != null) {
                node.owner.bytes -= node.bytes;
                node.owner = null;
                open.addAll(node.children);
            }
        }
    }

    /** Returns the size of a value that refers to no other part of the state, and -1 for any other. */
    private static long leafBytes(@Nullable Object value) {
        if (value == null || value instanceof Enum || value instanceof Boolean) {
            return 0;
        } else if (value instanceof ActorRef || value instanceof org.apache.pekko.actor.ActorRef) {
            return HEADER_BYTES;
        } else if (value instanceof Object[] || !ClassModel.isJdk(value.getClass())) {
            return -1;
        } else if (value.getClass().isArray()) {
            return HEADER_BYTES + (long) Array.getLength(value) * (value instanceof byte[] ? 1 : SLOT_BYTES);
        }
        return switch (value) {
            case CharSequence text -> HEADER_BYTES + (long) text.length();
            case BigDecimal decimal -> leafBytes(decimal.unscaledValue());
            case BigInteger number -> HEADER_BYTES + number.bitLength() / Long.SIZE * (long) Long.BYTES;
            case BitSet bits -> HEADER_BYTES + bits.length() / Long.SIZE * (long) Long.BYTES;
            case Buffer buffer -> HEADER_BYTES + (long) buffer.capacity();
            default -> CollectionContents.of(value) == null ? HEADER_BYTES : -1;
        };
    }
}
