package org.uitto.replicated.internal.effect;

/**
 * One of several commands with which a caller works towards the single outcome of an idempotency key. Each gets that outcome once it is stored.
 * Needs protocol version 7.
 */
public interface KeyedAttempt {
    /** Marks a reply that is no outcome, and so leaves the key unused. Its command must have no effect. */
    interface Provisional {}

    /**
     * Returns the command that stands for all attempts, with the same reply-to reference. The key compares and keeps it in their place, and a
     * group with an earlier protocol version receives it instead.
     */
    Object standIn();

    /** Returns the stand-in of {@code message} if that is an attempt, or else {@code message}. */
    static Object standInFor(Object message) {
        return message instanceof KeyedAttempt attempt ? attempt.standIn() : message;
    }
}
