package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.role.PeerStatus;
import org.uitto.tools.operations.ClusterView.Replica;

/**
 * The activity and health of a group, derived from two samples of its cluster.
 *
 * @param writesPerSecond the commit rate between the samples, if the group had a leader in both
 * @param slowest the follower with the greatest lag, according to the leader
 * @param problems a short description of each problem
 */
record GroupRates(
        GroupId group,
        Optional<Replica> leader,
        Optional<Long> writesPerSecond,
        Optional<PeerStatus> slowest,
        List<String> problems) {
    static List<GroupRates> of(TimestampedClusterView now, TimestampedClusterView before) {
        List<GroupRates> all = new ArrayList<>();
        for (GroupId group : now.view().groups()) {
            Optional<Replica> leader = now.view().leader(group);
            Set<NodeId> unresponsive = now.view().unresponsiveMembers(group);
            all.add(new GroupRates(
                    group,
                    leader,
                    leader.flatMap(found -> writesPerSecond(found, now, before)),
                    leader.flatMap(found -> slowest(found, unresponsive)),
                    problems(now.view(), group, leader, unresponsive)));
        }
        return all;
    }

    /** Uses leaders only: a replica that has just started does not know its commit index yet. */
    private static Optional<Long> writesPerSecond(
            Replica leader, TimestampedClusterView now, TimestampedClusterView before) {
        return before.view().leader(leader.group()).flatMap(earlier -> {
            double seconds = (now.nanosOf(leader) - before.nanosOf(earlier)) / 1e9;
            long written = leader.status().group().commitIndex()
                    - earlier.status().group().commitIndex();
            return seconds > 0 ? Optional.of(Math.round(Math.max(0, written) / seconds)) : Optional.empty();
        });
    }

    /**
     * Skips followers that have been down since before the election of {@code leader}, because their lag is unknown.
     */
    private static Optional<PeerStatus> slowest(Replica leader, Set<NodeId> unresponsive) {
        return leader.status().group().peers().stream()
                .filter(PeerStatus::isMatchKnown)
                .filter(peer -> peer.matchIndex() > 0 || !unresponsive.contains(peer.node()))
                .max(Comparator.comparingLong(PeerStatus::lagEntries));
    }

    private static List<String> problems(
            ClusterView view, GroupId group, Optional<Replica> leader, Set<NodeId> unresponsive) {
        List<String> problems = new ArrayList<>();
        if (leader.isEmpty()) {
            problems.add("no leader");
        }
        unresponsive.forEach(node -> problems.add(
                view.isReached(group, node) ? "no replica on " + node + " responds" : node + " does not respond"));
        view.unhealthyNodes(group).forEach(node -> problems.add("error on " + node));
        return problems;
    }

    long lag() {
        return slowest.map(PeerStatus::lagEntries).orElse(0L);
    }
}
