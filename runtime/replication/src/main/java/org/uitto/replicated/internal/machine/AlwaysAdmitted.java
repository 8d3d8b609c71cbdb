package org.uitto.replicated.internal.machine;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.uitto.kryo.internal.ClassModel;
import org.uitto.replicated.internal.protocol.ReplyTargets;

/**
 * Marks the commands that overload must not refuse: those of durable messages, of leases and of operators. Their senders
 * have only a few of them in flight. It also applies to subtypes. An interface would become part of the public API.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface AlwaysAdmitted {
    /** Finds the annotation. Thread-safe. */
    final class Check {
        private static final ClassValue<Boolean> IS_MARKED = new ClassValue<>() {
            @Override
            protected Boolean computeValue(Class<?> type) {
                return type.isAnnotationPresent(AlwaysAdmitted.class)
                        || ClassModel.supertypesOf(type).anyMatch(this::get);
            }
        };

        private Check() {}

        /** Returns whether a command is marked, within any envelope. */
        public static boolean appliesTo(Object command) {
            return IS_MARKED.get(ReplyTargets.unwrap(command).getClass());
        }
    }
}
