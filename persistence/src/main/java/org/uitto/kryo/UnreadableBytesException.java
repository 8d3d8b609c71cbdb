package org.uitto.kryo;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when bytes cannot be deserialized: they are corrupt or malicious, or were written by a newer version or with
 * other registrations.
 */
public final class UnreadableBytesException extends KryoSerializationException {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable Omission unknown;

    UnreadableBytesException(String message, @Nullable Throwable cause) {
        this(message, cause, null);
    }

    UnreadableBytesException(String message, @Nullable Throwable cause, @Nullable Omission unknown) {
        super(message, cause);
        this.unknown = unknown;
    }

    /**
     * Returns the unknown class or enum constant that caused the failure, if any. A newer version of the application
     * may know it.
     */
    public Optional<Omission> unknown() {
        return Optional.ofNullable(unknown);
    }
}
