package org.uitto.replicated.internal.part;

/** Marks the threads that run the function of a transaction, so that a command which would bypass it is refused. */
public final class TransactionScope {
    private static final ThreadLocal<Boolean> IS_INSIDE = ThreadLocal.withInitial(() -> false);

    /** Saves the lookup in a process without transactions. */
    private static volatile boolean isUsed;

    private TransactionScope() {}

    public static boolean isInside() {
        return isUsed && IS_INSIDE.get();
    }

    /** Refuses a command for {@code receiver} inside the function of a transaction. */
    public static void requireOutside(Object receiver) {
        if (isInside()) {
            throw new IllegalStateException(
                    "A command for " + receiver
                            + " would bypass the transaction, and be repeated with each attempt. Use the methods of tx, or send it after the transaction.");
        }
    }

    /** Sets whether this thread runs such a function, and returns whether it did. */
    public static boolean set(boolean isInside) {
        if (isInside && !isUsed) {
            isUsed = true;
        }
        boolean before = IS_INSIDE.get();
        IS_INSIDE.set(isInside);
        return before;
    }
}
