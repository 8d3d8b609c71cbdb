package org.uitto.replicated.internal.behavior;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import org.uitto.failure.internal.ApplicationExceptionPolicy;

/** Calls {@code org.uitto.entity.Deletable}. That interface belongs to a layer above this one, so it is loaded by name. */
final class FinalStates {
    private static final Class<?> DELETABLE;
    private static final MethodHandle IS_DELETED;

    static {
        try {
            DELETABLE = Class.forName("org.uitto.entity.Deletable");
            IS_DELETED = MethodHandles.publicLookup()
                    .findVirtual(DELETABLE, "isDeleted", MethodType.methodType(boolean.class, Object.class))
                    .asType(MethodType.methodType(boolean.class, Object.class, Object.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(
                    "Cannot load Uitto's entities. Depend on uitto-runtime, which includes uitto-entities.", e);
        }
    }

    private FinalStates() {}

    static boolean isDeletable(Object behavior) {
        return DELETABLE.isInstance(behavior);
    }

    /** Returns whether a {@linkplain #isDeletable deletable} behavior calls {@code state} deleted, or throws what the behavior throws. */
    @SuppressWarnings("unchecked") // Scala code throws checked exceptions too.
    static <E extends Throwable> boolean isDeleted(Object behavior, Object state) throws E {
        try {
            return (boolean) IS_DELETED.invokeExact(behavior, state);
        } catch (Throwable e) {
            throw (E) ApplicationExceptionPolicy.contain(e);
        }
    }
}
