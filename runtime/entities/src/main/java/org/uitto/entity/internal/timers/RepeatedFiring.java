package org.uitto.entity.internal.timers;

import org.uitto.kryo.KryoSerializable;

/**
 * The command of a repeating timer in a replicated stash. Unlike a client's command, it ends with the life of its entity.
 */
public record RepeatedFiring(Object command) implements KryoSerializable {
    /** Returns the timer's command if {@code stashed} is a firing, or else {@code stashed}. */
    public static Object unwrap(Object stashed) {
        return stashed instanceof RepeatedFiring firing ? firing.command : stashed;
    }
}
