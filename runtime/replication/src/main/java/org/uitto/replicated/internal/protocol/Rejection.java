package org.uitto.replicated.internal.protocol;

import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;

/** The reason why a command or a read is rejected: a code for programs, and a message for people. */
public record Rejection(ErrorCode code, String message) {
    /** Creates a rejection that needs no special handling. */
    public static Rejection of(String message) {
        return new Rejection(ErrorCode.OTHER, message);
    }

    /** Creates the rejection for a value that cannot be written or read. */
    public static Rejection of(CodecException failure) {
        return new Rejection(
                failure.isTooLarge() ? ErrorCode.TOO_LARGE : ErrorCode.NOT_SERIALIZABLE,
                String.valueOf(failure.getMessage()));
    }

    /** Creates the rejection for a request that the replica cannot deserialize. Its sender usually has a newer release. */
    public static Rejection ofUnreadableRequest(CodecException failure) {
        Rejection cause = of(failure);
        return new Rejection(
                cause.code,
                "The request had no effect, because the replica cannot read it. If a rollout is in progress, finish it, and repeat the request. Otherwise: "
                        + cause.message);
    }

    /** Creates the rejection for a unique constraint. Its name is the first quoted text of the message, which is part of the protocol. */
    public static Rejection duplicateKey(String constraint, String details) {
        return new Rejection(
                ErrorCode.DUPLICATE_KEY, "Duplicate key in unique constraint \"" + constraint + "\" " + details);
    }

    /** Returns the constraint in a message of {@link #duplicateKey}, or the reference in one of a broken reference. */
    public static String constraintIn(String message) {
        int start = message.indexOf('"') + 1;
        return message.substring(start, Math.max(start, message.indexOf('"', start)));
    }

    /** Returns this rejection for a command whose idempotency key is also that of a stashed one. */
    public Rejection besideStashedCommand() {
        return code == ErrorCode.SLICES_MOVED
                ? this
                : new Rejection(
                        ErrorCode.KEY_OUTCOME_UNKNOWN,
                        "An earlier command with this idempotency key is stashed, and may still take effect. Repeat this one later. It had no effect: "
                                + message);
    }

    /** Returns this rejection as the result of one attempt of command {@code number}. */
    public Failed toResult(long number, long attempt) {
        return new Failed(number, attempt, Failure.REJECTED, message, code);
    }
}
