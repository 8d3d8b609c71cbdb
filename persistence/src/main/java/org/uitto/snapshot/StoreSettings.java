package org.uitto.snapshot;

import java.util.UUID;

/**
 * The settings of {@link SnapshotFiles}.
 *
 * @param owner the required owner of the snapshots, without line breaks; empty to accept any
 * @param newStoreId the id of the store if it has to be created
 * @param reserveBytes the disk space to keep free: a snapshot is written only if at least this much remains
 * @param isDamageSkipped whether an older snapshot is used instead of a corrupt one, for the application's actors
 */
record StoreSettings(String owner, UUID newStoreId, long reserveBytes, boolean isDamageSkipped) {
    StoreSettings {
        if (owner.indexOf('\n') >= 0 || owner.indexOf('\r') >= 0) {
            throw new IllegalArgumentException(
                    "`uitto.snapshot-store.owner` must be a single line, not \"" + owner + "\"");
        }
        if (reserveBytes < 0) {
            throw new IllegalArgumentException("`uitto.snapshot-store.reserve` must not be negative: " + reserveBytes);
        }
    }

    /** Returns a copy with the owner {@code other}. */
    StoreSettings ownedBy(String other) {
        return new StoreSettings(other, newStoreId, reserveBytes, isDamageSkipped);
    }
}
