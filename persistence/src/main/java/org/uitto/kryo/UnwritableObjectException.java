package org.uitto.kryo;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a registered object cannot be serialized: it is too large, too deeply nested or cyclic, or one of its
 * methods throws.
 */
public final class UnwritableObjectException extends KryoSerializationException {
    private static final long serialVersionUID = 1L;

    UnwritableObjectException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
