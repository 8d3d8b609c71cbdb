package org.uitto.kryo;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the names of components or fields that were permanently removed from a class. Their stored values are
 * skipped silently: they are treated neither as renamed nor as data of a newer version of the application. The names
 * must not be reused.
 *
 * <p>A class may also list a field that it still has. It then reads the default value in the data of a release
 * without that field, instead of refusing them.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Removed {
    /** The removed names. */
    String[] value();
}
