package org.uitto.tools.operations;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.uitto.balance.NodesStatus;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.role.GroupStatus.Role;
import org.uitto.tools.operations.ClusterView.Replica;

/** Checks of whole groups, which no single replica can make. */
record GroupHealthChecks(ClusterView view) {
    private static final int MAX_NAMED = 20;

    /**
     * Returns an error for each name that two groups have. Two leaders of one group, as during a failover, name a common storage in their
     * configurations; leaders of different groups never do. This also finds groups that do not reach each other.
     */
    List<String> duplicates() {
        return view.byGroup().values().stream()
                .flatMap(replicas -> duplicate(replicas).stream())
                .toList();
    }

    private static Optional<String> duplicate(List<Replica> replicas) {
        List<Replica> leaders = replicas.stream()
                .filter(replica -> replica.status().group().role() == Role.LEADER
                        && !storages(replica).isEmpty())
                .toList();
        return leaders.stream()
                .filter(other -> Collections.disjoint(storages(leaders.getFirst()), storages(other)))
                .findFirst()
                .map(other -> "Two groups are named " + other.group() + ", and both accept writes: "
                        + leaders.getFirst().node() + " at "
                        + leaders.getFirst().contact() + " leads one, " + other.node()
                        + " at " + other.contact() + " the other. See docs/operate/runbook.md.");
    }

    private static Set<StorageId> storages(Replica replica) {
        return replica.configuration().members().values().stream()
                .flatMap(member -> member.storage().stream())
                .collect(Collectors.toSet());
    }

    /** Returns one warning if groups with a leader have fewer than {@code expected} voters. */
    Optional<String> missingVoters(int expected) {
        List<GroupId> groups = view.groups().stream()
                .filter(group -> view.leader(group).isPresent() && voters(group).size() < expected)
                .toList();
        return groups.stream()
                .findFirst()
                .map(group -> "Warning: " + group + " has " + tolerance(voters(group)) + "; " + expected
                        + " voters are expected."
                        + (groups.size() == 1 ? "" : " Other groups with too few voters: " + (groups.size() - 1) + ".")
                        + " Add voters with \"members add\" or \"balance\", or lower uitto.expected-voters.");
    }

    /** Returns why {@code change} needs a confirmation: it would leave {@code group} with fewer than half of its voters. */
    Optional<String> majorityRemoval(GroupId group, MembershipChange change) {
        Configuration current = view.members(group).orElse(Configuration.UNKNOWN);
        Set<NodeId> after = change.votersAfter(current);
        // The leader refuses a change that leaves no voter.
        if (after.isEmpty() || 2 * after.size() >= current.voters().size()) {
            return Optional.empty();
        }
        return Optional.of("This removes a majority of the voters " + current.voters() + ". " + group + " would have "
                + tolerance(after) + ". To confirm, run it again with --yes.");
    }

    /** Returns a warning for each zone that groups cannot lose, and one if automatic balancing is paused or stopped. */
    List<String> placementWarnings(NodesStatus nodes) {
        Map<String, List<GroupId>> byZone = new TreeMap<>();
        view.groups()
                .forEach(group -> nodes.criticalZone(voters(group))
                        .ifPresent(zone -> byZone.computeIfAbsent(zone, _ -> new ArrayList<>())
                                .add(group)));
        List<String> warnings = new ArrayList<>();
        byZone.forEach((zone, groups) -> warnings.add("Warning: if zone " + zone + " fails, "
                + groups.stream().limit(MAX_NAMED).toList()
                + (groups.size() > MAX_NAMED ? " and " + (groups.size() - MAX_NAMED) + " more" : "")
                + " lose their majority. Run \"balance\" with nodes in at least three zones."));
        if (nodes.state() == NodesStatus.State.PAUSED || nodes.state() == NodesStatus.State.STOPPED) {
            warnings.add("Warning: " + NodesCommand.describe(nodes));
        }
        return warnings;
    }

    private Set<NodeId> voters(GroupId group) {
        return view.members(group).orElse(Configuration.UNKNOWN).voters();
    }

    private static String tolerance(Set<NodeId> voters) {
        int failures = (voters.size() - 1) / 2;
        return "only the voters " + voters + ", which tolerate "
                + (failures == 0 ? "no failure" : failures == 1 ? "1 failure" : failures + " failures");
    }
}
