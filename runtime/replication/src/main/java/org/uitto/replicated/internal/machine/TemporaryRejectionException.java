package org.uitto.replicated.internal.machine;

import org.uitto.replicated.internal.protocol.ErrorCode;
import org.uitto.replicated.internal.protocol.Rejection;

/** Rejects a command for a reason that is not the command's fault, and that passes. A durable message waits, and is never parked for it. */
public final class TemporaryRejectionException extends IllegalStateException {
    private static final long serialVersionUID = 1;

    private final ErrorCode code;

    public TemporaryRejectionException(String message) {
        this(ErrorCode.OTHER, message);
    }

    public TemporaryRejectionException(ErrorCode code, String message) {
        super(message);
        this.code = code;
    }

    public Rejection rejection() {
        return new Rejection(code, String.valueOf(getMessage()));
    }
}
