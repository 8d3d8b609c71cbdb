package org.uitto.snapshot;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** The in-memory index of the stored snapshots, by file name prefix. Thread-safe. */
final class SnapshotIndex {
    private final Map<String, NavigableSet<SnapshotKey>> keysByStem = new HashMap<>();
    private long highestSaveNumber;

    synchronized void add(String stem, SnapshotKey key) {
        keysByStem
                .computeIfAbsent(stem, _ -> new TreeSet<>(SnapshotKey.OLDEST_FIRST))
                .add(key);
        highestSaveNumber = Math.max(highestSaveNumber, key.saveNumber());
    }

    synchronized void remove(String stem, SnapshotKey key) {
        NavigableSet<SnapshotKey> keys = keysByStem.get(stem);
        if (keys != null && keys.remove(key) && keys.isEmpty()) {
            keysByStem.remove(stem);
        }
    }

    synchronized boolean contains(String stem, SnapshotKey key) {
        NavigableSet<SnapshotKey> keys = keysByStem.get(stem);
        return keys != null && keys.contains(key);
    }

    /** Returns the matching keys, newest first. */
    synchronized List<SnapshotKey> select(String stem, Predicate<SnapshotKey> wanted) {
        NavigableSet<SnapshotKey> keys = keysByStem.get(stem);
        return keys == null
                ? List.of()
                : keys.descendingSet().stream().filter(wanted).toList();
    }

    /** Returns a number higher than that of every stored snapshot and of every save since the store was opened. */
    synchronized long nextSaveNumber() {
        return ++highestSaveNumber;
    }

    synchronized Set<String> stems() {
        return Set.copyOf(keysByStem.keySet());
    }

    synchronized boolean isEmpty() {
        return keysByStem.isEmpty();
    }
}
