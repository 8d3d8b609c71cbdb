package org.uitto.log.store;

import org.uitto.damage.DamagedSnapshot;

/** Thrown when the stored parts of a snapshot are corrupt or missing. */
final class CorruptSnapshotException extends RuntimeException implements DamagedSnapshot {
    private static final long serialVersionUID = 1L;

    CorruptSnapshotException(String what) {
        super(what);
    }
}
