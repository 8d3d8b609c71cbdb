package org.uitto.snapshot;

/**
 * Thrown when the disk has no space for a snapshot. Nothing was written; the same save succeeds once there is free
 * space.
 */
public final class SnapshotFullException extends SnapshotException {
    private static final long serialVersionUID = 1L;

    SnapshotFullException(String message) {
        super(message, null);
    }
}
