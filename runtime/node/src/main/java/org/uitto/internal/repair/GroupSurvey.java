package org.uitto.internal.repair;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.internal.GroupPlacement;
import org.uitto.internal.registry.ReplicaSummary;
import org.uitto.internal.registry.ReplicaSummary.Phase;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/** The replicas of one group on the responsive nodes. */
final class GroupSurvey {
    final GroupId id;

    /** The nodes whose replica is running, members or not. */
    final Set<NodeId> hosts = new HashSet<>();

    /** The nodes whose replica has halted or is loading its log, members or not. */
    final Set<NodeId> unavailable = new HashSet<>();

    Optional<NodeId> leader = Optional.empty();

    /** The leader's configuration. */
    Configuration configuration = Configuration.UNKNOWN;

    boolean mayHaveLog;
    boolean isSplitting;

    /** Whether an initial member knows that no silent node has a log. */
    boolean isNew;

    private long term;

    private GroupSurvey(GroupId id) {
        this.id = id;
    }

    /** Returns the groups that the nodes have reported, sorted by name. */
    static List<GroupSurvey> of(Map<NodeId, List<ReplicaSummary>> replicas) {
        Map<GroupId, GroupSurvey> groups = new TreeMap<>();
        replicas.forEach((node, all) -> all.forEach(replica ->
                groups.computeIfAbsent(replica.group(), GroupSurvey::new).add(node, replica)));
        return List.copyOf(groups.values());
    }

    private void add(NodeId node, ReplicaSummary replica) {
        isNew |= replica.isNew();
        isSplitting |= replica.phase() == Phase.SPLITTING;
        mayHaveLog |= replica.phase() == Phase.HAS_LOG || replica.phase() == Phase.UNAVAILABLE;
        if (replica.phase() == Phase.HAS_LOG || replica.phase() == Phase.EMPTY) {
            hosts.add(node);
        } else if (replica.phase() == Phase.UNAVAILABLE) {
            unavailable.add(node);
        }
        if (replica.led().isPresent() && replica.term() > term) {
            term = replica.term();
            leader = Optional.of(node);
            configuration = replica.led().get();
        }
    }

    /** Returns the voters after a change in progress. */
    SortedSet<NodeId> voters() {
        return configuration.target().isEmpty() ? configuration.voters() : configuration.target();
    }

    /** Returns the planner's view, in which only the {@code accepting} nodes can get a replica. */
    GroupPlacement placement(boolean isMovable, Set<NodeId> accepting) {
        Set<NodeId> eligible = new HashSet<>(hosts);
        Set<NodeId> learners = configuration.learners();
        eligible.removeIf(node -> !voters().contains(node) && (!accepting.contains(node) || learners.contains(node)));
        return new GroupPlacement(voters(), leader.filter(_ -> isMovable), eligible);
    }

    /** Returns the move to {@code after}, which also removes the learners among {@code drained}. It transfers leadership only to a new replica. */
    Move moveTo(GroupPlacement after, List<NodeHealth> nodes, Set<NodeId> drained) {
        NavigableMap<NodeId, String> coming = new TreeMap<>();
        nodes.stream()
                .filter(node -> after.voters().contains(node.id()) && !voters().contains(node.id()))
                .forEach(node -> coming.put(node.id(), node.record().address()));
        NavigableSet<NodeId> leaving = new TreeSet<>(voters());
        configuration.learners().stream().filter(drained::contains).forEach(leaving::add);
        leaving.removeAll(after.voters());
        return new Move(id.value(), voters(), coming, leaving, after.leader().filter(coming::containsKey));
    }

    boolean hasUnavailableVoter(NodeId node) {
        return unavailable.contains(node) && voters().contains(node);
    }

    boolean isChanging() {
        return configuration.isJoint() || !configuration.target().isEmpty();
    }

    boolean hasLostItsLeader() {
        return mayHaveLog && leader.isEmpty();
    }
}
