package org.uitto.kryo.internal;

/**
 * A scope in which the current thread serializes values for a checksum, so that equal values must have equal bytes in
 * every JVM. Outside of it, a registered library hash table is written with its hash codes, as version 0.2 expects.
 */
public final class CanonicalForm {
    private static final ScopedValue<Boolean> IS_ACTIVE = ScopedValue.newInstance();

    private CanonicalForm() {}

    /** Runs {@code write} in this scope. Its bytes must not be stored or sent. */
    public static <T, E extends Exception> T of(ScopedValue.CallableOp<T, E> write) throws E {
        return ScopedValue.where(IS_ACTIVE, true).call(write);
    }

    /** Returns whether the current thread is in this scope. */
    public static boolean isActive() {
        return IS_ACTIVE.isBound();
    }
}
