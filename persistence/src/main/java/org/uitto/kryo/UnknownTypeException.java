package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;

/**
 * Thrown inside Kryo for a class or enum constant that this node does not know, but a newer version of the application
 * may.
 */
final class UnknownTypeException extends KryoException {
    private static final long serialVersionUID = 1L;

    private final transient Omission omission;

    UnknownTypeException(Omission omission, String message) {
        super(message);
        this.omission = omission;
    }

    Omission omission() {
        return omission;
    }
}
