package org.uitto.kryo.internal.release;

import com.esotericsoftware.kryo.KryoException;

/**
 * Thrown inside Kryo for a class or enum constant that this node does not know, but a newer version of the application
 * may.
 */
public final class UnknownTypeException extends KryoException {
    private static final long serialVersionUID = 1L;

    private final transient Omission omission;

    public UnknownTypeException(Omission omission, String message) {
        super(message);
        this.omission = omission;
    }

    /** The message names the cause, and a rollback may refuse millions of values. */
    @Override
    public synchronized Throwable fillInStackTrace() {
        return this;
    }

    public Omission omission() {
        return omission;
    }
}
