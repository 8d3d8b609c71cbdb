package org.uitto.samples.redis.commands;

import org.uitto.samples.redis.types.DatabaseKey;
import org.uitto.samples.redis.types.Keyspace;

/**
 * The node that executes commands for the first time: its limits, and its observers. The defaults impose no limit and observe
 * nothing.
 */
public interface Environment {
    Environment DEFAULT = new Environment() {};

    /** Returns false for the replay of an event that does not rely on protocol version 3. */
    default boolean isVersion3() {
        return true;
    }

    /** Returns whether the keys are spread over several groups. */
    default boolean isSharded() {
        return false;
    }

    /** Returns whether {@code state} has reached the memory limit. */
    default boolean isFull(Keyspace state) {
        return false;
    }

    /** Returns the subscriptions that the nodes have reported. */
    default SubscriptionRegistry subscriptions() {
        return new SubscriptionRegistry();
    }

    /** Reports that a key was written in a way that {@code WATCH} detects, by the change with this number. */
    default void onWritten(DatabaseKey key, long change) {}

    /** Reports that two databases were exchanged, which resulted in {@code state}. */
    default void onSwapped(int one, int other, Keyspace state) {}

    /** Reports that a command has read a key, or has not found it. */
    default void onLookup(boolean isHit) {}

    /** Reports that an expired key was removed or replaced. */
    default void onExpired() {}
}
