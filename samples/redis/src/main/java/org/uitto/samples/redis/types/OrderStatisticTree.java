package org.uitto.samples.redis.types;

import com.google.common.collect.Iterables;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import org.jspecify.annotations.Nullable;

/**
 * An immutable order-statistic tree; each version shares all but a few nodes with the previous one. Redis needs access
 * by rank and at random, which the maps of PCollections do not offer.
 *
 * <p>Balanced by weight, as in S. Adams, <i>Efficient sets: a balancing act</i>.
 */
public final class OrderStatisticTree<K, V> implements Iterable<Map.Entry<K, V>> {
    private static final int DELTA = 3;
    private static final int RATIO = 2;

    private record Node<K, V>(
            K key,
            V value,
            int size,
            @Nullable Node<K, V> left,
            @Nullable Node<K, V> right) {}

    private final Comparator<? super K> order;
    private final @Nullable Node<K, V> root;

    private OrderStatisticTree(Comparator<? super K> order, @Nullable Node<K, V> root) {
        this.order = order;
        this.root = root;
    }

    static <K, V> OrderStatisticTree<K, V> empty(Comparator<? super K> order) {
        return new OrderStatisticTree<>(order, null);
    }

    /**
     * Builds a tree in bulk, which is faster than adding entries one by one.
     *
     * @throws IllegalArgumentException if the entries are not strictly ascending
     */
    public static <K, V> OrderStatisticTree<K, V> ofSorted(
            Comparator<? super K> order, List<? extends Map.Entry<K, V>> entries) {
        for (int i = 1; i < entries.size(); i++) {
            if (order.compare(entries.get(i - 1).getKey(), entries.get(i).getKey()) >= 0) {
                throw new IllegalArgumentException(entries.get(i).getKey() + " is out of order");
            }
        }
        return new OrderStatisticTree<>(order, build(entries, 0, entries.size()));
    }

    private static <K, V> @Nullable Node<K, V> build(List<? extends Map.Entry<K, V>> entries, int start, int end) {
        if (start == end) {
            return null;
        }
        int middle = (start + end) >>> 1;
        Map.Entry<K, V> entry = entries.get(middle);
        return node(entry.getKey(), entry.getValue(), build(entries, start, middle), build(entries, middle + 1, end));
    }

    public int size() {
        return size(root);
    }

    public boolean isEmpty() {
        return root == null;
    }

    public @Nullable V get(K key) {
        Node<K, V> node = root;
        while (node != null) {
            int compared = order.compare(key, node.key);
            if (compared == 0) {
                return node.value;
            }
            node = compared < 0 ? node.left : node.right;
        }
        return null;
    }

    public boolean contains(K key) {
        return get(key) != null;
    }

    /** Returns this map with {@code key} added or replaced. */
    public OrderStatisticTree<K, V> plus(K key, V value) {
        return new OrderStatisticTree<>(order, plus(root, key, value));
    }

    OrderStatisticTree<K, V> minus(K key) {
        return contains(key) ? new OrderStatisticTree<>(order, minus(root, key)) : this;
    }

    /** Returns the number of keys before {@code key}, which need not be present. */
    public int rank(K key) {
        int before = 0;
        Node<K, V> node = root;
        while (node != null) {
            int compared = order.compare(key, node.key);
            if (compared <= 0) {
                if (compared == 0) {
                    return before + size(node.left);
                }
                node = node.left;
            } else {
                before += size(node.left) + 1;
                node = node.right;
            }
        }
        return before;
    }

    /** Returns the entry at the 0-based {@code position}. */
    public Map.Entry<K, V> at(int position) {
        return from(position).next();
    }

    @Override
    public Iterator<Map.Entry<K, V>> iterator() {
        return from(0);
    }

    /** Iterates in order, starting at {@code position}. */
    public Iterator<Map.Entry<K, V>> from(int position) {
        return new TreeIterator<>(root, position, true);
    }

    /** Iterates backwards, starting at {@code position}. */
    Iterator<Map.Entry<K, V>> backFrom(int position) {
        return new TreeIterator<>(root, size() - 1 - position, false);
    }

    /** An in-order iterator, in either direction. */
    private static final class TreeIterator<K, V> implements Iterator<Map.Entry<K, V>> {
        private final Deque<Node<K, V>> path = new ArrayDeque<>();
        private final boolean isForward;

        /** @param skipped the number of entries to skip */
        TreeIterator(@Nullable Node<K, V> root, int skipped, boolean isForward) {
            this.isForward = isForward;
            int toSkip = skipped;
            Node<K, V> node = root;
            while (node != null) {
                int before = size(isForward ? node.left : node.right);
                if (toSkip <= before) {
                    path.push(node);
                    if (toSkip == before) {
                        break;
                    }
                    node = isForward ? node.left : node.right;
                } else {
                    toSkip -= before + 1;
                    node = isForward ? node.right : node.left;
                }
            }
        }

        @Override
        public boolean hasNext() {
            return !path.isEmpty();
        }

        @Override
        public Map.Entry<K, V> next() {
            if (path.isEmpty()) {
                throw new NoSuchElementException();
            }
            Node<K, V> found = path.pop();
            Node<K, V> node = isForward ? found.right : found.left;
            while (node != null) {
                path.push(node);
                node = isForward ? node.left : node.right;
            }
            return Map.entry(found.key, found.value);
        }
    }

    /** Two trees are equal if they have equal entries in the same order. */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof OrderStatisticTree<?, ?> tree
                && size() == tree.size()
                && Iterables.elementsEqual(this, tree);
    }

    @Override
    public int hashCode() {
        int hash = size();
        for (Map.Entry<K, V> each : this) {
            hash = 31 * hash + each.hashCode();
        }
        return hash;
    }

    private static int size(@Nullable Node<?, ?> node) {
        return node == null ? 0 : node.size;
    }

    private static <K, V> Node<K, V> node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        return new Node<>(key, value, size(left) + size(right) + 1, left, right);
    }

    private Node<K, V> plus(@Nullable Node<K, V> node, K key, V value) {
        if (node == null) {
            return node(key, value, null, null);
        }
        int compared = order.compare(key, node.key);
        if (compared == 0) {
            return new Node<>(key, value, node.size, node.left, node.right);
        }
        if (compared < 0) {
            Node<K, V> left = plus(node.left, key, value);
            return left.size == size(node.left)
                    ? new Node<>(node.key, node.value, node.size, left, node.right)
                    : balanced(node, left, node.right);
        }
        Node<K, V> right = plus(node.right, key, value);
        return right.size == size(node.right)
                ? new Node<>(node.key, node.value, node.size, node.left, right)
                : balanced(node, node.left, right);
    }

    private @Nullable Node<K, V> minus(@Nullable Node<K, V> node, K key) {
        if (node == null) {
            return null;
        }
        int compared = order.compare(key, node.key);
        if (compared < 0) {
            return balanced(node, minus(node.left, key), node.right);
        } else if (compared > 0) {
            return balanced(node, node.left, minus(node.right, key));
        } else if (node.left == null) {
            return node.right;
        } else if (node.right == null) {
            return node.left;
        }
        Node<K, V> next = node.right;
        while (next.left != null) {
            next = next.left;
        }
        return balanced(next, node.left, minusFirst(node.right));
    }

    private static <K, V> @Nullable Node<K, V> minusFirst(Node<K, V> node) {
        return node.left == null ? node.right : balanced(node, minusFirst(node.left), node.right);
    }

    /** Joins two subtrees under the entry of {@code middle}, rebalancing after one of them changed in size by one. */
    private static <K, V> Node<K, V> balanced(
            Node<K, V> middle, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        int before = size(left);
        int after = size(right);
        if (before + after > 1 && right != null && after > DELTA * before) {
            Node<K, V> inner = right.left;
            if (inner == null || inner.size < RATIO * size(right.right)) {
                return node(right.key, right.value, node(middle.key, middle.value, left, inner), right.right);
            }
            return node(
                    inner.key,
                    inner.value,
                    node(middle.key, middle.value, left, inner.left),
                    node(right.key, right.value, inner.right, right.right));
        } else if (before + after > 1 && left != null && before > DELTA * after) {
            Node<K, V> inner = left.right;
            if (inner == null || inner.size < RATIO * size(left.left)) {
                return node(left.key, left.value, left.left, node(middle.key, middle.value, inner, right));
            }
            return node(
                    inner.key,
                    inner.value,
                    node(left.key, left.value, left.left, inner.left),
                    node(middle.key, middle.value, inner.right, right));
        }
        return node(middle.key, middle.value, left, right);
    }
}
