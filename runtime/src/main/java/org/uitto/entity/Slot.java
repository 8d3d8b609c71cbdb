package org.uitto.entity;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What is known of the entities of one slot, by their ids. Immutable; a changed one shares nearly all with the one before.
 *
 * @param <V> what is known of each
 */
interface Slot<V> {
    /** How many there are. */
    int size();

    @Nullable
    V find(String id);

    /** With an entity, which {@code isNew} if there is none of this id yet. */
    Slot<V> with(String id, V value, boolean isNew);

    /** Without an entity that is there. */
    Slot<V> without(String id);

    /** All, in the order of their ids. */
    List<Map.Entry<String, V>> inOrder();
}
