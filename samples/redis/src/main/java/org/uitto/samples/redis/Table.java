package org.uitto.samples.redis;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map in the order of {@link Bytes#BY_HASH}, for very many keys: a {@link Tree} of them all would wait for memory at each of
 * its twenty levels. The digits of a key's hash lead through a few wide branches to a small tree.
 */
final class Table<V> implements Iterable<Map.Entry<Bytes, V>> {
    private static final int DIGIT_BITS = 4;
    private static final int WIDTH = 1 << DIGIT_BITS;
    private static final int DIGITS = Integer.SIZE / DIGIT_BITS;

    /** A tree of more becomes a branch, unless all have the same hash. */
    private static final int FEW = 8;

    private static final Table<?> EMPTY = new Table<>(Tree.empty(Bytes.BY_HASH));

    /** Either the keys themselves, or a table for each digit. */
    private final Tree<Bytes, V> few;

    private final Table<V> @Nullable [] branches;
    private final int size;

    private Table(Tree<Bytes, V> few) {
        this.few = few;
        this.branches = null;
        this.size = few.size();
    }

    private Table(Table<V>[] branches, int size) {
        this.few = Table.<V>empty().few;
        this.branches = branches;
        this.size = size;
    }

    @SuppressWarnings("unchecked") // It has none of any type.
    static <V> Table<V> empty() {
        return (Table<V>) EMPTY;
    }

    private static int digit(Bytes key, int depth) {
        return (key.hash() << (depth * DIGIT_BITS)) >>> (Integer.SIZE - DIGIT_BITS);
    }

    int size() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }

    @Nullable
    V get(Bytes key) {
        Table<V> table = this;
        for (int depth = 0; table.branches != null; depth++) {
            table = table.branches[digit(key, depth)];
        }
        return table.few.get(key);
    }

    /** With {@code value} under {@code key}, in the place of what was there. */
    Table<V> plus(Bytes key, V value) {
        return plus(key, value, 0);
    }

    private Table<V> plus(Bytes key, V value, int depth) {
        if (branches != null) {
            int digit = digit(key, depth);
            return with(branches, digit, branches[digit].plus(key, value, depth + 1));
        }
        Tree<Bytes, V> more = few.plus(key, value);
        return more.size() <= FEW || depth == DIGITS ? new Table<>(more) : branchOf(more, depth);
    }

    @SuppressWarnings("unchecked") // There are no arrays of a generic type.
    private static <V> Table<V> branchOf(Tree<Bytes, V> all, int depth) {
        Table<V>[] branches = (Table<V>[]) new Table<?>[WIDTH];
        Arrays.fill(branches, EMPTY);
        for (Map.Entry<Bytes, V> each : all) {
            int digit = digit(each.getKey(), depth);
            branches[digit] = branches[digit].plus(each.getKey(), each.getValue(), depth + 1);
        }
        return new Table<>(branches, all.size());
    }

    Table<V> minus(Bytes key) {
        return minus(key, 0);
    }

    private Table<V> minus(Bytes key, int depth) {
        if (branches == null) {
            Tree<Bytes, V> fewer = few.minus(key);
            return fewer.isEmpty() ? empty() : new Table<>(fewer);
        }
        int digit = digit(key, depth);
        Table<V> fewer = with(branches, digit, branches[digit].minus(key, depth + 1));
        return fewer.size > FEW / 2 ? fewer : new Table<>(Tree.ofSorted(Bytes.BY_HASH, ImmutableList.copyOf(fewer)));
    }

    private Table<V> with(Table<V>[] before, int digit, Table<V> branch) {
        Table<V>[] after = before.clone();
        after[digit] = branch;
        return new Table<>(after, size - before[digit].size + branch.size);
    }

    @Override
    public Iterator<Map.Entry<Bytes, V>> iterator() {
        return from(0);
    }

    /** All from {@code position} on, in order. */
    Iterator<Map.Entry<Bytes, V>> from(int position) {
        Table<V>[] all = branches;
        if (all == null) {
            return few.from(position);
        }
        int digit = 0;
        int within = position;
        while (digit < WIDTH - 1 && within >= all[digit].size) {
            within -= all[digit++].size;
        }
        return Iterators.concat(
                all[digit].from(within),
                Iterators.concat(Iterators.transform(Arrays.asList(all).listIterator(digit + 1), Table::iterator)));
    }
}
