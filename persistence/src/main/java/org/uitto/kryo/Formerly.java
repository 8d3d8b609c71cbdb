package org.uitto.kryo;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the former names of a renamed or moved class, or of a renamed record component, field or enum constant, oldest first. Data
 * that was written under one of these names is read into the annotated element; without this annotation, it is rejected.
 *
 * <p>For a class, give its qualified name, or its simple name if it has not moved. The annotation also covers the nested classes. The
 * class is still written under its first name, so keep the annotation. The exception of an error reply needs it too; the caller of a
 * refused one gets a {@code ThrowableNotSerializableException}.
 *
 * <ul>
 *   <li>To merge two classes, or two constants, list both. The old class refuses a constant that replaces several.
 *   <li>If a new field or constant reuses the name of a renamed one, old data goes to the renamed one, and is refused if that loses its
 *       annotation. The old class treats the new one as unknown.
 *   <li>If two fields or constants exchange their names, annotate both. The old class refuses the new data.
 *   <li>If two fields or constants have the same former name, data from before both renames is refused.
 *   <li>If a nested class leaves a renamed class, its last name suffices while the enclosing class exists under that name. Otherwise also
 *       list the name that starts with the first name of the enclosing class.
 * </ul>
 */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.RECORD_COMPONENT, ElementType.FIELD})
public @interface Formerly {
    /** The former names. */
    String[] value();
}
