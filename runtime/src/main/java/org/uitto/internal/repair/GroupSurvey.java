package org.uitto.internal.repair;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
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
