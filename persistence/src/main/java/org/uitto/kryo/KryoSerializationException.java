package org.uitto.kryo;

import java.io.NotSerializableException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when an object cannot be serialized or deserialized. The message names the object, the location in it, and the
 * remedy.
 */
public abstract sealed class KryoSerializationException extends NotSerializableException
        permits UnregisteredClassException, UnwritableObjectException, UnreadableBytesException {
    private static final long serialVersionUID = 1L;

    KryoSerializationException(String message, @Nullable Throwable cause) {
        super(message);
        if (cause != null) {
            initCause(cause);
        }
    }
}
