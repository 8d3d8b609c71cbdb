package org.uitto;

import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.internal.hosting.ReplicaDefinition;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.internal.behavior.StoredFormAdapter;

/**
 * The definition of a replicated actor, passed to {@link Raft#start}: its name and a factory for its behavior.
 *
 * @param <Command> the actor's command type
 */
public final class ReplicatedActor<Command> {
    private final GroupId group;
    private final Supplier<? extends ReplicatedBehavior<Command, ?, ?>> factory;
    private final Set<NodeId> members;
    private final Optional<NodeId> preferredNode;
    private final OptionalInt leaderIndex;
    private final Optional<Map<String, String>> addresses;

    private ReplicatedActor(
            GroupId group,
            Supplier<? extends ReplicatedBehavior<Command, ?, ?>> factory,
            Set<NodeId> members,
            Optional<NodeId> preferredNode,
            OptionalInt leaderIndex,
            Optional<Map<String, String>> addresses) {
        this.group = group;
        this.factory = factory;
        this.members = Set.copyOf(members);
        this.preferredNode = preferredNode;
        this.leaderIndex = leaderIndex;
        this.addresses = addresses;
    }

    /**
     * Defines a replicated actor.
     *
     * @param name 1 to 100 letters, digits, dots, dashes or underscores. It identifies the stored data, so it must be
     *     the same on every node and must never change
     * @param factory creates a new behavior each time a replica starts
     * @throws IllegalArgumentException if the name is invalid
     */
    public static <Command> ReplicatedActor<Command> of(
            String name, Supplier<? extends ReplicatedBehavior<Command, ?, ?>> factory) {
        return new ReplicatedActor<>(
                new GroupId(name),
                () -> StoredFormAdapter.requireStandalone(factory.get()),
                Set.of(),
                Optional.empty(),
                OptionalInt.empty(),
                Optional.empty());
    }

    /**
     * Returns a copy that bootstraps its group with these nodes instead of all of {@code uitto.members}. Must be the
     * same on every node. Applies only to bootstrap; afterwards the group's own configuration determines its members.
     *
     * @param nodes ids from {@code uitto.members}; at least one
     * @throws IllegalArgumentException if {@code nodes} is empty or contains an invalid id
     */
    public ReplicatedActor<Command> withInitialMembers(String... nodes) {
        if (nodes.length == 0) {
            throw new IllegalArgumentException(
                    "withInitialMembers was called without nodes. Specify at least one of the nodes in uitto.members");
        }
        return new ReplicatedActor<>(
                group,
                factory,
                Arrays.stream(nodes).map(NodeId::new).collect(Collectors.toSet()),
                preferredNode,
                leaderIndex,
                addresses);
    }

    /**
     * Returns a copy with {@code node} as its preferred leader. Another leader transfers leadership to that node once
     * it has been eligible for {@code uitto.leaders.settle-after}. Must be the same on every node.
     *
     * @throws IllegalArgumentException if {@code node} is not a valid node id
     */
    public ReplicatedActor<Command> withPreferredNode(String node) {
        return new ReplicatedActor<>(group, factory, members, Optional.of(new NodeId(node)), leaderIndex, addresses);
    }

    /**
     * Returns a copy whose leader is assigned round-robin among the voters, in the order of their ids, unless it has a
     * preferred node. Used for sets of actors that should have different leaders.
     *
     * @param turn the actor's index in the set; the same on every node
     * @hidden
     */
    @InternalApi
    public ReplicatedActor<Command> withLeaderInTurn(int turn) {
        return new ReplicatedActor<>(group, factory, members, preferredNode, OptionalInt.of(turn), addresses);
    }

    /**
     * Returns a copy that is bootstrapped by these nodes, whatever the settings list. All other nodes can only join it.
     *
     * @param byNode the address of each initial member, by node id; empty if the group already exists
     * @hidden
     */
    @InternalApi
    public ReplicatedActor<Command> withInitialAddresses(Map<String, String> byNode) {
        return new ReplicatedActor<>(
                group, factory, members, preferredNode, leaderIndex, Optional.of(Map.copyOf(byNode)));
    }

    /**
     * Returns what a node needs to start a replica. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public ReplicaDefinition definition() {
        return new ReplicaDefinition(group, factory, members, preferredNode, leaderIndex, addresses);
    }
}
