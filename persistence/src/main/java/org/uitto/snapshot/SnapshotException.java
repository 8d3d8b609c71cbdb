package org.uitto.snapshot;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The base class of snapshot store failures. The message states what happened, where, and what to do. */
public abstract sealed class SnapshotException extends RuntimeException
        permits SnapshotDamagedException, SnapshotFullException, SnapshotRefusedException, SnapshotNotSavedException {
    private static final long serialVersionUID = 1L;

    SnapshotException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    @Override
    public String getMessage() {
        return Objects.requireNonNull(super.getMessage());
    }
}
