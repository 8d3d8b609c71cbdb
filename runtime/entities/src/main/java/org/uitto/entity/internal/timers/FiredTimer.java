package org.uitto.entity.internal.timers;

/**
 * Stands for the command of a one-time timer in a stash. Such a timer fires until the state removes it, so a stash has it only once, and
 * it is handled only if the state still declares it.
 */
public record FiredTimer(long keyHash) {
    /** Returns the number that replaces the hash among the stored deadlines while the timer is stashed. */
    public static long marked(long keyHash) {
        return ~keyHash;
    }

    /** Returns whether the first of a timer's two stored numbers is that of this timer. */
    boolean isStoredAs(long number) {
        return number == keyHash || number == marked(keyHash);
    }

    /** Returns a copy of the deadlines {@code times} that tells whether this timer is stashed. */
    public long[] recordIn(long[] times, boolean isStashed) {
        long[] next = times.clone();
        for (int i = 0; i < next.length; i += 2) {
            if (isStoredAs(next[i])) {
                next[i] = isStashed ? marked(keyHash) : keyHash;
            }
        }
        return next;
    }
}
