package org.uitto.replicated.internal.shared;

import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.behavior.SlicesMovedException;
import org.uitto.replicated.internal.machine.PrerequisiteException;
import org.uitto.replicated.internal.machine.RejectionException;
import org.uitto.replicated.internal.machine.TemporaryRejectionException;
import org.uitto.replicated.internal.part.InPart;
import org.uitto.replicated.internal.protocol.Rejection;

/** Adds the step and its entity to the reason why a transaction is rejected, without changing the kind of rejection. */
final class StepFailures {
    private static final String PREFIX_OF_TYPES = "entities-";

    /** The exception of a step's handler. Its text is that of its cause, and then the step. */
    private static final class HandlerException extends RuntimeException {
        private static final long serialVersionUID = 1;

        HandlerException(Exception cause, String place) {
            super(ApplicationExceptionPolicy.describe(cause) + place, cause, false, false);
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // The name of this class would hide that of the cause.
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    private StepFailures() {}

    /** Returns the exception to throw instead of {@code failure}. The step follows, because callers parse the start. */
    static RuntimeException naming(String role, InPart step, Exception failure) {
        String place = " [in " + role + " of the transaction, for " + targetOf(step) + "]";
        return switch (failure) {
            case PrerequisiteException _, SlicesMovedException _ ->
                (RuntimeException) failure; // The request is repeated.
            case RejectionException rejected ->
                new RejectionException(new Rejection(rejected.rejection().code(), failure.getMessage() + place));
            case TemporaryRejectionException temporary ->
                new TemporaryRejectionException(temporary.rejection().code(), failure.getMessage() + place);
            case ReplicationException.OutboxFull _ -> new ReplicationException.OutboxFull(failure.getMessage() + place);
            default -> new HandlerException(failure, place);
        };
    }

    /** Names the type of a step, and its entity if it has one. */
    static String targetOf(InPart step) {
        String part = step.part();
        String type = part.startsWith(PREFIX_OF_TYPES) ? part.substring(PREFIX_OF_TYPES.length()) : part;
        return step.key().equals(part) ? type : type + " \"" + step.key().substring(part.length() + 1) + "\"";
    }
}
