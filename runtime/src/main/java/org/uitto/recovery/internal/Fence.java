package org.uitto.recovery.internal;

import java.util.BitSet;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.GroupId;
import org.uitto.recovery.RecoveryMessage.Order;
import org.uitto.recovery.RecoveryMessage.Outcome;

/** Forbids the node's replica to serve {@code slices}, until the node restarts. The node must support protocol version 4. */
public record Fence(GroupId group, BitSet slices, ActorRef<Outcome> replyTo) implements Order {}
