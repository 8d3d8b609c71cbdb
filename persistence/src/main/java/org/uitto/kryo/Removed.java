package org.uitto.kryo;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the names of components or fields that were permanently removed from a class. Their stored values are
 * skipped silently: they are treated neither as renamed nor as data of a newer version of the application. The names
 * must not be reused.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Removed {
    /** The removed names. */
    String[] value();

    /**
     * Those of the removed names from which no other field was ever filled. Data that is older than an added field is then read with that
     * field's default, instead of being refused because a migration may be missing.
     */
    String[] withoutMigration() default {};
}
