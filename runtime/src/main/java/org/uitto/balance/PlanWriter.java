package org.uitto.balance;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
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
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.node.ReplicaAddress;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;

/** Makes a plan of what the nodes have said, or says why there can be none. */
final class PlanWriter {
    /** Of fewer none may be lost. */
    private static final int FEWEST_REPLICAS = 3;

    private final BalanceGoal goal;
    private final SortedMap<String, List<GroupStatus>> answers;
    private final Set<GroupId> silent;

    /** Where the nodes that answer are, as seen from here. */
    private final SortedMap<NodeId, String> contacts = new TreeMap<>();

    /** Where members are, as leaders say: others may have left long ago. */
    private final SortedMap<NodeId, String> knownContacts = new TreeMap<>();

    /** The replicas that answer. */
    private final SortedMap<GroupId, List<GroupStatus>> replicas = new TreeMap<>();

    /** The nodes on which any group has a replica that decides, or is to. */
    private final SortedSet<NodeId> members = new TreeSet<>();

    /** Who gets the log of a group and has no say. */
    private final SortedMap<GroupId, Set<NodeId>> learners = new TreeMap<>();

    /** On how many nodes each the groups are, as far as that is to be kept. */
    private final SortedSet<Integer> sizes = new TreeSet<>();

    private final boolean isSizeSaid;

    private final List<String> remarks = new ArrayList<>();

    /**
     * @param answers what each node has, by its contact
     * @param silent the groups of which a replica did not answer, though its node did
     */
    PlanWriter(BalanceGoal goal, SortedMap<String, List<GroupStatus>> answers, Set<GroupId> silent) {
        this.answers = answers;
        this.silent = silent;
        answers.forEach((contact, all) -> all.forEach(status -> {
            if (contacts.putIfAbsent(status.node(), contact) == null || contact.equals(contacts.get(status.node()))) {
                replicas.computeIfAbsent(status.group(), added -> new ArrayList<>())
                        .add(status);
            }
        }));
        replicas.forEach((group, all) -> leader(all).ifPresent(leader -> {
            members.addAll(voters(leader));
            leader.configuration()
                    .members()
                    .forEach((node, member) -> member.contact()
                            .ifPresent(known -> knownContacts.put(node, ReplicaAddress.withoutStart(known))));
            Set<NodeId> listening = new TreeSet<>(leader.configuration().learners());
            listening.removeAll(voters(leader));
            learners.put(group, listening);
            if (isMeantBy(goal, group)) {
                sizes.add(sizeKept(voters(leader).size()));
            }
        }));
        this.goal = goal.replicas() > 0 ? goal : goal.onNodes(sizes.isEmpty() ? FEWEST_REPLICAS : sizes.last());
        this.isSizeSaid = goal.replicas() > 0;
    }

    private static boolean isMeantBy(BalanceGoal goal, GroupId group) {
        return goal.groups().isEmpty() || goal.groups().contains(group.value());
    }

    /** An even number survives no more than the odd one below it. */
    private static int sizeKept(int voters) {
        return Math.max(FEWEST_REPLICAS, voters - (voters + 1) % 2);
    }

    private static Optional<GroupStatus> leader(Collection<GroupStatus> replicas) {
        return replicas.stream()
                .filter(status -> status.role() == Role.LEADER)
                .max(Comparator.comparingLong(GroupStatus::term));
    }

    /** Those that a change which is under way leads to. */
    private static SortedSet<NodeId> voters(GroupStatus leader) {
        Configuration present = leader.configuration();
        return present.target().isEmpty() ? present.voters() : present.target();
    }

    BalancePlan plan() {
        SortedSet<NodeId> staying = new TreeSet<>(members);
        staying.addAll(goal.coming().keySet());
        staying.removeAll(goal.leaving());
        Set<NodeId> known = new TreeSet<>(members);
        learners.values().forEach(known::addAll);
        Optional<String> obstacle =
                new GoalValidator(goal, answers, replicas.keySet()).first(known, contacts.keySet(), staying);
        if (obstacle.isPresent()) {
            return BalancePlan.refused(obstacle.get());
        } else if (!isSizeSaid && sizes.size() > 1) {
            return BalancePlan.refused("Some groups are on " + sizes.first() + " nodes and others on " + sizes.last()
                    + ". Say on how many each is to be, such as --replicas " + sizes.last() + ".");
        }
        SortedMap<GroupId, GroupPlacement> present = new TreeMap<>();
        replicas.forEach((group, all) -> {
            if (isMeantBy(goal, group)) {
                present.put(group, place(group, all));
            }
        });
        SortedMap<GroupId, GroupPlacement> planned = new Planner(present, staying, goal.replicas()).plan();
        List<Move> moves = new ArrayList<>();
        present.forEach((group, place) -> {
            GroupPlacement after = Objects.requireNonNull(planned.get(group));
            move(group, place, after).ifPresent(moves::add);
            remark(group, after, staying);
        });
        remark(staying);
        remarkSilent();
        remark(planned, staying);
        SortedMap<NodeId, Share> shares = new TreeMap<>();
        SortedSet<NodeId> all = new TreeSet<>(members);
        all.addAll(staying);
        all.forEach(node -> shares.put(
                node,
                new Share(
                        replicasOf(node, present),
                        ledBy(node, present),
                        replicasOf(node, planned),
                        ledBy(node, planned))));
        return new BalancePlan(Optional.empty(), moves, remarks, shares);
    }

    private GroupPlacement place(GroupId group, List<GroupStatus> all) {
        Optional<GroupStatus> leader = leader(all);
        if (leader.isEmpty()) {
            remarks.add("Nobody that answers leads " + group + ": it is left as it is.");
            return new GroupPlacement(new TreeSet<>(), Optional.empty(), Set.of());
        }
        Configuration configuration = leader.get().configuration();
        if (configuration.isJoint() || !configuration.target().isEmpty()) {
            remarks.add("The members of " + group + " are changing already: " + configuration
                    + ". If that does not end, look at \"members list " + group + "\".");
        }
        Set<NodeId> hosts = all.stream()
                .filter(status ->
                        status.role() != Role.HALTED && status.trouble().isEmpty())
                .map(GroupStatus::node)
                .filter(node -> !isLearner(configuration, node))
                .collect(Collectors.toSet());
        return new GroupPlacement(voters(leader.get()), Optional.of(leader.get().node()), hosts);
    }

    /** Whether somebody wants it to have the log, and no say. */
    private static boolean isLearner(Configuration configuration, NodeId node) {
        return configuration.learners().contains(node)
                && !configuration.target().contains(node);
    }

    private Optional<Move> move(GroupId group, GroupPlacement present, GroupPlacement after) {
        SortedMap<NodeId, String> coming = new TreeMap<>();
        for (NodeId node : after.voters()) {
            if (!present.voters().contains(node)) {
                coming.put(node, contactOf(node));
            }
        }
        SortedSet<NodeId> leaving = new TreeSet<>(present.voters());
        leaving.removeAll(after.voters());
        Set<NodeId> listening = new TreeSet<>(learners.getOrDefault(group, Set.of()));
        listening.retainAll(goal.leaving());
        leaving.addAll(listening);
        Optional<NodeId> leader = after.leader().filter(node -> !present.isLedBy(node));
        return coming.isEmpty() && leaving.isEmpty() && leader.isEmpty()
                ? Optional.empty()
                : Optional.of(new Move(group.value(), present.voters(), coming, leaving, leader));
    }

    /** The other nodes need not reach it by the name by which it is reached from here. */
    private String contactOf(NodeId node) {
        String contact = goal.coming().get(node);
        return contact != null ? contact : knownContacts.getOrDefault(node, Objects.requireNonNull(contacts.get(node)));
    }

    private void remark(GroupId group, GroupPlacement after, Set<NodeId> staying) {
        if (after.leader().isEmpty()) {
            return; // This was said.
        }
        Set<NodeId> kept = new TreeSet<>(after.voters());
        kept.removeAll(staying);
        if (!kept.isEmpty()) {
            remarks.add(group + " keeps its replicas on " + kept
                    + ": too few other nodes answer and run it. Start it there first.");
        } else if (after.voters().size() < goal.replicas()) {
            remarks.add(group + " is on " + after.voters() + " only: no other node that answers runs it.");
        }
    }

    private void remark(Set<NodeId> staying) {
        Set<NodeId> silent = new TreeSet<>(staying);
        silent.removeAll(contacts.keySet());
        if (!silent.isEmpty()) {
            remarks.add(
                    silent
                            + " do not answer: they get nothing, and others may take over what they have. Start them, or have them leave.");
        }
    }

    private void remarkSilent() {
        silent.stream()
                .filter(group -> !replicas.containsKey(group) && isMeantBy(goal, group))
                .forEach(
                        group -> remarks.add(
                                "No replica of " + group
                                        + " answers, so nobody knows on which nodes it is: it is left as it is. Try again in a moment."));
    }

    /** Whoever stays with less than others lacks what could come to it. */
    private void remark(SortedMap<GroupId, GroupPlacement> planned, Set<NodeId> staying) {
        int most = staying.stream()
                .mapToInt(node -> replicasOf(node, planned))
                .max()
                .orElse(0);
        for (NodeId node : staying) {
            Set<GroupId> missing = new TreeSet<>();
            planned.forEach((group, place) -> {
                if (!place.hosts().contains(node)) {
                    missing.add(group);
                }
            });
            if (contacts.containsKey(node) && replicasOf(node, planned) < most - 1 && !missing.isEmpty()) {
                remarks.add(node + " does not run " + missing
                        + ", and gets less than its share. If it has only just been started, try again in a moment.");
            }
        }
    }

    private static int replicasOf(NodeId node, SortedMap<GroupId, GroupPlacement> places) {
        return (int) places.values().stream()
                .filter(place -> place.voters().contains(node))
                .count();
    }

    private static int ledBy(NodeId node, SortedMap<GroupId, GroupPlacement> places) {
        return (int)
                places.values().stream().filter(place -> place.isLedBy(node)).count();
    }
}
