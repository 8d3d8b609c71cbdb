package org.uitto.samples.redis.replica;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;

/**
 * Decides whether a key was modified since {@code WATCH}. The version of its entry cannot tell two cases: a missing key that was created
 * and deleted again, and a stream of which only the consumer groups changed. For these, the leader records the writes to recently watched
 * keys. Without such a record, as after a failover, a key that may have been modified counts as modified.
 */
final class WatchedKeys {
    private static final int MAX_KEYS = 100_000;
    private static final long MAX_BYTES = 8 * 1024 * 1024;

    /** For each key, a change number after which it was not written. The least recently watched key is first. */
    private final Map<DatabaseKey, Long> unwrittenSince = new LinkedHashMap<>();

    /** The values that the latest batch has replaced. */
    private final Map<DatabaseKey, Long> replaced = new HashMap<>();

    private long bytes;

    /**
     * Starts recording the writes to {@code key}, and returns its version: that of its entry, or for a missing key the complement of the
     * current change number, which is negative.
     */
    long watch(DatabaseKey key, Keyspace state) {
        Keyspace.Entry entry = entry(key, state);
        Long since = unwrittenSince.remove(key);
        if (since == null) {
            bytes += key.key().length();
            since = entry == null ? state.changes() : entry.version();
        }
        unwrittenSince.put(key, Math.min(since, state.changes())); // A later write was undone.
        while (unwrittenSince.size() > MAX_KEYS || bytes > MAX_BYTES) {
            DatabaseKey oldest = unwrittenSince.keySet().iterator().next();
            unwrittenSince.remove(oldest);
            bytes -= oldest.key().length();
        }
        return entry == null ? ~state.changes() : entry.version();
    }

    /** Returns whether {@code key} is as it was when {@link #watch} returned {@code version}. */
    boolean isUnmodified(DatabaseKey key, long version, Keyspace state) {
        Keyspace.Entry entry = entry(key, state);
        if (entry == null) {
            long watchedAt = ~version;
            return version < 0
                    && watchedAt <= state.changes()
                    && unwrittenSince.getOrDefault(key, state.changes()) <= watchedAt;
        }
        return entry.version() == version
                || (version < entry.version() && unwrittenSince.getOrDefault(key, entry.version()) <= version);
    }

    private static Keyspace.@Nullable Entry entry(DatabaseKey key, Keyspace state) {
        return state.database(key.database()).entry(key.key(), state.timeMillis());
    }

    void onWritten(DatabaseKey key, long change) {
        Long before = unwrittenSince.isEmpty() ? null : unwrittenSince.replace(key, change);
        if (before != null) {
            replaced.putIfAbsent(key, before);
        }
    }

    /** Confirms the writes since the last call, or rolls them back, so that a retried transaction does not abort itself. */
    void settle(boolean isConfirmed) {
        if (!isConfirmed) {
            replaced.forEach(unwrittenSince::replace);
        }
        replaced.clear();
    }

    /** Counts the keys that exist in either of two exchanged databases as written in both. */
    void onSwapped(int one, int other, Keyspace state) {
        unwrittenSince.replaceAll((key, since) -> {
            boolean isAffected = (key.database() == one || key.database() == other)
                    && (entry(new DatabaseKey(one, key.key()), state) != null
                            || entry(new DatabaseKey(other, key.key()), state) != null);
            return isAffected ? Long.valueOf(state.changes()) : since;
        });
    }

    /** Forgets all keys, because another leader may write them. */
    void clear() {
        unwrittenSince.clear();
        bytes = 0;
    }
}
