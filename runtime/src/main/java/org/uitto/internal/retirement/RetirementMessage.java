package org.uitto.internal.retirement;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** The protocol of the actor {@link #ACTOR} on each node. It belongs to protocol version 5. */
public sealed interface RetirementMessage extends NoSerializationVerificationNeeded {
    String ACTOR = "uitto-retirement";

    /**
     * Lists or deletes a node's data of an actor, or of all groups of an entity type. Reserved for operators.
     *
     * @param name that of the actor, or of the first group of the type
     */
    record Retire(GroupId name, boolean deletes, ActorRef<Report> replyTo) implements RetirementMessage {}

    /** The groups that had data, or the reason for a failure, without a final period. */
    record Report(NodeId node, List<GroupId> groups, Optional<String> error) implements RetirementMessage {}
}
