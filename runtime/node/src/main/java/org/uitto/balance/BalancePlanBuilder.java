package org.uitto.balance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.BalancePlan.Share;
import org.uitto.balance.internal.GroupPlacement;
import org.uitto.balance.internal.Planner;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.ReplicaAddress;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;

/** Builds a {@link BalancePlan} from the nodes' status replies, or explains why no plan is possible. */
final class BalancePlanBuilder {
    /** A smaller group tolerates no failure. */
    private static final int MIN_REPLICAS = 3;

    private final BalanceGoal goal;
    private final SortedMap<String, List<GroupStatus>> replies;
    private final Set<GroupId> unresponsive;

    /** The addresses at which this system reached the responding nodes. */
    private final SortedMap<NodeId, String> addresses = new TreeMap<>();

    /**
     * The member addresses according to the leaders. Other replicas may have been removed long ago and be out of date.
     */
    private final SortedMap<NodeId, String> memberAddresses = new TreeMap<>();

    /** The status of the responding replicas. */
    private final SortedMap<GroupId, List<GroupStatus>> replicas = new TreeMap<>();

    /** The nodes on which any group has, or is about to have, a voting replica. */
    private final SortedSet<NodeId> members = new TreeSet<>();

    /** The learners of each group. */
    private final SortedMap<GroupId, Set<NodeId>> learners = new TreeMap<>();

    /** The distinct replication factors that keeping the current ones would give. */
    private final SortedSet<Integer> sizes = new TreeSet<>();

    private final boolean isSizeExplicit;

    private final List<String> warnings = new ArrayList<>();

    /**
     * Creates a writer for one plan.
     *
     * @param replies the replicas of each node, by address
     * @param unresponsive the groups that have an unresponsive replica on a responding node
     */
    BalancePlanBuilder(BalanceGoal goal, SortedMap<String, List<GroupStatus>> replies, Set<GroupId> unresponsive) {
        this.replies = replies;
        this.unresponsive = unresponsive;
        replies.forEach((address, all) -> all.forEach(status -> {
            if (addresses.putIfAbsent(status.node(), address) == null || address.equals(addresses.get(status.node()))) {
                replicas.computeIfAbsent(status.group(), _ -> new ArrayList<>()).add(status);
            }
        }));
        replicas.forEach((group, all) -> leader(all).ifPresent(leader -> {
            members.addAll(voters(leader));
            leader.configuration()
                    .members()
                    .forEach((node, member) -> member.contact()
                            .ifPresent(known -> memberAddresses.put(node, ReplicaAddress.withoutStart(known))));
            Set<NodeId> nonVoters = new TreeSet<>(leader.configuration().learners());
            nonVoters.removeAll(voters(leader));
            learners.put(group, nonVoters);
            if (isSelectedBy(goal, group)) {
                sizes.add(Planner.sizeKept(Math.max(MIN_REPLICAS, voters(leader).size())));
            }
        }));
        this.goal = goal.replicas() > 0 ? goal : goal.onNodes(sizes.isEmpty() ? MIN_REPLICAS : sizes.last());
        this.isSizeExplicit = goal.replicas() > 0;
    }

    private static boolean isSelectedBy(BalanceGoal goal, GroupId group) {
        return goal.groups().isEmpty() || goal.groups().contains(group.value());
    }

    private static Optional<GroupStatus> leader(Collection<GroupStatus> replicas) {
        return replicas.stream()
                .filter(status -> status.role() == Role.LEADER)
                .max(Comparator.comparingLong(GroupStatus::term));
    }

    /** Returns the voters that the group will have once a membership change in progress completes. */
    private static SortedSet<NodeId> voters(GroupStatus leader) {
        Configuration current = leader.configuration();
        return current.target().isEmpty() ? current.voters() : current.target();
    }

    /** @param formerMembers nodes whose names are valid, even if they have no replica and do not reply */
    BalancePlan plan(Set<NodeId> formerMembers, Map<NodeId, String> zones) {
        SortedSet<NodeId> staying = new TreeSet<>(members);
        staying.addAll(goal.coming().keySet());
        staying.removeAll(goal.leaving());
        Set<NodeId> known = new TreeSet<>(members);
        learners.values().forEach(known::addAll);
        known.addAll(formerMembers);
        Optional<String> problem =
                new GoalValidator(goal, replies, replicas.keySet()).firstProblem(known, addresses.keySet(), staying);
        if (problem.isPresent()) {
            return BalancePlan.refused(problem.get());
        } else if (!isSizeExplicit && sizes.size() > 1) {
            return BalancePlan.refused("Some groups are on " + sizes.first() + " nodes and others on " + sizes.last()
                    + ". Specify the replication factor, for example --replicas " + sizes.last() + ".");
        }
        SortedMap<GroupId, GroupPlacement> current = new TreeMap<>();
        replicas.forEach((group, all) -> {
            if (isSelectedBy(goal, group)) {
                current.put(group, placement(group, all));
            }
        });
        SortedMap<GroupId, GroupPlacement> planned = new Planner(current, staying, _ -> goal.replicas(), zones).plan();
        List<Move> moves = new ArrayList<>();
        current.forEach((group, placement) -> {
            GroupPlacement after = Objects.requireNonNull(planned.get(group));
            move(group, placement, after).ifPresent(moves::add);
            addWarnings(group, after, staying);
        });
        addWarnings(staying);
        warnAboutUnresponsiveGroups();
        addWarnings(planned, staying);
        SortedMap<NodeId, Share> shares = new TreeMap<>();
        SortedSet<NodeId> all = new TreeSet<>(members);
        all.addAll(staying);
        all.forEach(node -> shares.put(
                node,
                new Share(
                        replicasOf(node, current),
                        ledBy(node, current),
                        replicasOf(node, planned),
                        ledBy(node, planned))));
        return new BalancePlan(Optional.empty(), moves, warnings, shares);
    }

    private GroupPlacement placement(GroupId group, List<GroupStatus> all) {
        Optional<GroupStatus> leader = leader(all);
        if (leader.isEmpty()) {
            warnings.add("No responding node leads " + group + ": it is left as it is.");
            return new GroupPlacement(new TreeSet<>(), Optional.empty(), Set.of());
        }
        Configuration configuration = leader.get().configuration();
        if (configuration.isJoint() || !configuration.target().isEmpty()) {
            warnings.add("A membership change of " + group + " is already in progress: " + configuration
                    + ". If it does not complete, check \"members list " + group + "\".");
        }
        Set<NodeId> hosts = all.stream()
                .filter(status ->
                        status.role() != Role.HALTED && status.trouble().isEmpty())
                .map(GroupStatus::node)
                .filter(node -> !isLearner(configuration, node))
                .collect(Collectors.toSet());
        return new GroupPlacement(voters(leader.get()), Optional.of(leader.get().node()), hosts);
    }

    /** Returns whether the node is meant to stay a learner, as opposed to being promoted. */
    private static boolean isLearner(Configuration configuration, NodeId node) {
        return configuration.learners().contains(node)
                && !configuration.target().contains(node);
    }

    private Optional<Move> move(GroupId group, GroupPlacement current, GroupPlacement after) {
        SortedMap<NodeId, String> coming = new TreeMap<>();
        for (NodeId node : after.voters()) {
            if (!current.voters().contains(node)) {
                coming.put(node, addressOf(node));
            }
        }
        SortedSet<NodeId> leaving = new TreeSet<>(current.voters());
        leaving.removeAll(after.voters());
        Set<NodeId> nonVoters = new TreeSet<>(learners.getOrDefault(group, Set.of()));
        nonVoters.retainAll(goal.leaving());
        leaving.addAll(nonVoters);
        Optional<NodeId> leader = after.leader().filter(node -> !current.isLedBy(node));
        return coming.isEmpty() && leaving.isEmpty() && leader.isEmpty()
                ? Optional.empty()
                : Optional.of(new Move(group.value(), current.voters(), coming, leaving, leader));
    }

    /** Prefers the address that the members use, which may differ from the one that this system uses. */
    private String addressOf(NodeId node) {
        String address = goal.coming().get(node);
        return address != null
                ? address
                : memberAddresses.getOrDefault(node, Objects.requireNonNull(addresses.get(node)));
    }

    private void addWarnings(GroupId group, GroupPlacement after, Set<NodeId> staying) {
        if (after.leader().isEmpty()) {
            return; // Already reported.
        }
        Set<NodeId> kept = new TreeSet<>(after.voters());
        kept.removeAll(staying);
        if (!kept.isEmpty()) {
            warnings.add(group + " keeps its replicas on " + kept
                    + ": too few other responding nodes run it. Start it there first.");
        } else if (after.voters().size() < goal.replicas()) {
            warnings.add(group + " is on " + after.voters() + " only: no other responding node runs it.");
        }
    }

    private void addWarnings(Set<NodeId> staying) {
        Set<NodeId> unresponsive = new TreeSet<>(staying);
        unresponsive.removeAll(addresses.keySet());
        if (!unresponsive.isEmpty()) {
            warnings.add(
                    unresponsive
                            + " do not respond: they get no replicas, and other nodes may take over theirs. Start them, or remove them.");
        }
    }

    private void warnAboutUnresponsiveGroups() {
        unresponsive.stream()
                .filter(group -> !replicas.containsKey(group) && isSelectedBy(goal, group))
                .forEach(group -> warnings.add("No replica of " + group
                        + " replied, so its placement is unknown: it is left as it is. Try again in a moment."));
    }

    /** Warns about nodes that get less than their share because they do not run some groups. */
    private void addWarnings(SortedMap<GroupId, GroupPlacement> planned, Set<NodeId> staying) {
        int max = staying.stream()
                .mapToInt(node -> replicasOf(node, planned))
                .max()
                .orElse(0);
        for (NodeId node : staying) {
            Set<GroupId> missing = new TreeSet<>();
            planned.forEach((group, placement) -> {
                if (!placement.hosts().contains(node)) {
                    missing.add(group);
                }
            });
            if (addresses.containsKey(node) && replicasOf(node, planned) < max - 1 && !missing.isEmpty()) {
                warnings.add(node + " does not run " + missing
                        + ", and gets less than its share. If it has only just been started, try again in a moment.");
            }
        }
    }

    private static int replicasOf(NodeId node, SortedMap<GroupId, GroupPlacement> placements) {
        return (int) placements.values().stream()
                .filter(placement -> placement.voters().contains(node))
                .count();
    }

    private static int ledBy(NodeId node, SortedMap<GroupId, GroupPlacement> placements) {
        return (int) placements.values().stream()
                .filter(placement -> placement.isLedBy(node))
                .count();
    }
}
