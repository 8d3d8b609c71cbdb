package org.uitto.entity;

import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What is known of entities, by their slots and ids. Immutable; a changed one shares all but a few nodes with the one before.
 *
 * @param <V> what is known of each
 */
final class Slots<V> {
    /** Slots stand in rows, so that a change copies a row and not all of them. */
    private static final int ROWS = 32;

    private static final int ROW_LENGTH = EntityTypeKey.SLOTS / ROWS;

    /** What a slot without entities is. */
    private final Slot<V> empty;

    /** Rows of slots; of the rows and the slots some are null. */
    private final @Nullable Slot<V>[][] rows;

    private final int size;

    private Slots(Slot<V> empty, @Nullable Slot<V>[][] rows, int size) {
        this.empty = empty;
        this.rows = rows;
        this.size = size;
    }

    /** Nobody, in slots that begin as {@code slot}. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // There are no arrays of generic types.
    static <V> Slots<V> empty(Slot<V> slot) {
        return new Slots<V>(slot, new Slot[ROWS][], 0);
    }

    /** How many there are. */
    int size() {
        return size;
    }

    Slot<V> slot(int slot) {
        Slot<V>[] row = rows[slot / ROW_LENGTH];
        Slot<V> found = row == null ? null : row[slot % ROW_LENGTH];
        return found == null ? empty : found;
    }

    @Nullable
    V find(int slot, String id) {
        return slot(slot).find(id);
    }

    /** @param isNew whether nothing is known of this id yet */
    Slots<V> with(int slot, String id, V value, boolean isNew) {
        return with(slot, slot(slot).with(id, value, isNew));
    }

    /** Without what is known of an id, which is something. */
    Slots<V> without(int slot, String id) {
        return with(slot, slot(slot).without(id));
    }

    @SuppressWarnings({"unchecked", "rawtypes"}) // There are no arrays of generic types.
    private Slots<V> with(int slot, Slot<V> changed) {
        int number = slot / ROW_LENGTH;
        Slot<V>[] row = rows[number];
        Slot<V>[] newRow = row == null ? new Slot[ROW_LENGTH] : row.clone();
        newRow[slot % ROW_LENGTH] = changed;
        Slot<V>[][] newRows = rows.clone();
        newRows[number] = newRow;
        return new Slots<>(empty, newRows, size - slot(slot).size() + changed.size());
    }

    /** Whether {@code other} has the same ids, and of each the same value or one that is {@code alike}. */
    boolean isLike(Slots<V> other, BiPredicate<V, V> alike) {
        if (size != other.size) {
            return false;
        }
        for (int slot = 0; slot < EntityTypeKey.SLOTS; slot++) {
            if (slot(slot) != other.slot(slot) && !isLikeIn(slot, other, alike)) {
                return false;
            }
        }
        return true;
    }

    private boolean isLikeIn(int slot, Slots<V> other, BiPredicate<V, V> alike) {
        if (slot(slot).size() != other.slot(slot).size()) {
            return false;
        }
        for (Map.Entry<String, V> own : slot(slot).inOrder()) {
            V theirs = other.find(slot, own.getKey());
            if (theirs == null || (own.getValue() != theirs && !alike.test(own.getValue(), theirs))) {
                return false;
            }
        }
        return true;
    }
}
