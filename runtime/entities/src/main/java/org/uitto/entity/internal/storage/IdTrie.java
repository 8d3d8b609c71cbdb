package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A persistent hash trie from ids to objects, for one slice. Each level uses four bits of the hash.
 *
 * <p>Leaves are small, because a copied leaf survives until its next update and the garbage collector must scan
 * everything it refers to. Branches and leaves are bare arrays: a branch has an even length, and a leaf an odd one,
 * because its first element holds the hashes of its ids.
 *
 * @param <V> the value type
 */
public final class IdTrie<V> implements PersistentEntityIdMap<V> {
    static final int BITS = 4;
    static final int BRANCHES = 1 << BITS;
    static final int FIRST_SHIFT = Integer.SIZE - BITS;

    /** The maximum number of entities in a leaf, unless all hash bits are used up. */
    private static final int LEAF_SIZE = 6;

    private static final IdTrie<?> EMPTY = new IdTrie<>(null, 0);

    /** Operations on a leaf, which is unordered: an array of hashes, followed by the id and value of each entity. */
    private static final class Leaf {
        private Leaf() {}

        static boolean is(Object[] node) {
            return node.length % 2 == 1;
        }

        static int[] hashes(Object[] leaf) {
            return (int[]) leaf[0];
        }

        static int idAt(int index) {
            return 2 * index + 1;
        }

        static int valueAt(int index) {
            return 2 * index + 2;
        }

        static int indexOf(Object[] leaf, int hash, String id) {
            int[] hashes = hashes(leaf);
            for (int i = 0; i < hashes.length; i++) {
                if (hashes[i] == hash && leaf[idAt(i)].equals(id)) {
                    return i;
                }
            }
            return -1;
        }

        static Object[] with(Object[] leaf, int index, Object value) {
            Object[] changed = leaf.clone();
            changed[valueAt(index)] = value;
            return changed;
        }

        static Object[] append(Object[] leaf, int hash, String id, Object value) {
            int count = hashes(leaf).length;
            int[] hashes = Arrays.copyOf(hashes(leaf), count + 1);
            hashes[count] = hash;
            Object[] more = Arrays.copyOf(leaf, leaf.length + 2);
            more[0] = hashes;
            more[idAt(count)] = id;
            more[valueAt(count)] = value;
            return more;
        }

        static Object @Nullable [] without(Object[] leaf, int index) {
            int last = hashes(leaf).length - 1;
            int[] hashes = Arrays.copyOf(hashes(leaf), last);
            Object[] fewer = Arrays.copyOf(leaf, leaf.length - 2);
            fewer[0] = hashes;
            if (index < last) {
                hashes[index] = hashes(leaf)[last];
                fewer[idAt(index)] = leaf[idAt(last)];
                fewer[valueAt(index)] = leaf[valueAt(last)];
            }
            return last == 0 ? null : fewer;
        }
    }

    private final Object @Nullable [] root;
    private final int size;

    private IdTrie(Object @Nullable [] root, int size) {
        this.root = root;
        this.size = size;
    }

    /** Returns the empty tree. */
    @SuppressWarnings("unchecked") // The empty tree holds no value.
    public static <V> IdTrie<V> empty() {
        return (IdTrie<V>) EMPTY;
    }

    @Override
    public int size() {
        return size;
    }

    /**
     * Mixes the hash so that its high bits differ: similar ids have adjacent hash codes, and all ids of a slice share
     * some bits.
     */
    static int hash(String id) {
        return id.hashCode() * 0x9E3779B9;
    }

    static int branch(int hash, int shift) {
        return (hash >>> shift) & (BRANCHES - 1);
    }

    private static Object @Nullable [] child(Object[] branch, int number) {
        return (Object[]) branch[number];
    }

    @Override
    @SuppressWarnings("unchecked") // Only values of type V are inserted.
    public @Nullable V find(String id) {
        int hash = hash(id);
        Object[] node = root;
        for (int shift = FIRST_SHIFT; node != null && !Leaf.is(node); shift -= BITS) {
            node = child(node, branch(hash, shift));
        }
        int index = node == null ? -1 : Leaf.indexOf(node, hash, id);
        return index < 0 ? null : (V) Objects.requireNonNull(node)[Leaf.valueAt(index)];
    }

    @Override
    public IdTrie<V> with(String id, V value, boolean isNew) {
        Object[] changed = with(root, FIRST_SHIFT, hash(id), id, value);
        return new IdTrie<>(changed, isNew ? size + 1 : size);
    }

    private static Object[] with(Object @Nullable [] node, int shift, int hash, String id, Object value) {
        if (node == null) {
            return new Object[] {new int[] {hash}, id, value};
        } else if (!Leaf.is(node)) {
            Object[] branch = node.clone();
            int number = branch(hash, shift);
            branch[number] = with(child(branch, number), shift - BITS, hash, id, value);
            return branch;
        }
        int index = Leaf.indexOf(node, hash, id);
        if (index >= 0) {
            return Leaf.with(node, index, value);
        }
        return Leaf.hashes(node).length < LEAF_SIZE || shift < 0
                ? Leaf.append(node, hash, id, value)
                : with(split(node, shift), shift, hash, id, value);
    }

    private static Object[] split(Object[] leaf, int shift) {
        Object[] branch = new Object[BRANCHES];
        int[] hashes = Leaf.hashes(leaf);
        for (int i = 0; i < hashes.length; i++) {
            int number = branch(hashes[i], shift);
            branch[number] = with(
                    child(branch, number), shift - BITS, hashes[i], (String) leaf[Leaf.idAt(i)], leaf[Leaf.valueAt(i)]);
        }
        return branch;
    }

    @Override
    public IdTrie<V> without(String id) {
        Object[] rest = without(Objects.requireNonNull(root), FIRST_SHIFT, hash(id), id);
        return rest == null ? empty() : new IdTrie<>(rest, size - 1);
    }

    private static Object @Nullable [] without(Object[] node, int shift, int hash, String id) {
        if (Leaf.is(node)) {
            return Leaf.without(node, Leaf.indexOf(node, hash, id));
        }
        Object[] branch = node.clone();
        int number = branch(hash, shift);
        branch[number] = without(Objects.requireNonNull(child(branch, number)), shift - BITS, hash, id);
        return Arrays.stream(branch).allMatch(Objects::isNull) ? null : branch;
    }

    @Override
    public List<Map.Entry<String, V>> sortedEntries() {
        List<Map.Entry<String, V>> all = new ArrayList<>(size);
        forEach((id, value) -> all.add(Map.entry(id, value)));
        all.sort(Map.Entry.comparingByKey());
        return all;
    }

    /** Visits the entries in any order. */
    public void forEach(BiConsumer<String, V> visitor) {
        visit(root, null, visitor);
    }

    @Override
    public void forEachUnsharedId(PersistentEntityIdMap<V> other, Consumer<String> visitor) {
        visit(root, ((IdTrie<V>) other).root, (id, _) -> visitor.accept(id));
    }

    /** Skips the nodes that are also below {@code other}, which is at the same position in another trie. */
    @SuppressWarnings({"unchecked", "ReferenceEquality"}) // Only values of type V are inserted.
    private void visit(Object @Nullable [] node, Object @Nullable [] other, BiConsumer<String, V> visitor) {
        if (node == null || node == other) {
            return;
        } else if (Leaf.is(node)) {
            for (int i = 0; i < Leaf.hashes(node).length; i++) {
                visitor.accept((String) node[Leaf.idAt(i)], (V) node[Leaf.valueAt(i)]);
            }
        } else {
            for (int number = 0; number < BRANCHES; number++) {
                visit(child(node, number), other == null || Leaf.is(other) ? null : child(other, number), visitor);
            }
        }
    }
}
