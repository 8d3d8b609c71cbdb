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
 * without that field, instead of refusing them. The classes in a removed field need not exist anymore, unless they
 * have a hand-written serializer.
 *
 * <p>With Jackson, annotate the class of the value itself. A declaration has no effect in a class that nodes cannot find, on a superclass
 * without {@code @JsonTypeInfo}, or in {@code @JsonIgnoreProperties} on a property or a builder. Neither has an alias in a
 * {@code @JsonUnwrapped} value with a prefix. Subtypes that Jackson finds by deduction or a custom resolver are recorded by their class names, so
 * renaming or deleting one needs a {@code JacksonMigration}. So does the removal of {@code @JsonTypeInfo}.
 *
 * <p>An unknown Jackson property needs no declaration while it has its default. That of a builder or a Scala constructor counts as a value,
 * unless it is 0, {@code false} or empty. In data from Uitto 0.8, these and {@code null} always count as the default. An unknown property
 * only causes a warning in data from 0.5 or earlier. It is not noticed in a reply that bypasses the proxy on its way to a process of 0.8, or
 * inside another of Pekko's wrappers than an optional value or a {@code StatusReply}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Removed {
    /** The removed names. */
    String[] value();
}
