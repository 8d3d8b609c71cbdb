package org.uitto.entity.internal.transaction;

/** Marks the threads that run the function of a transaction, so that a command which would bypass it is refused. */
public final class TransactionScope {
    private static final ThreadLocal<Boolean> IS_INSIDE = ThreadLocal.withInitial(() -> false);

    /** Saves the lookup in a process without transactions. */
    private static volatile boolean isUsed;

    private TransactionScope() {}

    public static boolean isInside() {
        return isUsed && IS_INSIDE.get();
    }

    /** Sets whether this thread runs such a function, and returns whether it did. */
    public static boolean set(boolean isInside) {
        if (!isUsed) {
            isUsed = true;
        }
        boolean before = IS_INSIDE.get();
        IS_INSIDE.set(isInside);
        return before;
    }
}
