package org.uitto.internal.registry;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.Props;
import org.uitto.balance.NodesStatus;
import org.uitto.internal.registry.RegistryMessage.NodeState;
import org.uitto.internal.registry.ReplicaSummary.Phase;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/**
 * The groups that an initial member has seen on the other nodes, from which it can tell that a silent node does not have a group.
 *
 * <p>A node that has listed its groups can get another one in two ways. The group existed, and then some node has listed it. Or it is
 * bootstrapped later, which needs every initial member, and so this node. Only the node monitor changes an inventory; any thread may read it.
 */
public final class GroupInventory {
    /**
     * The stored part.
     *
     * @param initialVersion the version of the initial members up to which this node has been one of them without a gap
     * @param nodes those that have listed all their groups during that time
     */
    record Listing(long initialVersion, List<NodeId> nodes, List<GroupId> groups) implements RegistryMessage {
        static final Listing EMPTY = new Listing(0, List.of(), List.of());
    }

    private record Listed(NodeState state, Set<GroupId> groups, boolean isComplete) {}

    private final NodeRegistry registry;
    private final Map<NodeId, Listed> listed = new HashMap<>();
    private final Set<NodeId> asking = new HashSet<>();
    private Consumer<Listing> store = _ -> {};
    private long initialVersion;
    private final Set<NodeId> nodes = new TreeSet<>();
    private final Set<GroupId> groups = new TreeSet<>();
    private boolean isOpen;
    private boolean isLoaded;
    private boolean isChanged;

    GroupInventory(NodeRegistry registry) {
        this.registry = registry;
    }

    synchronized void onLoaded(Listing stored, Consumer<Listing> save) {
        store = save;
        isChanged = isLoaded; // The store has restarted, perhaps after a failed write.
        if (!isLoaded) {
            isLoaded = true;
            initialVersion = stored.initialVersion();
            nodes.addAll(stored.nodes());
            groups.addAll(stored.groups());
        }
    }

    /**
     * Returns whether the node at {@code address} cannot have {@code group}. A node that reaches no majority does not know, because the
     * others may have replaced it as an initial member.
     */
    public synchronized boolean excludes(String address, GroupId group) {
        List<NodeRecord> found = registry.value()
                .current()
                .filter(node -> node.address().equals(address))
                .toList();
        return !found.isEmpty() && found.stream().allMatch(node -> nodes.contains(node.id())) && isUnseen(group);
    }

    /** Returns the groups that other nodes have listed, and that match {@code filter}. */
    public synchronized List<GroupId> groups(Predicate<GroupId> filter) {
        return groups.stream().filter(filter).toList();
    }

    /** Returns whether no other node can have {@code group}. */
    public synchronized boolean excludesAll(NodeId self, GroupId group) {
        return isUnseen(group) && othersThan(self).allMatch(nodes::contains);
    }

    private boolean isUnseen(GroupId group) {
        if (nodes.isEmpty()
                || groups.contains(group)
                || initialVersion != registry.value().initial().version()) {
            return false;
        }
        List<NodesStatus.Node> all = registry.status().map(NodesStatus::nodes).orElse(List.of());
        return 2 * all.stream().filter(NodesStatus.Node::isResponsive).count() > all.size();
    }

    private Stream<NodeId> othersThan(NodeId self) {
        return registry.value().current().map(NodeRecord::id).filter(node -> !node.equals(self));
    }

    /** Starts to load the inventory, once this node is an initial member of a cluster that has further nodes. */
    public synchronized void openIfNeeded(NodeId self, Consumer<Props> spawn) {
        if (!isOpen && isNeeded(self)) {
            isOpen = true;
            spawn.accept(GroupInventoryStore.props(self, this));
        }
    }

    /**
     * Asks the nodes whose replicas have changed, and stores the findings of the previous round.
     *
     * @param responsive the states of the nodes that reply
     * @param monitor runs a task in the node monitor
     */
    public synchronized void onRound(
            NodeId self, Map<NodeId, NodeState> responsive, RegistryClient client, Executor monitor) {
        Registry known = registry.value();
        boolean isInitial = known.isInitialMember(self);
        long version = known.initial().version();
        if (!isLoaded || version < initialVersion) {
            return;
        } else if (!isInitial || version > initialVersion + 1) {
            isChanged |= !nodes.isEmpty();
            nodes.clear();
            listed.clear();
        }
        isChanged |= version != initialVersion && !nodes.isEmpty();
        initialVersion = version;
        if (isNeeded(self)) {
            known.current()
                    .filter(node -> !node.id().equals(self))
                    .forEach(node -> Optional.ofNullable(responsive.get(node.id()))
                            .ifPresent(state -> askIfChanged(node, state, client, monitor)));
            dropWhatIsGone(self, responsive);
        }
        if (isChanged) {
            isChanged = false;
            store.accept(new Listing(initialVersion, List.copyOf(nodes), List.copyOf(groups)));
        }
    }

    private boolean isNeeded(NodeId self) {
        Registry known = registry.value();
        return known.isInitialMember(self) && !othersThan(self).allMatch(known::isInitialMember);
    }

    private boolean isUpToDate(NodeId node, Optional<NodeState> state) {
        return state.isPresent()
                && state.equals(Optional.ofNullable(listed.get(node)).map(Listed::state));
    }

    /** The journal is asked first, so that a group that starts meanwhile is in one of the two lists. */
    private void askIfChanged(NodeRecord node, NodeState state, RegistryClient client, Executor monitor) {
        if (!isUpToDate(node.id(), Optional.of(state)) && asking.add(node.id())) {
            long version = initialVersion;
            var _ = client.unstartedGroups(node.address())
                    .thenCompose(stored -> client.replicas(node.address(), Optional.empty())
                            .thenAcceptAsync(
                                    replicas -> onListed(node.id(), state, stored, replicas, version), monitor))
                    .whenCompleteAsync((_, _) -> onFinished(node.id()), monitor);
        }
    }

    private synchronized void onFinished(NodeId node) {
        asking.remove(node);
    }

    /** A replica that is loading may have a log or none, so the list of its node is not complete. */
    private synchronized void onListed(
            NodeId node, NodeState state, Optional<List<GroupId>> stored, List<ReplicaSummary> replicas, long version) {
        Set<GroupId> found = new HashSet<>(stored.orElse(List.of()));
        replicas.stream()
                .filter(replica -> replica.phase() == Phase.HAS_LOG)
                .forEach(replica -> found.add(replica.group()));
        isChanged |= groups.addAll(found);
        if (version != initialVersion) {
            return;
        }
        boolean isComplete =
                stored.isPresent() && replicas.stream().noneMatch(replica -> replica.phase() == Phase.UNAVAILABLE);
        listed.put(node, new Listed(state, found, isComplete));
        isChanged |= isComplete && nodes.add(node);
    }

    /** Forgets retired types and forgotten nodes, when all nodes have listed what they have now. */
    private void dropWhatIsGone(NodeId self, Map<NodeId, NodeState> responsive) {
        List<NodeId> others = othersThan(self).toList();
        if (others.stream().allMatch(node -> isUpToDate(node, Optional.ofNullable(responsive.get(node))))) {
            listed.keySet().retainAll(others);
            if (listed.values().stream().allMatch(Listed::isComplete)) {
                Set<GroupId> existing = new HashSet<>();
                listed.values().forEach(node -> existing.addAll(node.groups()));
                isChanged |= groups.retainAll(existing);
                isChanged |= nodes.retainAll(others);
            }
        }
    }
}
