package org.uitto.replicated;

/**
 * Marks the commands of an operation that needs several, such as a read and a conditional write, and has one {@linkplain IdempotentRef idempotency
 * key}. The key stores the first reply that is not {@link Provisional}, and every later attempt gets that.
 */
public interface KeyedAttempt {
    /** Marks a reply that leaves the key unused, unless its command has stored events or messages. */
    interface Provisional {}

    /**
     * Returns the command that stands for all attempts, with the same reply-to reference. The key compares it in their place, and a
     * group with an earlier protocol version receives it instead.
     */
    Object standIn();
}
