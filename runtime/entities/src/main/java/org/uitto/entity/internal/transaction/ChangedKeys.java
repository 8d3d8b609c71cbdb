package org.uitto.entity.internal.transaction;

import java.util.Arrays;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A sorted map from keys to their latest changes, which finds a recent change in a range in logarithmic time. It is a
 * treap in which each node knows the latest change of its subtree. Not thread-safe.
 */
final class ChangedKeys {
    /**
     * A change of an entity.
     *
     * @param position higher for each later change
     * @param keys those that it has put into this map
     */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Change(long position, String entityId, byte[][] keys) {}

    private static final class Node {
        final byte[] key;
        final long priority;
        Change change;
        Change latest;

        @Nullable
        Node left;

        @Nullable
        Node right;

        Node(byte[] key, long priority, Change change) {
            this.key = key;
            this.priority = priority;
            this.change = change;
            this.latest = change;
        }

        Node withChildren(@Nullable Node lower, @Nullable Node higher) {
            left = lower;
            right = higher;
            latest = laterOf(laterOf(change, lower), higher);
            return this;
        }
    }

    /** The priorities have a fixed seed, so that a simulation repeats. */
    private final SplittableRandom priorities = new SplittableRandom(0);

    private @Nullable Node root;

    private static Change laterOf(Change change, @Nullable Node subtree) {
        return subtree != null && subtree.latest.position > change.position ? subtree.latest : change;
    }

    /** Adds a change that follows all others. */
    void add(Change change) {
        for (byte[] key : change.keys) {
            root = add(root, key, change);
        }
    }

    private Node add(@Nullable Node node, byte[] key, Change change) {
        if (node == null) {
            return new Node(key, priorities.nextLong(), change);
        }
        int order = Arrays.compareUnsigned(key, node.key);
        if (order == 0) {
            node.change = change;
        } else if (order < 0) {
            Node child = add(node.left, key, change);
            if (child.priority > node.priority) {
                return child.withChildren(child.left, node.withChildren(child.right, node.right));
            }
            node.left = child;
        } else {
            Node child = add(node.right, key, change);
            if (child.priority > node.priority) {
                return child.withChildren(node.withChildren(node.left, child.left), child.right);
            }
            node.right = child;
        }
        node.latest = change;
        return node;
    }

    /** Removes a change that precedes all others. */
    void remove(Change change) {
        for (byte[] key : change.keys) {
            root = remove(root, key, change);
        }
    }

    /** The oldest change is the latest of no subtree that has another, so the ancestors keep theirs. */
    private static @Nullable Node remove(@Nullable Node node, byte[] key, Change change) {
        if (node == null) {
            return null;
        }
        int order = Arrays.compareUnsigned(key, node.key);
        if (order == 0) {
            return node.change.position == change.position ? join(node.left, node.right) : node;
        } else if (order < 0) {
            node.left = remove(node.left, key, change);
        } else {
            node.right = remove(node.right, key, change);
        }
        return node;
    }

    private static @Nullable Node join(@Nullable Node lower, @Nullable Node higher) {
        if (lower == null || higher == null) {
            return lower == null ? higher : lower;
        }
        return lower.priority > higher.priority
                ? lower.withChildren(lower.left, join(lower.right, higher))
                : higher.withChildren(join(lower, higher.left), higher.right);
    }

    void clear() {
        root = null;
    }

    /** Returns a change after {@code position} with a key from {@code from} (inclusive) until {@code until} (exclusive). */
    @Nullable
    Change findAfter(long position, byte[] from, byte[] until) {
        return findAfter(root, position, from, until);
    }

    /** Only the subtrees on the paths to the two bounds can have a later change, but none in the range. */
    private static @Nullable Change findAfter(@Nullable Node node, long position, byte[] from, byte[] until) {
        if (node == null || node.latest.position <= position) {
            return null;
        } else if (Arrays.compareUnsigned(node.key, from) < 0) {
            return findAfter(node.right, position, from, until);
        } else if (Arrays.compareUnsigned(node.key, until) >= 0) {
            return findAfter(node.left, position, from, until);
        } else if (node.change.position > position) {
            return node.change;
        }
        Change lower = findAfter(node.left, position, from, until);
        return lower != null ? lower : findAfter(node.right, position, from, until);
    }
}
