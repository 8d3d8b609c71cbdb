package org.uitto.kryo;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares that no other field was ever filled from these ones, which are usually {@link Removed}. Data that is older than an added field is then read with
 * that field's default, instead of being refused because a migration may be missing. A class whose migration is rolled back needs it too.
 *
 * <p>During a rollout, a node that removes a field next to a newer one stays unready until all members are updated, unless it has this
 * annotation or {@link SchemaVersion#oldestReadable}, or has seen the migration change a value.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface NotMigrated {
    /** The names of the fields. */
    String[] value();
}
