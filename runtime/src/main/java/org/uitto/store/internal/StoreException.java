package org.uitto.store.internal;

import org.jspecify.annotations.Nullable;

/** A failure of a store or its files. It halts the replica, and must never be treated as an absent key or a failed command. */
public final class StoreException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The cause of a failure, which decides the remedy. */
    public enum Kind {
        /** A file is corrupt or missing. The data must come from a peer. */
        CORRUPT,
        /** An operation failed, for example on a full disk. The checkpoints are intact. */
        IO,
        /** The store or view was used after it was closed. */
        CLOSED
    }

    private final Kind kind;

    public StoreException(Kind kind, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.kind = kind;
    }

    public Kind kind() {
        return kind;
    }
}
