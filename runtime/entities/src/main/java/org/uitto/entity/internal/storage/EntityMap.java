package org.uitto.entity.internal.storage;

import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.layout.SliceRange;

/**
 * A persistent map from slice and entity id to values. An update shares all but a few nodes with the previous version.
 *
 * @param <V> the value type
 */
public final class EntityMap<V> {
    /** Slices are arranged in rows, so that an update copies one row instead of all slices. */
    private static final int ROWS = 32;

    private static final int ROW_LENGTH = EntityTypeKey.SLICES / ROWS;

    /** The map of a slice without entities. */
    private final PersistentEntityIdMap<V> empty;

    /** The rows of slices. Unused rows and slices are null. */
    private final @Nullable PersistentEntityIdMap<V>[][] rows;

    private final int size;

    /** Shared with the versions that follow from this one, unless this one is empty and thus may be a constant. */
    private final SortedIdCache<V> sortedIds;

    private EntityMap(
            PersistentEntityIdMap<V> empty,
            @Nullable PersistentEntityIdMap<V>[][] rows,
            int size,
            SortedIdCache<V> sortedIds) {
        this.sortedIds = sortedIds;
        this.empty = empty;
        this.rows = rows;
        this.size = size;
    }

    /** Returns an empty map whose slices start as {@code slice}. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // Java cannot create arrays of generic types.
    public static <V> EntityMap<V> empty(PersistentEntityIdMap<V> slice) {
        return new EntityMap<V>(slice, new PersistentEntityIdMap[ROWS][], 0, new SortedIdCache<>(slice));
    }

    public int size() {
        return size;
    }

    public PersistentEntityIdMap<V> slice(int slice) {
        PersistentEntityIdMap<V>[] row = rows[slice / ROW_LENGTH];
        PersistentEntityIdMap<V> found = row == null ? null : row[slice % ROW_LENGTH];
        return found == null ? empty : found;
    }

    public @Nullable V find(int slice, String id) {
        return slice(slice).find(id);
    }

    /** Returns the ids of a slice in ascending order, from {@code firstId} (inclusive). A pass sorts a slice once. */
    Iterator<String> idsFrom(int slice, String firstId) {
        return slice(slice).size() == 0 ? Collections.emptyIterator() : sortedIds.idsFrom(slice, slice(slice), firstId);
    }

    /** Returns a copy with an added or updated value. {@code isNew} must be true exactly if the id is absent. */
    public EntityMap<V> with(int slice, String id, V value, boolean isNew) {
        return with(slice, slice(slice).with(id, value, isNew));
    }

    /** Returns a copy without the id, which must be present. */
    public EntityMap<V> without(int slice, String id) {
        return with(slice, slice(slice).without(id));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // Java cannot create arrays of generic types.
    public EntityMap<V> with(int slice, PersistentEntityIdMap<V> changed) {
        int number = slice / ROW_LENGTH;
        PersistentEntityIdMap<V>[] row = rows[number];
        PersistentEntityIdMap<V>[] newRow = row == null ? new PersistentEntityIdMap[ROW_LENGTH] : row.clone();
        newRow[slice % ROW_LENGTH] = changed;
        PersistentEntityIdMap<V>[][] newRows = rows.clone();
        newRows[number] = newRow;
        return new EntityMap<>(
                empty,
                newRows,
                size - slice(slice).size() + changed.size(),
                size == 0 ? new SortedIdCache<>(empty) : sortedIds);
    }

    /** Returns a map with only the slices of {@code range}, which it shares with this one. */
    @SuppressWarnings("ReferenceEquality")
    public EntityMap<V> only(SliceRange range) {
        EntityMap<V> part = empty(empty);
        for (int slice = range.firstSlice(); slice < range.endSlice(); slice++) {
            part = slice(slice) == empty ? part : part.with(slice, slice(slice));
        }
        return part;
    }

    /** Returns whether {@code other} has the same ids, with values that are identical or {@code equivalent}. */
    @SuppressWarnings("ReferenceEquality")
    boolean isEquivalent(EntityMap<V> other, BiPredicate<V, V> equivalent) {
        if (size != other.size) {
            return false;
        }
        for (int slice = 0; slice < EntityTypeKey.SLICES; slice++) {
            if (slice(slice) != other.slice(slice) && !isEquivalentIn(slice, other, equivalent)) {
                return false;
            }
        }
        return true;
    }

    @SuppressWarnings("ReferenceEquality")
    private boolean isEquivalentIn(int slice, EntityMap<V> other, BiPredicate<V, V> equivalent) {
        if (slice(slice).size() != other.slice(slice).size()) {
            return false;
        }
        for (Map.Entry<String, V> own : slice(slice).sortedEntries()) {
            V theirs = other.find(slice, own.getKey());
            if (theirs == null || (own.getValue() != theirs && !equivalent.test(own.getValue(), theirs))) {
                return false;
            }
        }
        return true;
    }
}
