package org.uitto.replicated.internal.copy;

import org.jspecify.annotations.Nullable;
import org.uitto.kryo.internal.FieldModel;

/**
 * The location of mutable objects in a value.
 *
 * @param holder the nearest field that holds them, directly or in a collection; null if there is none
 * @param type their class
 */
public record FieldLocation(@Nullable FieldModel holder, Class<?> type) {
    @Override
    public String toString() {
        return holder == null ? type.getTypeName() : holder + " (" + type.getSimpleName() + ")";
    }
}
