package org.uitto.recovery;

import java.util.BitSet;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.GroupId;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;

/** Forbids the node's replica to serve {@code slices}, until the node restarts. */
record Fence(GroupId group, BitSet slices, ActorRef<Outcome> replyTo) implements Order {
    @Override
    public Optional<BitSet> fencedSlices() {
        return Optional.of(slices);
    }
}
