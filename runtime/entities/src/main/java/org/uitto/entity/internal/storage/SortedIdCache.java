package org.uitto.entity.internal.storage;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import scala.collection.immutable.TreeSet;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Caches the sorted ids of the slices that were listed last, so that a pass in pages sorts each slice once. All
 * versions of an {@link EntityMap} share one cache. Listing another version of a cached slice, older or newer, takes
 * time in proportion to the differences. Thread-safe.
 */
final class SortedIdCache<V> {
    /** The number of passes that can run at once without evicting each other's slice. It is under 1 % of all slices. */
    private static final int MAX_SLICES = 8;

    /** A slice of up to this size is sorted again for each page, so that a small type caches nothing. */
    private static final int MAX_UNCACHED_IDS = 32;

    private record Sorted<V>(PersistentEntityIdMap<V> version, TreeSet<String> ids) {
        /** Returns the ids of another version of the slice. */
        Sorted<V> updatedTo(PersistentEntityIdMap<V> next) {
            List<String> removed = new ArrayList<>();
            List<String> added = new ArrayList<>();
            version.forEachUnsharedId(next, removed::add);
            next.forEachUnsharedId(version, added::add);
            TreeSet<String> kept = ids.removedAll(CollectionConverters.asScala(removed));
            return new Sorted<>(next, kept.concat(CollectionConverters.asScala(added)));
        }
    }

    private final Sorted<V> empty;

    /** The slice that was listed longest ago is the first. */
    private final Map<Integer, Sorted<V>> bySlice = new LinkedHashMap<>();

    SortedIdCache(PersistentEntityIdMap<V> emptySlice) {
        this.empty = new Sorted<>(emptySlice, SortedCollections.<String>emptySet());
    }

    /** Returns the ids of a version of a slice in ascending order, from {@code firstId} (inclusive). */
    synchronized Iterator<String> idsFrom(int slice, PersistentEntityIdMap<V> version, String firstId) {
        Sorted<V> cached = bySlice.remove(slice);
        Sorted<V> sorted = (cached == null ? empty : cached).updatedTo(version);
        if (version.size() > MAX_UNCACHED_IDS) {
            bySlice.put(slice, sorted);
            if (bySlice.size() > MAX_SLICES) {
                bySlice.remove(bySlice.keySet().iterator().next());
            }
        }
        return CollectionConverters.asJava(sorted.ids.iteratorFrom(firstId));
    }
}
