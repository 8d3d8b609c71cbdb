package org.uitto.kryo;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the version of a class that Kryo serializes field by field. It is stored with the data; a class without this annotation has
 * version 1. Raise {@link #value} in the release that adds a migration, and {@link #oldestReadable} in the one that removes it. Data that
 * still needs the migration is then refused, even if the release in between was skipped. See {@code docs/reference/class-changes.md}.
 *
 * <p>Without a higher version, data is refused if the constructor computes another value for a field that it has. A constructor may compute
 * a field that the data lacks, and may normalize a field without using the others. Fields that a constructor has changed before protocol
 * version 9 are exempt.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface SchemaVersion {
    /** The version that the class writes; at least 1. Data of any other is reported as an old version, and states are rewritten. */
    int value();

    /** The oldest version that the class reads; from 1 to {@link #value}. */
    int oldestReadable() default 1;
}
