package org.uitto.recovery;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.GroupIdentity;
import org.uitto.recovery.internal.RecoveryAgent;

/** What whoever recovers a group and the {@link RecoveryAgent} of a surviving node say to each other. */
public sealed interface RecoveryMessage extends NoSerializationVerificationNeeded {
    /** What a node is to do. */
    sealed interface Order extends RecoveryMessage {
        /** Whom it is about. */
        GroupId group();

        /** Is told when it is done. */
        ActorRef<Outcome> replyTo();
    }

    /**
     * The node is to let the group begin again with its data.
     *
     * @param last the end of its log, as the operator has seen it: if it has changed, nothing is done
     * @param survivors who is to take part, this node among them, and where each is reached
     */
    record BeginAgain(GroupId group, LogPosition last, SortedMap<NodeId, String> survivors, ActorRef<Outcome> replyTo)
            implements Order {
        public BeginAgain {
            survivors = Collections.unmodifiableSortedMap(new TreeMap<>(survivors));
        }
    }

    /**
     * The node is to give up its data, and to get those of the group that has begun again.
     *
     * @param successor the identity of that group
     */
    record JoinAnew(GroupId group, GroupIdentity successor, ActorRef<Outcome> replyTo) implements Order {}

    /** The node is to say of which group its data are, so that what a recovery has left undone can be finished. */
    record Identify(GroupId group, ActorRef<Outcome> replyTo) implements Order {}

    /**
     * What came of an order.
     *
     * @param trouble why nothing was changed; empty if it is done
     * @param identity of the group as it is now; empty if that is not known
     */
    record Outcome(String trouble, Optional<GroupIdentity> identity) implements RecoveryMessage {}
}
