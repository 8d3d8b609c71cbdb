package org.uitto.snapshot;

/** Thrown when an I/O error prevents saving a snapshot. That snapshot is never used, and earlier ones are unchanged. */
public final class SnapshotNotSavedException extends SnapshotException {
    private static final long serialVersionUID = 1L;

    SnapshotNotSavedException(String message, Throwable cause) {
        super(message, cause);
    }
}
