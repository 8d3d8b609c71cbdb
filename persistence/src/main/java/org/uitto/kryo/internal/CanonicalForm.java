package org.uitto.kryo.internal;

/**
 * A scope in which the current thread serializes values for a checksum, so that equal values must have equal bytes in
 * every JVM. Outside of it, a registered library hash table is written with its hash codes, as version 0.2 expects.
 */
public final class CanonicalForm {
    private static final ThreadLocal<Boolean> IS_ACTIVE = ThreadLocal.withInitial(() -> false);

    /** Serializes a value and computes a result from its bytes. */
    public interface Write<T, E extends Exception> {
        /** Returns the result. The bytes must not be stored or sent. */
        T run() throws E;
    }

    private CanonicalForm() {}

    /** Runs {@code write} in this scope. Calls must not be nested. */
    public static <T, E extends Exception> T of(Write<T, E> write) throws E {
        IS_ACTIVE.set(true);
        try {
            return write.run();
        } finally {
            IS_ACTIVE.remove();
        }
    }

    /** Returns whether the current thread is in this scope. */
    public static boolean isActive() {
        return IS_ACTIVE.get();
    }
}
