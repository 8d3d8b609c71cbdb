package org.uitto.internal.retirement;

import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** The protocol of the actor {@link #ACTOR} on each node. */
public sealed interface RetirementMessage extends NoSerializationVerificationNeeded {
    String ACTOR = "uitto-retirement";

    /** The steps of a retirement. Each starts when all nodes have completed the previous one. */
    enum Step {
        LIST,
        /** Appends a marker to each log, with which no replica starts. */
        MARK,
        /** Deletes everything but the markers. */
        DELETE,
        /** Deletes the markers, after the other groups have forgotten the type or actor. */
        UNMARK
    }

    /**
     * Runs a step on a node's data of an actor, or of all groups of an entity type. Reserved for operators.
     *
     * @param name that of the actor, or of the first group of the type
     */
    record Retire(GroupId name, Step step, ActorRef<Report> replyTo) implements RetirementMessage {}

    /** The groups that had data, or the reason for a failure, without a final period. */
    record Report(NodeId node, List<GroupId> groups, Optional<String> error) implements RetirementMessage {}
}
