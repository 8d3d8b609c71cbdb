package org.uitto.replicated.internal.idempotency;

import org.uitto.replicated.internal.effect.KeyedCommand;

/**
 * Turns the hashes of a command into those that its key stores. The salt includes the idempotency key, which no row has, so a
 * guess of the command can be checked only together with a guess of that.
 */
@FunctionalInterface
interface Salt {
    /** That of the rows before protocol version 9. */
    Salt NONE = hash -> hash;

    long apply(long hash);

    /** Returns the salt of one use of a key. Stored rows depend on it. */
    static Salt of(String key, long expiresAtMillis) {
        return hash -> KeyedCommand.hashOfFingerprint(hash + " " + expiresAtMillis + " " + key);
    }
}
