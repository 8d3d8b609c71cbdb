package org.uitto.entity;

import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * A field of a {@link Table}, given as the reference to its accessor, such as {@code Pet::ownerId}. A lambda is refused.
 * Scala uses {@code Tables.field}.
 *
 * @param <T> the record class
 */
@FunctionalInterface
public interface Field<T> extends Serializable {
    /** Returns the value of the field. */
    @Nullable
    Object of(T record);
}
