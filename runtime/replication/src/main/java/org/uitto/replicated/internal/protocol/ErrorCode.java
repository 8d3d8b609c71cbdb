package org.uitto.replicated.internal.protocol;

import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.ReplicationException;

/**
 * The cause of a failure. It only refines a {@link ProxyInput.Failure}, which alone says whether the command can take
 * effect, so a client may ignore a code that it does not know. The numbers are sent and stored, and are never reused: 77 and 78 are taken.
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
    KEY_OUTCOME_UNKNOWN(10, ALREADY_HANDLED),

    /**
     * The replica cannot serve the read yet, for the reason in the message: it is building or checking an index, or has reached a
     * limit of concurrent reads. Another may serve the read, or the same one later.
     */
    READ_DELAYED(20),

    /** The replica lacks the view, or has disabled it. Another may serve the read. */
    VIEW_UNAVAILABLE(21),

    /** The view's function has changed without a new version, so another replica may have other rows than the caller expects. */
    VIEW_CHANGED(23),
    /** The replica has disabled the view, because its function has failed. */
    VIEW_DISABLED(70, VIEW_UNAVAILABLE),
    /** Another entity has the key; see {@link Rejection#duplicateKey}. */
    DUPLICATE_KEY(30),
    /** A unique constraint cannot be checked at present. */
    UNIQUE_UNAVAILABLE(31),
    /** A reference of a table would lack its parent. The first quoted text of the message names the reference. */
    BROKEN_REFERENCE(32),

    /** The leader's release does not declare a constraint that the group or the sender has. */
    UNIQUE_UNDECLARED(71, UNIQUE_UNAVAILABLE),

    /** A handler of the application has thrown. */
    HANDLER_FAILED(72),
    /** A command, its events or its reply exceed a size limit. */
    TOO_LARGE(73),
    /** A value cannot be serialized or deserialized. */
    NOT_SERIALIZABLE(74),
    /** The entity's stash is full. */
    STASH_FULL(75),
    /** The entity has stopped, or was deleted, while the command was stashed. */
    STASH_DROPPED(76),

    /** The read token is not from the current history of the log. */
    FOREIGN_TOKEN(79),
    /** The proxy's session has ended while the command was in flight. */
    SESSION_EXPIRED(80),
    /** The entity types of a transaction are not in one shared log. */
    OUTSIDE_SHARED_LOG(81),
    /** An entity has stashed a write of a transaction. */
    STEP_STASHED(82),
    /** A write of a transaction follows one to the same entity that must be committed first. */
    STEP_AFTER_BARRIER(83),

    /** The replica's release cannot read the stored state or events of the entity. */
    UNREADABLE_ENTITY(90),

    /** The replica does not run this part of its shared log at present. Another may serve the read. */
    PART_UNAVAILABLE(40),

    /** The replica is still loading this part. Another may serve the read, or the same one later. */
    PART_STARTING(41);

    private static final int TAG = 1;

    /** The tag of a code that refines the other, which a client must not take for {@link #OTHER}. */
    private static final int REFINED_TAG = 2;

    private final int number;

    /** The code that this one refines, and that a release without this one reads instead. */
    private final @Nullable ErrorCode general;

    ErrorCode(int number) {
        this(number, null);
    }

    ErrorCode(int number, @Nullable ErrorCode general) {
        this.number = number;
        this.general = general;
    }

    /** Returns whether this is {@code code}, or refines it. */
    public boolean is(ErrorCode code) {
        return this == code || general == code;
    }

    /** Sets this as the code of a new exception, and returns that. */
    public <Failure extends ReplicationException> Failure attachTo(Failure failure) {
        failure.setErrorNumber(number);
        return failure;
    }

    /** Returns the code with which a call has failed; {@link #NONE} if it has none. */
    public static ErrorCode of(Throwable failure) {
        return failure instanceof ReplicationException known
                ? withNumber(known.errorNumber()).orElse(OTHER)
                : NONE;
    }

    public boolean isOfUnavailablePart() {
        return this == PART_UNAVAILABLE || this == PART_STARTING;
    }

    /** Returns the fields of a failure with this code. */
    public TaggedFields toFields() {
        return general != null
                ? general.toFields().addNumber(REFINED_TAG, number)
                : new TaggedFields().addNumber(TAG, number);
    }

    /** Returns the code in the fields of a failure; {@link #OTHER} if it is unknown. */
    public static ErrorCode of(TaggedFields fields) {
        return in(fields, REFINED_TAG).or(() -> in(fields, TAG)).orElse(OTHER);
    }

    private static Optional<ErrorCode> in(TaggedFields fields, int tag) {
        return fields.number(tag).flatMap(ErrorCode::withNumber);
    }

    private static Optional<ErrorCode> withNumber(long number) {
        return Arrays.stream(values()).filter(code -> code.number == number).findFirst();
    }
}
