package org.uitto.internal.admin;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;

/** Asks a node for its setting {@code uitto.cluster}. */
public record GetClusterName(ActorRef<String> replyTo) implements KryoSerializable, NoSerializationVerificationNeeded {
    public static final String ACTOR = "uitto-cluster-name";
}
