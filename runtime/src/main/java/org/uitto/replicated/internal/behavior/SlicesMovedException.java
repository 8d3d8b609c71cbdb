package org.uitto.replicated.internal.behavior;

import org.jspecify.annotations.Nullable;

/**
 * Refuses a command or a read because its group was split. It travels as an ordinary rejection, which clients of every
 * release understand. A current client recognizes the start of the message, and retries at the new owner.
 */
public final class SlicesMovedException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final String PREFIX = "The entity type was split: ";

    public SlicesMovedException(String detail) {
        super(
                PREFIX + detail + ". Use ClusterSharding of Uitto 0.3 or later, which follows splits.",
                null,
                false,
                false);
    }

    /** Returns whether a rejection with this message was caused by a split. */
    public static boolean isMessage(@Nullable String message) {
        return message != null && message.startsWith(PREFIX);
    }
}
