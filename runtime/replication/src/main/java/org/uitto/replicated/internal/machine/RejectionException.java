package org.uitto.replicated.internal.machine;

import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/** Rejects a command or a read for an expected reason, which is not logged. */
public final class RejectionException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    public RejectionException(Rejection reason) {
        super(reason.message());
        this.code = reason.code();
    }

    public Rejection rejection() {
        return new Rejection(code, String.valueOf(getMessage()));
    }

    /** Returns the exception that a proxy would report, for a test kit without one. */
    public ReplicationException forCaller() {
        String text = rejection().message();
        return switch (code) {
            case DUPLICATE_KEY -> new ReplicationException.DuplicateKey(text, Rejection.constraintIn(text));
            case BROKEN_REFERENCE -> new ReplicationException.BrokenReference(text, Rejection.constraintIn(text));
            default -> new ReplicationException.Rejected(text);
        };
    }
}
