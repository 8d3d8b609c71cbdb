package org.uitto.entity.internal.storage;

import static org.uitto.entity.internal.storage.IdTrie.BITS;
import static org.uitto.entity.internal.storage.IdTrie.BRANCHES;
import static org.uitto.entity.internal.storage.IdTrie.FIRST_SHIFT;
import static org.uitto.entity.internal.storage.IdTrie.branch;
import static org.uitto.entity.internal.storage.IdTrie.hash;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.ClassShapes;
import org.uitto.kryo.RestingValue;

/**
 * The entity records of one slice. Most entities are small, passivated and without timers. These have no object of
 * their own: they are stored as {@link PassivatedEntityPacker} in the leaves of a hash trie. All other entities are
 * <em>unpacked</em>, and stored in a separate {@link IdTrie}.
 *
 * <p>With a million entities, almost none is in the CPU cache. The cost of a write is then the number of dependent
 * memory loads, and the number of objects that it leaves to the garbage collector: here two, a branch and a leaf.
 */
final class SliceEntityRecords implements PersistentEntityIdMap<EntityRecord> {
    static final SliceEntityRecords EMPTY = new SliceEntityRecords(null, List.of(), IdTrie.empty(), 0);

    /**
     * The maximum size of a leaf with several entities, unless all hash bits are used up. Each write copies one leaf.
     */
    private static final int MAX_LEAF_BYTES = 768;

    private static final int MAX_PACKED_STATE_BYTES = 512;

    /** A branch (an array of nodes) or a leaf (a byte array). */
    private final @Nullable Object root;

    /** The schemas of the packed states, by schema number. */
    private final List<ClassShapes> schemas;

    private final IdTrie<EntityRecord> unpacked;
    private final int size;

    private SliceEntityRecords(
            @Nullable Object root, List<ClassShapes> schemas, IdTrie<EntityRecord> unpacked, int size) {
        this.root = root;
        this.schemas = schemas;
        this.unpacked = unpacked;
        this.size = size;
    }

    @Override
    public int size() {
        return size;
    }

    /** Creates a new record on each call for a packed entity; see {@link EntityRecord#isSameAs} and {@link EntityRecord#compact}. */
    @Override
    public @Nullable EntityRecord find(String id) {
        byte[] leaf = leafFor(id);
        int offset = PassivatedEntityPacker.offsetOf(leaf, id);
        return offset < 0 ? unpacked.find(id) : recordAt(leaf, offset);
    }

    private EntityRecord recordAt(byte[] leaf, int offset) {
        ClassShapes stateSchemas = schemas.get(PassivatedEntityPacker.schemaNumber(leaf, offset));
        return new EntityRecord(
                PassivatedEntityPacker.state(leaf, offset, stateSchemas),
                PassivatedEntityPacker.sequenceNr(leaf, offset));
    }

    private byte[] leafFor(String id) {
        int hash = hash(id);
        Object node = root;
        for (int shift = FIRST_SHIFT; node instanceof Object[] branch; shift -= BITS) {
            node = branch[branch(hash, shift)];
        }
        return node == null ? PassivatedEntityPacker.EMPTY : (byte[]) node;
    }

    private boolean isPacked(String id) {
        return PassivatedEntityPacker.offsetOf(leafFor(id), id) >= 0;
    }

    @Override
    public SliceEntityRecords with(String id, EntityRecord record, boolean isNew) {
        boolean wasPacked = !isNew && isPacked(id);
        boolean wasUnpacked = !isNew && !wasPacked;
        int newSize = isNew ? size + 1 : size;
        RestingValue state = record.packableBytes();
        int schemaNumber = state == null ? -1 : numberOf(state.shapes());
        if (state == null
                || state.lengthBytes() > MAX_PACKED_STATE_BYTES
                || schemaNumber > PassivatedEntityPacker.MAX_BYTE
                || record.sequenceNr() > Integer.MAX_VALUE
                || !PassivatedEntityPacker.canPack(id)) {
            Object rest = wasPacked ? with(root, FIRST_SHIFT, id, null) : root;
            return new SliceEntityRecords(rest, schemas, unpacked.with(id, record, !wasUnpacked), newSize);
        }
        var entity = new PassivatedEntityPacker.Entity(id, schemaNumber, record.sequenceNr(), state);
        return new SliceEntityRecords(
                with(root, FIRST_SHIFT, id, entity),
                schemaNumber < schemas.size() ? schemas : schemasWith(state.shapes()),
                wasUnpacked ? unpacked.without(id) : unpacked,
                newSize);
    }

    /** Returns the number of these schemas, or the number that they would be assigned. */
    private int numberOf(ClassShapes stateSchemas) {
        int number = schemas.indexOf(stateSchemas);
        return number < 0 ? schemas.size() : number;
    }

    private List<ClassShapes> schemasWith(ClassShapes more) {
        List<ClassShapes> all = new ArrayList<>(schemas);
        all.add(more);
        return List.copyOf(all);
    }

    @Override
    public SliceEntityRecords without(String id) {
        if (size == 1) {
            return EMPTY;
        }
        return isPacked(id)
                ? new SliceEntityRecords(with(root, FIRST_SHIFT, id, null), schemas, unpacked, size - 1)
                : new SliceEntityRecords(root, schemas, unpacked.without(id), size - 1);
    }

    /**
     * Returns the replacement for {@code node}; null if it becomes empty.
     *
     * @param entity the entity with this id, or null to remove it
     */
    private static @Nullable Object with(
            @Nullable Object node, int shift, String id, PassivatedEntityPacker.@Nullable Entity entity) {
        if (node instanceof Object[] old) {
            Object[] branch = Arrays.copyOf(old, BRANCHES);
            int number = branch(hash(id), shift);
            branch[number] = with(branch[number], shift - BITS, id, entity);
            return branch[number] == null && Arrays.stream(branch).allMatch(Objects::isNull) ? null : branch;
        }
        byte[] old = node == null ? PassivatedEntityPacker.EMPTY : (byte[]) node;
        byte[] leaf = PassivatedEntityPacker.with(old, PassivatedEntityPacker.offsetOf(old, id), entity);
        if (leaf.length <= MAX_LEAF_BYTES || shift < 0 || PassivatedEntityPacker.next(leaf, 0) == leaf.length) {
            return leaf.length == 0 ? null : leaf;
        }
        Object split = new Object[BRANCHES];
        for (int offset = 0; offset < leaf.length; offset = PassivatedEntityPacker.next(leaf, offset)) {
            PassivatedEntityPacker.Entity moved = PassivatedEntityPacker.entity(leaf, offset);
            split = with(split, shift, moved.id(), moved);
        }
        return split;
    }

    @Override
    public List<Map.Entry<String, EntityRecord>> sortedEntries() {
        if (size == 0) {
            return List.of(); // Most slices of a small group, and each snapshot and checksum visits them all.
        }
        List<Map.Entry<String, EntityRecord>> all = new ArrayList<>(size);
        all.addAll(unpacked.sortedEntries());
        visit(root, null, (leaf, at) -> all.add(Map.entry(PassivatedEntityPacker.id(leaf, at), recordAt(leaf, at))));
        all.sort(Map.Entry.comparingByKey());
        return Collections.unmodifiableList(all);
    }

    @Override
    public void forEachUnsharedId(PersistentEntityIdMap<EntityRecord> other, Consumer<String> visitor) {
        SliceEntityRecords theirs = (SliceEntityRecords) other;
        unpacked.forEachUnsharedId(theirs.unpacked, visitor);
        visit(root, theirs.root, (leaf, offset) -> visitor.accept(PassivatedEntityPacker.id(leaf, offset)));
    }

    /** Visits the leaf and offset of each packed entity, except in the nodes that are also below {@code other}. */
    @SuppressWarnings("ReferenceEquality")
    private static void visit(@Nullable Object node, @Nullable Object other, ObjIntConsumer<byte[]> visitor) {
        if (node == other) {
            return;
        } else if (node instanceof Object[] branch) {
            for (int number = 0; number < BRANCHES; number++) {
                visit(branch[number], other instanceof Object[] theirs ? theirs[number] : null, visitor);
            }
        } else if (node instanceof byte[] leaf) {
            for (int offset = 0; offset < leaf.length; offset = PassivatedEntityPacker.next(leaf, offset)) {
                visitor.accept(leaf, offset);
            }
        }
    }
}
