package org.uitto.kryo;

import com.esotericsoftware.kryo.KryoException;

/** Thrown inside Kryo on meeting a class or a constant that this node doesn't know, and a newer version of the application may. */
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
