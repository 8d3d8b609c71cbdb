package org.uitto.replicated;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Decides whether the events of a behavior stay readable after a snapshot has replaced them. Projections that start later, rebuilds and
 * exports need them; keeping them writes each event twice.
 *
 * <p>By default, entities with their own events keep them, and {@code @KeepEvents(false)} opts out. Records, durable states without a tag, and
 * single actors other than an {@link EventSourcedBehavior} need the annotation to keep theirs. It overrides {@code uitto.events.keep}, except
 * that a duration there still limits how long they are kept.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface KeepEvents {
    /** Returns false to discard the events. */
    boolean value() default true;
}
