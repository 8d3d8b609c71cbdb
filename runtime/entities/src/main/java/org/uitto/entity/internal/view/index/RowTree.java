package org.uitto.entity.internal.view.index;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.RestingValue;

/**
 * A persistent B+ tree of rows, in the unsigned order of their keys. Each instance is a node, and the root of its own
 * tree. A batch of changes copies each affected node once, and shares all others with the previous version.
 *
 * <p>A branch has the lowest key of each child, not a shorter separator, so no part of a deleted key stays in memory.
 */
@SuppressWarnings("ReferenceEquality") // Nodes share the arrays of their keys.
final class RowTree {
    private static final int MAX_WIDTH = 32;

    /** A narrower node is joined with a neighbor, if it has one. */
    private static final int MIN_WIDTH = MAX_WIDTH / 4;

    private static final Comparator<Change> ORDER = (one, other) -> Arrays.compareUnsigned(one.key(), other.key());

    static final RowTree EMPTY = new RowTree(true, new byte[0][], new Object[0], 0);

    /** A row that is added or replaced, or the removal of one. */
    sealed interface Change {
        byte[] key();
    }

    /** @param slice that of its entity */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Row(byte[] key, int slice, RestingValue value) implements Change {}

    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Removal(byte[] key) implements Change {}

    private final boolean isLeaf;

    /** The lowest key of each item. Empty only in an empty tree. */
    private final byte[][] keys;

    /** The rows of a leaf, or the children of a branch. */
    private final Object[] items;

    /** The number of rows in this tree. */
    private final int size;

    private RowTree(boolean isLeaf, byte[][] keys, Object[] items, int size) {
        this.isLeaf = isLeaf;
        this.keys = keys;
        this.items = items;
        this.size = size;
    }

    private static RowTree leaf(byte[][] keys, Object[] rows) {
        return new RowTree(true, keys, rows, rows.length);
    }

    private static RowTree branch(Object[] children) {
        byte[][] keys = new byte[children.length][];
        int size = 0;
        for (int i = 0; i < children.length; i++) {
            RowTree child = (RowTree) children[i];
            keys[i] = child.keys[0];
            size += child.size;
        }
        return new RowTree(false, keys, children, size);
    }

    private RowTree child(int index) {
        return (RowTree) items[index];
    }

    /** Returns a tree with the changes, of which the last for a key counts. Sorts the list. */
    RowTree with(List<Change> changes) {
        changes.sort(ORDER);
        return changes.isEmpty() ? this : merged(changes, 0, changes.size()).asRoot();
    }

    RowTree filter(Predicate<Row> isKept) {
        return filtered(isKept).asRoot();
    }

    /** The result has the same height, but any width. So has that of {@link #merged}. */
    private RowTree filtered(Predicate<Row> isKept) {
        if (!isLeaf) {
            return balanced(Arrays.stream(items)
                    .map(child -> ((RowTree) child).filtered(isKept))
                    .toArray());
        }
        Object[] rows =
                Arrays.stream(items).filter(row -> isKept.test((Row) row)).toArray();
        return rows.length == size
                ? this
                : leaf(Arrays.stream(rows).map(row -> ((Row) row).key).toArray(byte[][]::new), rows);
    }

    private RowTree asRoot() {
        RowTree root = this;
        while (root.keys.length > MAX_WIDTH) {
            root = balanced(new Object[] {root});
        }
        while (!root.isLeaf && root.keys.length == 1) {
            root = root.child(0);
        }
        return size == 0 ? EMPTY : root;
    }

    private RowTree merged(List<Change> changes, int from, int until) {
        if (isLeaf) {
            return mergedLeaf(changes, from, until);
        }
        Object[] children = items.clone();
        int newSize = size;
        boolean keepsKeys = true;
        for (int first = from, end; first < until; first = end) {
            int index = floorIndex(changes.get(first).key());
            end = index + 1 == keys.length ? until : first + 1;
            while (end < until && Arrays.compareUnsigned(changes.get(end).key(), keys[index + 1]) < 0) {
                end++;
            }
            RowTree changed = child(index).merged(changes, first, end);
            children[index] = changed;
            newSize += changed.size - child(index).size;
            keepsKeys &= changed.keys.length >= MIN_WIDTH
                    && changed.keys.length <= MAX_WIDTH
                    && changed.keys[0] == keys[index];
        }
        return keepsKeys ? new RowTree(false, keys, children, newSize) : balanced(children);
    }

    private RowTree mergedLeaf(List<Change> changes, int from, int until) {
        byte[][] newKeys = new byte[size + until - from][];
        Object[] rows = new Object[newKeys.length];
        int read = 0;
        int written = 0;
        for (int i = from; i <= until; i++) {
            if (i + 1 < until && ORDER.compare(changes.get(i), changes.get(i + 1)) == 0) {
                continue;
            }
            int found = i == until ? size : search(changes.get(i).key());
            int keptCount = (found < 0 ? ~found : found) - read;
            System.arraycopy(keys, read, newKeys, written, keptCount);
            System.arraycopy(items, read, rows, written, keptCount);
            read += found < 0 ? keptCount : keptCount + 1;
            written += keptCount;
            if (i < until && changes.get(i) instanceof Row row) {
                newKeys[written] = row.key;
                rows[written++] = row;
            }
        }
        return written == rows.length
                ? leaf(newKeys, rows)
                : leaf(Arrays.copyOf(newKeys, written), Arrays.copyOf(rows, written));
    }

    /** Returns a branch with these children, after dropping the empty, joining the narrow and splitting the wide ones. */
    private static RowTree balanced(Object[] children) {
        List<RowTree> result = new ArrayList<>(children.length + 1);
        for (Object each : children) {
            RowTree child = (RowTree) each;
            if (child.size == 0) {
                continue;
            } else if (!result.isEmpty() && Math.min(result.getLast().keys.length, child.keys.length) < MIN_WIDTH) {
                child = result.removeLast().followedBy(child);
            }
            int width = child.keys.length;
            int pieces = Math.ceilDiv(width, MAX_WIDTH);
            for (long piece = 0; piece < pieces; piece++) {
                result.add(child.piece((int) (piece * width / pieces), (int) ((piece + 1) * width / pieces)));
            }
        }
        return branch(result.toArray());
    }

    private RowTree followedBy(RowTree next) {
        return new RowTree(isLeaf, joined(keys, next.keys), joined(items, next.items), size + next.size);
    }

    private static <T> T[] joined(T[] first, T[] second) {
        T[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }

    private RowTree piece(int from, int until) {
        if (until - from == keys.length) {
            return this;
        }
        Object[] own = Arrays.copyOfRange(items, from, until);
        return isLeaf ? leaf(Arrays.copyOfRange(keys, from, until), own) : branch(own);
    }

    /** Returns the index of a key in this node, or the complement of the index that it would get. */
    private int search(byte[] key) {
        int low = 0;
        for (int high = keys.length; low < high; ) {
            int middle = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(keys[middle], key);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return ~low;
    }

    /** Returns the number of this node's keys that are lower. */
    private int indexOf(byte[] key) {
        int found = search(key);
        return found < 0 ? ~found : found;
    }

    /** Returns the index of the child to which a key belongs. */
    private int floorIndex(byte[] key) {
        int found = search(key);
        return found < 0 ? Math.max(0, ~found - 1) : found;
    }

    int countBelow(byte[] key) {
        if (isLeaf) {
            return indexOf(key);
        }
        int index = floorIndex(key);
        int count = child(index).countBelow(key);
        for (int i = 0; i < index; i++) {
            count += child(i).size;
        }
        return count;
    }

    int countIn(byte[] from, byte[] until) {
        return Math.max(0, countBelow(until) - countBelow(from));
    }

    /** Returns the key that has {@code rank} lower ones, which must exist. */
    byte[] keyAt(int rank) {
        if (isLeaf) {
            return keys[rank];
        }
        int index = 0;
        int rest = rank;
        while (rest >= child(index).size) {
            rest -= child(index++).size;
        }
        return child(index).keyAt(rest);
    }

    /** Returns the rows with keys in {@code [from, until)}. */
    Iterator<Row> range(byte[] from, byte[] until, boolean isDescending) {
        return new Cursor(from, until, isDescending);
    }

    /** Searches each leaf from the root, because persistent nodes cannot refer to their neighbors. */
    private final class Cursor implements Iterator<Row> {
        private final byte[] from;
        private final byte[] until;
        private final boolean isDescending;
        private RowTree leaf = EMPTY;
        private int index;

        /** The key at which the next leaf is searched; null after the last. */
        private byte @Nullable [] continuation;

        Cursor(byte[] from, byte[] until, boolean isDescending) {
            this.from = from;
            this.until = until;
            this.isDescending = isDescending;
            this.continuation = isDescending ? until : from;
        }

        private void seek(byte[] key) {
            continuation = null;
            for (leaf = RowTree.this; !leaf.isLeaf; leaf = leaf.child(index)) {
                index = isDescending ? Math.max(0, leaf.indexOf(key) - 1) : leaf.floorIndex(key);
                int boundary = isDescending ? index : index + 1;
                if (boundary > 0 && boundary < leaf.keys.length) {
                    continuation = leaf.keys[boundary];
                }
            }
            index = isDescending ? leaf.indexOf(key) - 1 : leaf.indexOf(key);
        }

        @Override
        public boolean hasNext() {
            while (index < 0 || index >= leaf.size) {
                if (continuation == null) {
                    return false;
                }
                seek(continuation);
            }
            return isDescending
                    ? Arrays.compareUnsigned(leaf.keys[index], from) >= 0
                    : Arrays.compareUnsigned(leaf.keys[index], until) < 0;
        }

        @Override
        public Row next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return (Row) leaf.items[isDescending ? index-- : index++];
        }
    }
}
