package org.uitto.replicated.internal.protocol;

import java.util.Arrays;

/**
 * The cause of a failure. It only refines a {@link ProxyInput.Failure}, which alone says whether the command can take
 * effect, so a client may ignore a code that it does not know. The numbers are sent and stored, and are never reused.
 */
public enum ErrorCode {
    /** The failure has no code. */
    NONE(0),
    /** A cause that needs no special handling, or one that a later release has added. */
    OTHER(1),
    /** A split has moved the entity to another group. */
    SLICES_MOVED(2),
    /** A member of the group has reached its memory limit. */
    MEMORY_LIMIT(3),
    /** The group has too many undelivered durable messages. */
    OUTBOX_FULL(4),
    /** The idempotency key was used with another command. */
    KEY_REUSED(8),
    /** The command with this idempotency key has taken effect, and has no stored reply. */
    ALREADY_HANDLED(9);

    private static final int TAG = 1;

    private final int number;

    ErrorCode(int number) {
        this.number = number;
    }

    /** Returns the fields of a failure with this code. */
    public TaggedFields toFields() {
        return new TaggedFields().addNumber(TAG, number);
    }

    /** Returns the code in the fields of a failure; {@link #OTHER} if it is unknown. */
    public static ErrorCode of(TaggedFields fields) {
        long wanted = fields.number(TAG).orElse((long) OTHER.number);
        return Arrays.stream(values())
                .filter(code -> code.number == wanted)
                .findFirst()
                .orElse(OTHER);
    }
}
