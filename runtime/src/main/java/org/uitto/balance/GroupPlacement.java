package org.uitto.balance;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.uitto.log.NodeId;

/**
 * Where a group is.
 *
 * @param voters the nodes with a replica that decides
 * @param leader empty if nobody known leads: then the group is left as it is
 * @param hosts the nodes that answer and run the group's actor, members or not: only these can get a replica, or lead
 */
record GroupPlacement(SortedSet<NodeId> voters, Optional<NodeId> leader, Set<NodeId> hosts) {
    GroupPlacement {
        voters = Collections.unmodifiableSortedSet(new TreeSet<>(voters));
        hosts = Set.copyOf(hosts);
    }

    boolean isLedBy(NodeId node) {
        return leader.filter(node::equals).isPresent();
    }
}
