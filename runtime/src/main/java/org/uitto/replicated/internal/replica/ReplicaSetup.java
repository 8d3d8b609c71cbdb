package org.uitto.replicated.internal.replica;

import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.events.EventRetention;
import org.uitto.replicated.internal.state.ReplicaSettings;
import org.uitto.role.internal.AgreedVersion;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftNotice;

/**
 * What a replica is given.
 *
 * @param self this node
 * @param contactOf the contact of a node of the group
 * @param contacts those of the group's members
 * @param raft the actor that takes part in the group on behalf of the state machine it is given
 * @param raftProps how to run that actor
 * @param clock milliseconds since 1970
 * @param comparing how it compares its state with the others'
 * @param keeping whether events outlive the log
 * @param version the protocol version that the group has agreed on; must observe {@code raft}
 * @param isLeftOut whether this node is no member, or none any more: then its state says nothing
 */
public record ReplicaSetup(
        NodeId self,
        ReplicaSettings settings,
        Function<NodeId, Optional<String>> contactOf,
        Supplier<List<String>> contacts,
        Function<ActorRef<RaftNotice>, Behavior<RaftInput>> raft,
        Props raftProps,
        LongSupplier clock,
        ConsistencyCheckSetup comparing,
        EventRetention keeping,
        AgreedVersion version,
        BooleanSupplier isLeftOut) {
    /** Creates the setup for a member of a group that stays at the first protocol version. */
    public ReplicaSetup(
            NodeId self,
            ReplicaSettings settings,
            Function<NodeId, Optional<String>> contactOf,
            Supplier<List<String>> contacts,
            Function<ActorRef<RaftNotice>, Behavior<RaftInput>> raft,
            Props raftProps,
            LongSupplier clock,
            ConsistencyCheckSetup comparing,
            EventRetention keeping) {
        this(
                self,
                settings,
                contactOf,
                contacts,
                raft,
                raftProps,
                clock,
                comparing,
                keeping,
                new AgreedVersion(),
                () -> false);
    }
}
