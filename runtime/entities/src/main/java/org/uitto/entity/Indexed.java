package org.uitto.entity;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Orders the records of a {@link Table} by this field, for {@code query} and {@code listBy}. The field is a
 * {@linkplain Key part of a key}, or a collection of these, which has a row for each element.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Indexed {
    /** The fields that order the records with equal values. */
    String[] then() default {};

    /** Raise it when one of these fields gets another kind of type, or one of their enum constants is renamed. */
    int version() default 1;
}
