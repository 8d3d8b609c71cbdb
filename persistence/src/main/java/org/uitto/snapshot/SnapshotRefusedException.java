package org.uitto.snapshot;

/**
 * Thrown when the directory or a file in it cannot be used because it is in use, belongs to another owner or has a
 * newer format.
 */
public final class SnapshotRefusedException extends SnapshotException {
    private static final long serialVersionUID = 1L;

    SnapshotRefusedException(String message) {
        super(message, null);
    }
}
