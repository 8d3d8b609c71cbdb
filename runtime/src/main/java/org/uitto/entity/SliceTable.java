package org.uitto.entity;

import static org.uitto.entity.IdTrie.BITS;
import static org.uitto.entity.IdTrie.BRANCHES;
import static org.uitto.entity.IdTrie.FIRST_SHIFT;
import static org.uitto.entity.IdTrie.branch;
import static org.uitto.entity.IdTrie.hash;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.RestingValue;

/**
 * The cells of one slot. Most entities are small, at rest and without timers: these are no objects of their own, but stand in {@link PackedEntities}s, the leaves
 * of a tree like an {@link IdTrie}. All others are <em>loose</em>, in one such.
 *
 * <p>With a million entities nearly all of them are far from the processor. What a write costs then is how many objects have to be fetched one
 * after the other, and how many it leaves to the collector: here two, a branch and a parcel.
 */
final class SliceTable implements Slot<EntityRecord> {
    static final SliceTable EMPTY = new SliceTable(null, List.of(), IdTrie.empty(), 0);

    /** How large a parcel of several is at most, as long as there are bits left that tell its ids apart. Each write copies one. */
    private static final int PARCEL_BYTES = 768;

    private static final int MOST_STATE_BYTES = 512;
    private static final int CACHE_LINE_BYTES = 64;

    /** A branch, which is an array of such, or a parcel. */
    private final @Nullable Object root;

    /** Those of the states in parcels, by their numbers. */
    private final List<ClassShapes> shapes;

    private final IdTrie<EntityRecord> loose;
    private final int size;

    private SliceTable(@Nullable Object root, List<ClassShapes> shapes, IdTrie<EntityRecord> loose, int size) {
        this.root = root;
        this.shapes = shapes;
        this.loose = loose;
        this.size = size;
    }

    @Override
    public int size() {
        return size;
    }

    /** Of one in a parcel a new cell each time: see {@link EntityRecord#isSameAs}. */
    @Override
    public @Nullable EntityRecord find(String id) {
        byte[] parcel = parcelFor(id);
        int place = PackedEntities.offsetOf(parcel, id);
        return place < 0 ? loose.find(id) : cellAt(parcel, place);
    }

    private EntityRecord cellAt(byte[] parcel, int place) {
        ClassShapes ofState = shapes.get(PackedEntities.schemaNumber(parcel, place));
        return new EntityRecord(RestingValue.copyOf(
                parcel, PackedEntities.stateAt(parcel, place), PackedEntities.next(parcel, place), ofState));
    }

    private byte[] parcelFor(String id) {
        int hash = hash(id);
        Object node = root;
        for (int shift = FIRST_SHIFT; node instanceof Object[] branch; shift -= BITS) {
            node = branch[branch(hash, shift)];
        }
        return node == null ? PackedEntities.EMPTY : (byte[]) node;
    }

    /**
     * Has what {@link #find} will read of each id, on its shelf, come into the processor's cache. One after the other each waits for the memory two
     * or three times; level by level all wait side by side.
     *
     * @return to be kept somewhere: the compiler leaves out reads that nothing depends on
     */
    static int fetch(List<SliceTable> shelves, List<String> ids) {
        @Nullable Object[] nodes = new Object[ids.size()];
        int[] hashes = new int[nodes.length];
        for (int i = 0; i < nodes.length; i++) {
            nodes[i] = shelves.get(i).root;
            hashes[i] = hash(ids.get(i));
        }
        for (int shift = FIRST_SHIFT; hasBranch(nodes); shift -= BITS) {
            for (int i = 0; i < nodes.length; i++) {
                nodes[i] = nodes[i] instanceof Object[] branch ? branch[branch(hashes[i], shift)] : nodes[i];
            }
        }
        int sum = 0;
        for (Object node : nodes) {
            byte[] parcel = node == null ? PackedEntities.EMPTY : (byte[]) node;
            for (int at = 0; at < parcel.length; at += CACHE_LINE_BYTES) {
                sum += parcel[at];
            }
        }
        return sum;
    }

    /** Looks at every one, and decides nothing by any: a wrong guess of the processor's would have the next wait. */
    private static boolean hasBranch(@Nullable Object[] nodes) {
        boolean hasBranch = false;
        for (Object node : nodes) {
            hasBranch |= node != null && node.getClass() == Object[].class;
        }
        return hasBranch;
    }

    private boolean isInParcel(String id) {
        return PackedEntities.offsetOf(parcelFor(id), id) >= 0;
    }

    @Override
    public SliceTable with(String id, EntityRecord cell, boolean isNew) {
        boolean wasInParcel = !isNew && isInParcel(id);
        boolean wasLoose = !isNew && !wasInParcel;
        int newSize = isNew ? size + 1 : size;
        RestingValue state = cell.packableBytes();
        int shapesNumber = state == null ? -1 : numberOf(state.shapes());
        if (state == null
                || state.lengthBytes() > MOST_STATE_BYTES
                || shapesNumber > PackedEntities.MAX_BYTE
                || !PackedEntities.canPack(id)) {
            Object rest = wasInParcel ? with(root, FIRST_SHIFT, id, PackedEntities.EMPTY) : root;
            return new SliceTable(rest, shapes, loose.with(id, cell, !wasLoose), newSize);
        }
        byte[] entity = PackedEntities.of(id, shapesNumber, state.lengthBytes());
        state.copyTo(entity, PackedEntities.stateAt(entity, 0));
        return new SliceTable(
                with(root, FIRST_SHIFT, id, entity),
                shapesNumber < shapes.size() ? shapes : shapesAnd(state.shapes()),
                wasLoose ? loose.without(id) : loose,
                newSize);
    }

    /** The one that they have, or would get. */
    private int numberOf(ClassShapes ofState) {
        int number = shapes.indexOf(ofState);
        return number < 0 ? shapes.size() : number;
    }

    private List<ClassShapes> shapesAnd(ClassShapes more) {
        List<ClassShapes> all = new ArrayList<>(shapes);
        all.add(more);
        return List.copyOf(all);
    }

    @Override
    public SliceTable without(String id) {
        if (size == 1) {
            return EMPTY;
        }
        return isInParcel(id)
                ? new SliceTable(with(root, FIRST_SHIFT, id, PackedEntities.EMPTY), shapes, loose, size - 1)
                : new SliceTable(root, shapes, loose.without(id), size - 1);
    }

    /**
     * What takes the place of {@code node}; null if nothing is left.
     *
     * @param entity a parcel with the entity of this id, or an empty one to be without it
     */
    private static @Nullable Object with(@Nullable Object node, int shift, String id, byte[] entity) {
        if (node instanceof Object[] old) {
            Object[] branch = Arrays.copyOf(old, BRANCHES);
            int number = branch(hash(id), shift);
            branch[number] = with(branch[number], shift - BITS, id, entity);
            return branch[number] == null && Arrays.stream(branch).allMatch(Objects::isNull) ? null : branch;
        }
        byte[] old = node == null ? PackedEntities.EMPTY : (byte[]) node;
        byte[] parcel = PackedEntities.with(old, PackedEntities.offsetOf(old, id), entity);
        if (parcel.length <= PARCEL_BYTES || shift < 0 || PackedEntities.next(parcel, 0) == parcel.length) {
            return parcel.length == 0 ? null : parcel;
        }
        Object divided = new Object[BRANCHES];
        for (int place = 0; place < parcel.length; place = PackedEntities.next(parcel, place)) {
            divided = with(divided, shift, PackedEntities.id(parcel, place), PackedEntities.only(parcel, place));
        }
        return divided;
    }

    @Override
    public List<Map.Entry<String, EntityRecord>> inOrder() {
        List<Map.Entry<String, EntityRecord>> all = new ArrayList<>(size);
        all.addAll(loose.inOrder());
        gather(root, all);
        all.sort(Map.Entry.comparingByKey());
        return all;
    }

    private void gather(@Nullable Object node, List<Map.Entry<String, EntityRecord>> all) {
        if (node instanceof Object[] branch) {
            for (Object below : branch) {
                gather(below, all);
            }
        } else if (node instanceof byte[] parcel) {
            for (int place = 0; place < parcel.length; place = PackedEntities.next(parcel, place)) {
                all.add(Map.entry(PackedEntities.id(parcel, place), cellAt(parcel, place)));
            }
        }
    }
}
