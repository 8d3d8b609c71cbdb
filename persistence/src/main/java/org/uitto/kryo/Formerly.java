package org.uitto.kryo;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the former names of a renamed record component, field or enum constant. Data that was written under one of
 * these names is read into the annotated element. Without this annotation, a renamed component is rejected.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Formerly {
    /** The former names. */
    String[] value();
}
