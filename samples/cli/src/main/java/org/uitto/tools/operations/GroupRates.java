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
 * How a group does, as two looks at its cluster tell.
 *
 * @param writesPerSecond entries committed between the looks, if the group had a leader in both
 * @param slowest the other node that has the least of the leader's log, as the leader knows
 * @param wrong what is not as it should be, in a few words each
 */
record GroupRates(
        GroupId group,
        Optional<Replica> leader,
        Optional<Long> writesPerSecond,
        Optional<PeerStatus> slowest,
        List<String> wrong) {
    static List<GroupRates> of(ClusterSample now, ClusterSample before) {
        List<GroupRates> all = new ArrayList<>();
        for (GroupId group : now.view().groups()) {
            Optional<Replica> leader = now.view().leader(group);
            Set<NodeId> unheard = now.view().unheard(group);
            all.add(new GroupRates(
                    group,
                    leader,
                    leader.flatMap(found -> writesPerSecond(found, now, before)),
                    leader.flatMap(found -> slowest(found, unheard)),
                    wrong(now.view(), group, leader, unheard)));
        }
        return all;
    }

    /** Only leaders tell: a replica that has just started does not know yet how much of its log is committed. */
    private static Optional<Long> writesPerSecond(Replica leader, ClusterSample now, ClusterSample before) {
        return before.view().leader(leader.group()).flatMap(earlier -> {
            double seconds = (now.nanosOf(leader) - before.nanosOf(earlier)) / 1e9;
            long written = leader.status().group().commitIndex()
                    - earlier.status().group().commitIndex();
            return seconds > 0 ? Optional.of(Math.round(Math.max(0, written) / seconds)) : Optional.empty();
        });
    }

    /** Whoever has been away since before {@code leader} led may have all of the log but the end: nobody knows. */
    private static Optional<PeerStatus> slowest(Replica leader, Set<NodeId> unheard) {
        return leader.status().group().peers().stream()
                .filter(PeerStatus::isMatchKnown)
                .filter(peer -> peer.matchIndex() > 0 || !unheard.contains(peer.node()))
                .max(Comparator.comparingLong(PeerStatus::lagEntries));
    }

    private static List<String> wrong(ClusterView view, GroupId group, Optional<Replica> leader, Set<NodeId> unheard) {
        List<String> wrong = new ArrayList<>();
        if (leader.isEmpty()) {
            wrong.add("no leader");
        }
        unheard.forEach(node -> wrong.add(
                view.isReached(group, node) ? "no replica on " + node + " answers" : node + " does not answer"));
        view.troubled(group).forEach(node -> wrong.add("trouble on " + node));
        return wrong;
    }

    long lag() {
        return slowest.map(PeerStatus::lagEntries).orElse(0L);
    }
}
