package org.uitto.entity;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares a Java record or a Scala case class as a table, which makes it serializable. Its fields may have
 * {@link Indexed}, {@link UniqueKey} and {@link References}. Pass the class to {@code Tables.init} and
 * {@code Records.of}; see {@code docs/reference/tables.md}.
 *
 * {@snippet :
 * @Table
 * record Pet(@Indexed String name, @References(to = Owner.class, onDelete = CASCADE) String ownerId) {}
 * }
 *
 * <p>For a computed key, declare a {@link View} or a {@link Unique} of {@code Tables.keyOf} in a static field or in the companion object.
 * {@code @KeepEvents} retains earlier values.
 *
 * <p>The stored names of indexes and keys consist of their fields, as in {@code by.lastName.firstName}, {@code email.ignore-case} and
 * {@code ref:Pet:ownerId:Owner}. One with more than 80 characters, or with others than ASCII, is shortened and gets a hash. Renaming a
 * field with {@code @Formerly} keeps these names. The compatibility test checks the name of a table, and its versions.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Table {
    /** The {@linkplain EntityTypeKey name of its type}, which must never change. By default, the simple name of the class. */
    String value() default "";
}
