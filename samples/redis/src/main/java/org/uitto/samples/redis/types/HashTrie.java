package org.uitto.samples.redis.types;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterators;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;

/**
 * An immutable hash trie ordered by {@link Bytes#BY_HASH}, for very many keys. A single {@link OrderStatisticTree} would have a cache
 * miss at each of its 20 levels; here the digits of a key's hash lead through a few wide branches to a small tree.
 */
public final class HashTrie<V> implements Iterable<Map.Entry<Bytes, V>> {
    private static final int DIGIT_BITS = 4;
    private static final int WIDTH = 1 << DIGIT_BITS;
    private static final int DIGITS = Integer.SIZE / DIGIT_BITS;

    /** A larger leaf is split into a branch, unless all its keys have the same hash. */
    private static final int MAX_LEAF_SIZE = 8;

    private static final HashTrie<?> EMPTY = new HashTrie<>(OrderStatisticTree.empty(Bytes.BY_HASH));

    /** Either a leaf with the entries, or one subtrie per digit. */
    private final OrderStatisticTree<Bytes, V> leaf;

    private final HashTrie<V> @Nullable [] branches;
    private final int size;

    private HashTrie(OrderStatisticTree<Bytes, V> leaf) {
        this.leaf = leaf;
        this.branches = null;
        this.size = leaf.size();
    }

    private HashTrie(HashTrie<V>[] branches, int size) {
        this.leaf = HashTrie.<V>empty().leaf;
        this.branches = branches;
        this.size = size;
    }

    @SuppressWarnings("unchecked") // An empty trie fits any value type.
    static <V> HashTrie<V> empty() {
        return (HashTrie<V>) EMPTY;
    }

    private static int digit(Bytes key, int depth) {
        return (key.hash() << (depth * DIGIT_BITS)) >>> (Integer.SIZE - DIGIT_BITS);
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    public @Nullable V get(Bytes key) {
        HashTrie<V> table = this;
        for (int depth = 0; table.branches != null; depth++) {
            table = table.branches[digit(key, depth)];
        }
        return table.leaf.get(key);
    }

    /** Returns this map with {@code key} added or replaced. */
    HashTrie<V> plus(Bytes key, V value) {
        return plus(key, value, 0);
    }

    private HashTrie<V> plus(Bytes key, V value, int depth) {
        if (branches != null) {
            int digit = digit(key, depth);
            return with(branches, digit, branches[digit].plus(key, value, depth + 1));
        }
        OrderStatisticTree<Bytes, V> more = leaf.plus(key, value);
        return more.size() <= MAX_LEAF_SIZE || depth == DIGITS ? new HashTrie<>(more) : branchOf(more, depth);
    }

    @SuppressWarnings("unchecked") // Java cannot create a generic array.
    private static <V> HashTrie<V> branchOf(OrderStatisticTree<Bytes, V> all, int depth) {
        HashTrie<V>[] branches = (HashTrie<V>[]) new HashTrie<?>[WIDTH];
        Arrays.fill(branches, EMPTY);
        for (Map.Entry<Bytes, V> each : all) {
            int digit = digit(each.getKey(), depth);
            branches[digit] = branches[digit].plus(each.getKey(), each.getValue(), depth + 1);
        }
        return new HashTrie<>(branches, all.size());
    }

    HashTrie<V> minus(Bytes key) {
        return minus(key, 0);
    }

    private HashTrie<V> minus(Bytes key, int depth) {
        if (branches == null) {
            OrderStatisticTree<Bytes, V> fewer = leaf.minus(key);
            return fewer.isEmpty() ? empty() : new HashTrie<>(fewer);
        }
        int digit = digit(key, depth);
        HashTrie<V> fewer = with(branches, digit, branches[digit].minus(key, depth + 1));
        return fewer.size > MAX_LEAF_SIZE / 2
                ? fewer
                : new HashTrie<>(OrderStatisticTree.ofSorted(Bytes.BY_HASH, ImmutableList.copyOf(fewer)));
    }

    private HashTrie<V> with(HashTrie<V>[] before, int digit, HashTrie<V> branch) {
        HashTrie<V>[] after = before.clone();
        after[digit] = branch;
        return new HashTrie<>(after, size - before[digit].size + branch.size);
    }

    @Override
    public Iterator<Map.Entry<Bytes, V>> iterator() {
        return from(0);
    }

    /** Iterates in order, starting at {@code position}. */
    public Iterator<Map.Entry<Bytes, V>> from(int position) {
        HashTrie<V>[] all = branches;
        if (all == null) {
            return leaf.from(position);
        }
        int digit = 0;
        int within = position;
        while (digit < WIDTH - 1 && within >= all[digit].size) {
            within -= all[digit++].size;
        }
        return Iterators.concat(
                all[digit].from(within),
                Iterators.concat(Iterators.transform(Arrays.asList(all).listIterator(digit + 1), HashTrie::iterator)));
    }
}
