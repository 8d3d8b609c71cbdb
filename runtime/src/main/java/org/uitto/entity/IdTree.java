package org.uitto.entity;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A slot whose values are objects: a tree of which every level goes by four bits of the ids' hashes.
 *
 * <p>Its leaves are small: what a change copies lives on until the next one there, and a collector has to look at all that it refers to. Branches
 * and leaves are arrays with nothing around them: a branch has an even length, a leaf an odd one, since the hashes of its ids come first.
 *
 * @param <V> what is known of each
 */
final class IdTree<V> implements Slot<V> {
    static final int BITS = 4;
    static final int BRANCHES = 1 << BITS;
    static final int FIRST_SHIFT = Integer.SIZE - BITS;

    /** How many entities a leaf has at most, as long as there are bits left that tell them apart. */
    private static final int LEAF_SIZE = 6;

    private static final IdTree<?> EMPTY = new IdTree<>(null, 0);

    /** Some entities, in no order: their hashes, then of each its id and its value. */
    private static final class Leaf {
        private Leaf() {}

        static boolean is(Object[] node) {
            return node.length % 2 == 1;
        }

        static int[] hashes(Object[] leaf) {
            return (int[]) leaf[0];
        }

        static int idAt(int place) {
            return 2 * place + 1;
        }

        static int valueAt(int place) {
            return 2 * place + 2;
        }

        static int placeOf(Object[] leaf, int hash, String id) {
            int[] hashes = hashes(leaf);
            for (int i = 0; i < hashes.length; i++) {
                if (hashes[i] == hash && leaf[idAt(i)].equals(id)) {
                    return i;
                }
            }
            return -1;
        }

        static Object[] with(Object[] leaf, int place, Object value) {
            Object[] changed = leaf.clone();
            changed[valueAt(place)] = value;
            return changed;
        }

        static Object[] and(Object[] leaf, int hash, String id, Object value) {
            int count = hashes(leaf).length;
            int[] hashes = Arrays.copyOf(hashes(leaf), count + 1);
            hashes[count] = hash;
            Object[] more = Arrays.copyOf(leaf, leaf.length + 2);
            more[0] = hashes;
            more[idAt(count)] = id;
            more[valueAt(count)] = value;
            return more;
        }

        static Object @Nullable [] without(Object[] leaf, int place) {
            int last = hashes(leaf).length - 1;
            int[] hashes = Arrays.copyOf(hashes(leaf), last);
            Object[] fewer = Arrays.copyOf(leaf, leaf.length - 2);
            fewer[0] = hashes;
            if (place < last) {
                hashes[place] = hashes(leaf)[last];
                fewer[idAt(place)] = leaf[idAt(last)];
                fewer[valueAt(place)] = leaf[valueAt(last)];
            }
            return last == 0 ? null : fewer;
        }
    }

    private final Object @Nullable [] root;
    private final int size;

    private IdTree(Object @Nullable [] root, int size) {
        this.root = root;
        this.size = size;
    }

    /** Nobody. */
    @SuppressWarnings("unchecked") // There is no value in it.
    static <V> IdTree<V> empty() {
        return (IdTree<V>) EMPTY;
    }

    @Override
    public int size() {
        return size;
    }

    /** Ids that differ little have hashes side by side, and all of a slot have some bits in common: the first bits are to tell them apart. */
    static int hash(String id) {
        return id.hashCode() * 0x9E3779B9;
    }

    static int branch(int hash, int shift) {
        return (hash >>> shift) & (BRANCHES - 1);
    }

    private static Object @Nullable [] below(Object[] branch, int number) {
        return (Object[]) branch[number];
    }

    @Override
    @SuppressWarnings("unchecked") // Only such values are put in.
    public @Nullable V find(String id) {
        int hash = hash(id);
        Object[] node = root;
        for (int shift = FIRST_SHIFT; node != null && !Leaf.is(node); shift -= BITS) {
            node = below(node, branch(hash, shift));
        }
        int place = node == null ? -1 : Leaf.placeOf(node, hash, id);
        return place < 0 ? null : (V) Objects.requireNonNull(node)[Leaf.valueAt(place)];
    }

    @Override
    public IdTree<V> with(String id, V value, boolean isNew) {
        Object[] changed = with(root, FIRST_SHIFT, hash(id), id, value);
        return new IdTree<>(changed, isNew ? size + 1 : size);
    }

    private static Object[] with(Object @Nullable [] node, int shift, int hash, String id, Object value) {
        if (node == null) {
            return new Object[] {new int[] {hash}, id, value};
        } else if (!Leaf.is(node)) {
            Object[] branch = node.clone();
            int number = branch(hash, shift);
            branch[number] = with(below(branch, number), shift - BITS, hash, id, value);
            return branch;
        }
        int place = Leaf.placeOf(node, hash, id);
        if (place >= 0) {
            return Leaf.with(node, place, value);
        }
        return Leaf.hashes(node).length < LEAF_SIZE || shift < 0
                ? Leaf.and(node, hash, id, value)
                : with(split(node, shift), shift, hash, id, value);
    }

    private static Object[] split(Object[] leaf, int shift) {
        Object[] branch = new Object[BRANCHES];
        int[] hashes = Leaf.hashes(leaf);
        for (int i = 0; i < hashes.length; i++) {
            int number = branch(hashes[i], shift);
            branch[number] = with(
                    below(branch, number), shift - BITS, hashes[i], (String) leaf[Leaf.idAt(i)], leaf[Leaf.valueAt(i)]);
        }
        return branch;
    }

    @Override
    public IdTree<V> without(String id) {
        Object[] rest = without(Objects.requireNonNull(root), FIRST_SHIFT, hash(id), id);
        return rest == null ? empty() : new IdTree<>(rest, size - 1);
    }

    private static Object @Nullable [] without(Object[] node, int shift, int hash, String id) {
        if (Leaf.is(node)) {
            return Leaf.without(node, Leaf.placeOf(node, hash, id));
        }
        Object[] branch = node.clone();
        int number = branch(hash, shift);
        branch[number] = without(Objects.requireNonNull(below(branch, number)), shift - BITS, hash, id);
        return Arrays.stream(branch).allMatch(Objects::isNull) ? null : branch;
    }

    @Override
    public List<Map.Entry<String, V>> inOrder() {
        List<Map.Entry<String, V>> all = new ArrayList<>(size);
        gather(root, all);
        all.sort(Map.Entry.comparingByKey());
        return all;
    }

    @SuppressWarnings("unchecked") // Only such values are put in.
    private void gather(Object @Nullable [] node, List<Map.Entry<String, V>> all) {
        if (node != null && Leaf.is(node)) {
            for (int i = 0; i < Leaf.hashes(node).length; i++) {
                all.add(Map.entry((String) node[Leaf.idAt(i)], (V) node[Leaf.valueAt(i)]));
            }
        } else if (node != null) {
            for (int number = 0; number < BRANCHES; number++) {
                gather(below(node, number), all);
            }
        }
    }
}
