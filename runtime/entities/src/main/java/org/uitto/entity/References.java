package org.uitto.entity;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a foreign key of a {@link Table}: the text of this field is the id of a record, its parent. A write that would
 * leave it without that parent fails with {@link org.uitto.replicated.ReplicationException.BrokenReference}. It includes
 * {@link Indexed}, and needs protocol version 9, and both tables in one shared log.
 *
 * <p>The field is a {@code String}, a whole number or a {@code UUID}, or an {@code Optional} or a {@code Set} of these. Null
 * refers to nothing. The id must fit into a {@link Key}.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface References {
    /** The effect of a parent's {@code delete} on its children. */
    enum OnDelete {
        /** Refuses the transaction if a child remains at its end, like SQL's deferred {@code NO ACTION}. */
        RESTRICT,

        /** Deletes them. A child whose set has other parents is deleted too. */
        CASCADE,

        /** Empties the field, like SQL's {@code SET NULL}, or removes the element of a set. */
        CLEAR
    }

    /** The table of the parents. */
    Class<?> to();

    /** The effect of a parent's {@code delete}. */
    OnDelete onDelete() default OnDelete.RESTRICT;
}
