package org.uitto.replicated.internal.effect;

import java.util.Objects;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.internal.StructuralChecksum;

/**
 * A command with an idempotency key.
 *
 * @param fingerprint a checksum of {@code message} without its actor references. The caller computes it, because serialization may change a value
 */
public record KeyedCommand(String key, long fingerprint, Object message) implements KryoSerializable {
    public static KeyedCommand of(String key, Object message) {
        return new KeyedCommand(key, StructuralChecksum.ofCommand(message), Objects.requireNonNull(message, "command"));
    }

    /** Returns {@code command} without its key, if it has one. */
    public static Object unwrap(Object command) {
        return command instanceof KeyedCommand keyed ? keyed.message : command;
    }
}
