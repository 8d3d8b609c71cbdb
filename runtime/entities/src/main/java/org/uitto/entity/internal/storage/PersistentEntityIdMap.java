package org.uitto.entity.internal.storage;

import java.util.List;
import java.util.Map;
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
}
