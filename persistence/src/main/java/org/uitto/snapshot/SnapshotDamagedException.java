package org.uitto.snapshot;

import org.uitto.damage.DamagedSnapshot;

/** Thrown when a stored snapshot is corrupt and there is no intact one to use instead. */
public final class SnapshotDamagedException extends SnapshotException implements DamagedSnapshot {
    private static final long serialVersionUID = 1L;

    SnapshotDamagedException(String message) {
        super(message, null);
    }
}
