package org.uitto.replicated.internal.protocol;

import java.util.Arrays;
import java.util.Optional;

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
    ALREADY_HANDLED(9),
    /** The idempotency key was used, and it is unknown whether this command has taken effect. Uitto 0.4 reads it as {@link #ALREADY_HANDLED}. */
    KEY_OUTCOME_UNKNOWN(10),

    /** The replica is building the view. Another may serve the read. */
    VIEW_BUILDING(20),

    /** The replica lacks the view, or has disabled it. Another may serve the read. */
    VIEW_UNAVAILABLE(21),

    /** The group is not upgraded, so another replica may be unable to read the query. */
    VIEW_NEEDS_UPGRADE(22),

    /** The view's function has changed without a new version, so another replica may have other rows than the caller expects. */
    VIEW_CHANGED(23),
    /** Another entity has the key; see {@link Rejection#duplicateKey}. */
    DUPLICATE_KEY(30),
    /** A unique constraint cannot be checked at present. */
    UNIQUE_UNAVAILABLE(31),

    /** The replica does not run this part of its shared log at present. Another may serve the read. */
    PART_UNAVAILABLE(40),

    /** The replica is still loading this part. Another may serve the read, or the same one later. */
    PART_STARTING(41);

    private static final int TAG = 1;

    /** The tag of a code that refines the other, which a client must not take for {@link #OTHER}. */
    private static final int REFINED_TAG = 2;

    private final int number;

    ErrorCode(int number) {
        this.number = number;
    }

    public boolean isOfUnavailablePart() {
        return this == PART_UNAVAILABLE || this == PART_STARTING;
    }

    /** Returns the fields of a failure with this code. */
    public TaggedFields toFields() {
        return this == KEY_OUTCOME_UNKNOWN
                ? ALREADY_HANDLED.toFields().addNumber(REFINED_TAG, number)
                : new TaggedFields().addNumber(TAG, number);
    }

    /** Returns the code in the fields of a failure; {@link #OTHER} if it is unknown. */
    public static ErrorCode of(TaggedFields fields) {
        return in(fields, REFINED_TAG).or(() -> in(fields, TAG)).orElse(OTHER);
    }

    private static Optional<ErrorCode> in(TaggedFields fields, int tag) {
        return fields.number(tag)
                .flatMap(wanted -> Arrays.stream(values())
                        .filter(code -> code.number == wanted)
                        .findFirst());
    }
}
