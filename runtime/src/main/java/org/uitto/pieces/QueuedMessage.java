package org.uitto.pieces;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A message that waits for its turn.
 *
 * @param to an actor of another system
 * @param name what is under way to that actor under this name need not be sent again; below 0 if nothing is said of it
 * @param isUrgent whether a whole group waits for it
 */
record QueuedMessage(ActorRef<Object> to, Object message, int lengthBytes, long name, boolean isUrgent)
        implements NoSerializationVerificationNeeded {
    /** Whether it may get lost for want of room. Who gives names sends a few at a time, and nothing else before these are there. */
    boolean isExpendable() {
        return name < 0;
    }

    boolean isRepeatedBy(QueuedMessage later) {
        return name == later.name && to.equals(later.to);
    }
}
