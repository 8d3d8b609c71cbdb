package org.uitto.log;

import java.util.Locale;

/**
 * Identifies the data that a node stores for one group. A replaced disk gets a new storage id, while a copy of the data
 * has the same one. The node keeps its {@link NodeId} in both cases.
 *
 * @param value generated at random when the data is created; never 0
 */
public record StorageId(long value) {
    public StorageId {
        if (value == 0) {
            throw new IllegalArgumentException("Invalid id of a node's storage: it must not be 0");
        }
    }

    /** Returns a storage id for any {@code random} number. */
    public static StorageId drawn(long random) {
        return new StorageId(random == 0 ? 1 : random);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%016x", value);
    }
}
