package org.uitto.entity.internal.live;

import static java.util.Arrays.compareUnsigned;

import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Intervals of keys in a treap, whose nodes know the highest end below them. Each operation takes logarithmic time. Not thread-safe. */
final class IntervalTree<T> {
    /** An interval, which can be in one tree at a time. */
    static final class Interval<T> {
        private final byte[] from;
        private final byte[] until;
        private final T value;
        private byte[] highestUntil;
        private @Nullable Interval<T> lower;
        private @Nullable Interval<T> higher;
        private int priority;

        /** Orders the intervals with equal starts. */
        private long number;

        /** @param until exclusive */
        Interval(byte[] from, byte[] until, T value) {
            this.from = from;
            this.until = until;
            this.value = value;
            this.highestUntil = until;
        }

        boolean contains(byte[] key) {
            return compareUnsigned(from, key) <= 0 && compareUnsigned(key, until) < 0;
        }

        private boolean precedes(Interval<T> other) {
            int order = compareUnsigned(from, other.from);
            return order == 0 ? number < other.number : order < 0;
        }

        private Interval<T> link(@Nullable Interval<T> newLower, @Nullable Interval<T> newHigher) {
            lower = newLower;
            higher = newHigher;
            highestUntil = highestOf(highestOf(until, lower), higher);
            return this;
        }

        private static byte[] highestOf(byte[] key, @Nullable Interval<?> subtree) {
            return subtree != null && compareUnsigned(subtree.highestUntil, key) > 0 ? subtree.highestUntil : key;
        }
    }

    private final SplittableRandom priorities = new SplittableRandom(0);
    private @Nullable Interval<T> root;
    private long addedCount;

    void add(Interval<T> added) {
        added.priority = priorities.nextInt();
        added.number = addedCount++;
        root = with(root, added);
    }

    private Interval<T> with(@Nullable Interval<T> node, Interval<T> added) {
        if (node == null) {
            return added.link(null, null);
        } else if (added.precedes(node)) {
            Interval<T> child = with(node.lower, added);
            return child.priority > node.priority
                    ? child.link(child.lower, node.link(child.higher, node.higher))
                    : node.link(child, node.higher);
        }
        Interval<T> child = with(node.higher, added);
        return child.priority > node.priority
                ? child.link(node.link(node.lower, child.lower), child.higher)
                : node.link(node.lower, child);
    }

    /** Removes an interval that is in this tree. */
    void remove(Interval<T> removed) {
        root = without(root, removed);
    }

    private @Nullable Interval<T> without(@Nullable Interval<T> subtree, Interval<T> removed) {
        Interval<T> node = Objects.requireNonNull(subtree);
        if (node.number == removed.number) {
            return join(node.lower, node.higher);
        }
        return removed.precedes(node)
                ? node.link(without(node.lower, removed), node.higher)
                : node.link(node.lower, without(node.higher, removed));
    }

    private @Nullable Interval<T> join(@Nullable Interval<T> first, @Nullable Interval<T> second) {
        if (first == null || second == null) {
            return first == null ? second : first;
        }
        return first.priority > second.priority
                ? first.link(first.lower, join(first.higher, second))
                : second.link(join(first, second.lower), second.higher);
    }

    /** Passes the value of each interval that contains {@code key} to an action that does not change the tree. */
    void forEachContaining(byte[] key, Consumer<T> action) {
        visit(root, key, action);
    }

    private void visit(@Nullable Interval<T> subtree, byte[] key, Consumer<T> action) {
        for (Interval<T> node = subtree;
                node != null && compareUnsigned(key, node.highestUntil) < 0;
                node = node.higher) {
            visit(node.lower, key, action);
            if (compareUnsigned(key, node.from) < 0) {
                return;
            } else if (compareUnsigned(key, node.until) < 0) {
                action.accept(node.value);
            }
        }
    }
}
