package org.uitto.entity;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Keeps two records of a {@link Table} from having the same value in this field, and serves {@code findBy}. As in SQL, a
 * record has no key if one of its fields is null or an empty {@code Optional}. The rules of {@link Unique} apply.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface UniqueKey {
    /** The further fields of the key. */
    String[] with() default {};

    /** Whether strings are compared in lower case, and in Unicode's normal form NFC, so that an accent may be a character of its own. */
    boolean ignoreCase() default false;

    /** The name of the constraint, to adopt an existing one. By default, it consists of the fields. */
    String name() default "";

    /** Raise it when one of these fields gets another kind of type, or one of their enum constants is renamed. */
    int version() default 1;
}
