package org.uitto.entity.internal.storage;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A persistent map from entity ids to values, for one slice. An update shares almost everything with the previous
 * version.
 *
 * @param <V> the value type
 */
public interface PersistentEntityIdMap<V> {

    int size();

    @Nullable
    V find(String id);

    /** Returns a copy with an added or updated entity. {@code isNew} must be true exactly if the id is absent. */
    PersistentEntityIdMap<V> with(String id, V value, boolean isNew);

    /** Returns a copy without the entity, which must be present. */
    PersistentEntityIdMap<V> without(String id);

    /** Returns all entries, sorted by id. */
    List<Map.Entry<String, V>> sortedEntries();

    /**
     * Visits the ids in the nodes that this map does not share with another version, in any order. These include all
     * ids that {@code other} lacks, or has with another value. The time is in proportion to the number of differences.
     *
     * @param other a map of the same class
     */
    void forEachUnsharedId(PersistentEntityIdMap<V> other, Consumer<String> visitor);
}
