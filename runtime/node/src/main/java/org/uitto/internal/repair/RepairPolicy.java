package org.uitto.internal.repair;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.balance.BalancePlan.Move;
import org.uitto.balance.NodesStatus.State;
import org.uitto.balance.internal.GroupPlacement;
import org.uitto.balance.internal.Planner;
import org.uitto.internal.registry.RegistryMessage.Activity;
import org.uitto.internal.repair.NodeHealth.Level;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;

/**
 * Decides what to move, from one survey of the cluster. Pure.
 *
 * @param minReplicas the number of voters to which smaller groups grow
 */
record RepairPolicy(List<NodeHealth> nodes, List<GroupSurvey> groups, int minReplicas, Duration repairAfter) {
    /** More than one, so that a single change that cannot complete does not prevent a repair. */
    private static final int MAX_CHANGES = 2;

    private static final int MAX_REPAIR_MOVES = 16;
    private static final int MAX_NAMED = 5;

    /** @param nodes those that send or receive a copy */
    record Step(Move move, String reason, Set<NodeId> nodes) {
        static Step of(GroupSurvey group, Move move, String reason) {
            Set<NodeId> nodes = new TreeSet<>(move.coming().keySet());
            group.leader.ifPresent(nodes::add);
            return new Step(move, reason, nodes);
        }
    }

    /** @param maxMoves the number of steps that may run at once, on distinct nodes */
    record Plan(Activity activity, List<Step> steps, int maxMoves) {
        Plan(Activity activity, List<Step> steps) {
            this(activity, steps, 1);
        }

        static Plan none(State state, String reason) {
            return new Plan(new Activity(state, reason), List.of());
        }
    }

    Plan plan() {
        List<GroupId> leaderless = groupsThat(GroupSurvey::hasLostItsLeader);
        Set<NodeId> voters =
                groups.stream().flatMap(group -> group.voters().stream()).collect(Collectors.toSet());
        Set<NodeId> silent = nodesThat(node ->
                !node.isResponsive() && (voters.contains(node.id()) || (node.mayVote() && !leaderless.isEmpty())));
        List<GroupId> changing =
                groupsThat(group -> group.isChanging() && Collections.disjoint(group.voters(), silent));
        if (silent.size() > 1 && !isLimitedFailure(silent)) {
            return Plan.none(State.STOPPED, severalSilent(silent));
        } else if (silent.size() > 1 && !keepsAllMajorities(silent)) {
            return Plan.none(
                    State.STOPPED,
                    "Nodes " + named(silent)
                            + " are silent, and not every group is known to have a majority without them. Start them or, if a majority is gone, see \"recover\".");
        } else if (changing.size() >= MAX_CHANGES) {
            return Plan.none(
                    State.WAITING,
                    "The membership changes of " + named(changing) + " have not completed. See \"members list\".");
        } else if (!silent.isEmpty()) {
            return repair(silent, leaderless);
        }
        Set<NodeId> starting = nodesThat(node -> node.level() == Level.UP && voters.contains(node.id()));
        List<GroupId> busy = groupsThat(group -> group.isChanging() || group.isSplitting || group.hasLostItsLeader());
        if (!starting.isEmpty()) {
            return Plan.none(State.WAITING, "Nodes " + named(starting) + " have only just started or returned.");
        }
        Set<NodeId> unhealthy =
                nodesThat(node -> groups.stream().anyMatch(group -> group.hasUnavailableVoter(node.id())));
        if (!unhealthy.isEmpty()) {
            return Plan.none(
                    State.WAITING,
                    "Nodes " + named(unhealthy) + " have voting replicas that have halted or are still loading."
                            + " Run \"status\" for the cause, or remove the nodes with \"nodes retire\".");
        }
        return busy.isEmpty()
                ? balance()
                : Plan.none(
                        State.WAITING,
                        "An election, a membership change or a split of " + named(busy) + " is in progress.");
    }

    static String severalSilent(Collection<NodeId> silent) {
        return "Nodes " + named(silent)
                + " are silent, which may be a network partition. Start them or, if they are gone, run \"nodes retire\".";
    }

    /** Returns whether the silent nodes are fewer than a third, or in one of several zones. More suggest a partition, and copying them would overload the rest. */
    private boolean isLimitedFailure(Set<NodeId> silent) {
        Map<NodeId, String> zones = zones();
        Set<String> affected =
                silent.stream().map(node -> zones.getOrDefault(node, "")).collect(Collectors.toSet());
        return 3 * silent.size() < nodes.size()
                || (affected.size() == 1 && !affected.contains("") && !affected.containsAll(zones.values()));
    }

    private boolean keepsAllMajorities(Set<NodeId> silent) {
        Set<NodeId> others = nodesThat(node -> !silent.contains(node.id()));
        return areMembersKnown()
                && groups.stream().allMatch(group -> group.leader.isEmpty() || group.configuration.isQuorum(others));
    }

    private Plan repair(Set<NodeId> silent, List<GroupId> leaderless) {
        Set<NodeId> lost = nodesThat(node -> node.level() == Level.LOST && silent.contains(node.id()));
        if (lost.isEmpty()) {
            return Plan.none(
                    State.WAITING,
                    "Nothing is moved until " + silenceOf(silent)
                            + (silent.size() == 1 ? ", or returns." : ", or return."));
        }
        Predicate<GroupSurvey> isAffected = group -> !Collections.disjoint(group.voters(), lost);
        List<Step> steps = steps(
                planner(isAffected, lost).planRepair(),
                move -> silenceOf(move.voters().stream().filter(lost::contains).toList()));
        if (!steps.isEmpty()) {
            return new Plan(
                    new Activity(State.MOVING, "Rebuilding the replicas of " + nodesNamed(lost) + "."),
                    steps,
                    MAX_REPAIR_MOVES);
        }
        List<GroupId> affected = groupsThat(isAffected);
        if (affected.isEmpty()) {
            return Plan.none(
                    State.STOPPED,
                    "The groups " + named(leaderless) + " have no leader, and may need the lost " + nodesNamed(lost)
                            + ". Start what is lost or, if a majority is gone, see \"recover\".");
        }
        return Plan.none(
                State.STOPPED,
                "No node can take the replicas of " + named(affected) + " from the lost " + nodesNamed(lost)
                        + ". Add a node that runs these groups, has uitto.auto-balance.enabled, and has free memory and disk space and no halted replica.");
    }

    private String silenceOf(Collection<NodeId> silent) {
        return nodesNamed(silent) + (silent.size() == 1 ? " has" : " have") + " been silent for "
                + repairAfter.toSeconds() + " s";
    }

    private static String nodesNamed(Collection<NodeId> all) {
        return all.size() == 1 ? "node " + all.iterator().next() : "nodes " + named(all);
    }

    private Plan balance() {
        List<Step> steps = steps(
                planner(group -> group.hosts.containsAll(group.voters()), Set.of())
                        .plan(),
                this::reasonFor);
        return new Plan(
                steps.isEmpty() ? new Activity(State.IDLE, "") : new Activity(State.MOVING, "Balancing the replicas."),
                steps);
    }

    private String reasonFor(Move move) {
        if (!Collections.disjoint(move.leaving(), retiring())) {
            return "nodes " + named(retiring()) + " are retiring";
        } else if (move.coming().size() != move.leaving().size()) {
            return "it needs " + sizeOf(move.voters()) + " voters";
        }
        Map<NodeId, String> zones = zones();
        List<String> before = move.voters().stream().map(zones::get).toList();
        return move.leaving().stream()
                .flatMap(node -> Stream.ofNullable(zones.get(node)))
                .filter(zone -> 2 * Collections.frequency(before, zone) > before.size()
                        && move.coming().keySet().stream().noneMatch(node -> zone.equals(zones.get(node))))
                .findFirst()
                .map(zone -> "zone " + zone + " holds its majority")
                .orElse("nodes " + move.coming().keySet() + " have less than their share");
    }

    private int sizeOf(Set<NodeId> voters) {
        return Planner.sizeKept(Math.max(minReplicas, voters.size()));
    }

    private Planner planner(Predicate<GroupSurvey> isMovable, Set<NodeId> leaving) {
        return planner(isMovable, nodesThat(NodeHealth::acceptsReplicas), leaving, this::sizeOf);
    }

    private Planner planner(
            Predicate<GroupSurvey> isMovable,
            Set<NodeId> accepting,
            Set<NodeId> leaving,
            ToIntFunction<Set<NodeId>> size) {
        Set<NodeId> staying = new TreeSet<>(accepting);
        SortedMap<GroupId, GroupPlacement> current = new TreeMap<>();
        for (GroupSurvey group : groups) {
            current.put(group.id, group.placement(isMovable.test(group), accepting));
            staying.addAll(group.voters());
        }
        staying.removeAll(leaving);
        staying.removeAll(retiring());
        return new Planner(
                current,
                staying,
                group -> size.applyAsInt(
                        Objects.requireNonNull(current.get(group)).voters()),
                zones());
    }

    private Set<NodeId> retiring() {
        return nodesThat(node -> node.record().isRetiring());
    }

    /**
     * Plans the moves of an operator who retires {@code leaving}. They do not wait for nodes to settle, and need no automatic balancing.
     *
     * @return a stopped plan if a group cannot be moved, and an idle one if no group needs the nodes
     */
    Plan drain(Set<NodeId> leaving) {
        if (!areMembersKnown()) {
            return Plan.none(
                    State.STOPPED,
                    groups.isEmpty()
                            ? "No node that replies runs a group."
                            : "The groups " + named(groupsThat(group -> group.leader.isEmpty()))
                                    + " have no leader, and may need " + leaving
                                    + " for their quorum. Start the silent nodes or, if a majority is gone, see \"recover\".");
        }
        Predicate<GroupSurvey> isAffected = group -> leaving.stream().anyMatch(group.configuration::isMember);
        Map<GroupId, GroupPlacement> planned = planner(
                        isAffected,
                        successors(),
                        leaving,
                        voters -> voters.size() == 2 ? 2 : Planner.sizeKept(voters.size()))
                .planRepair();
        List<Step> steps = new ArrayList<>();
        for (GroupSurvey group : groups) {
            GroupPlacement after = Objects.requireNonNull(planned.get(group.id));
            if (!Collections.disjoint(after.voters(), leaving)) {
                return Plan.none(
                        State.STOPPED,
                        "Group " + group.id + " cannot keep " + group.voters().size() + " voters and a quorum without "
                                + leaving + ". Start or add nodes that run it and have free memory and disk space"
                                + (nodes.stream().anyMatch(NodeHealth::isEnabled)
                                        ? " and uitto.auto-balance.enabled"
                                        : "")
                                + ", or give it fewer replicas with \"balance --replicas\".");
            }
            Move move = group.moveTo(after, nodes, leaving);
            if (!group.isSplitting && !Collections.disjoint(move.leaving(), leaving)) {
                steps.add(Step.of(group, move, ""));
            }
        }
        List<GroupId> busy = groupsThat(isAffected.or(group -> group.isSplitting));
        return busy.isEmpty()
                ? Plan.none(State.IDLE, "")
                : new Plan(
                        new Activity(
                                State.MOVING,
                                "A membership change or a split of " + named(busy)
                                        + " is in progress. See \"status\"."),
                        steps);
    }

    /** Returns the nodes that can take replicas: those with automatic balancing or, if none has it, all but those that are only learners. */
    private Set<NodeId> successors() {
        if (nodes.stream().anyMatch(NodeHealth::isEnabled)) {
            return nodesThat(
                    node -> node.isEnabled() && node.state().orElseThrow().hasCapacity());
        }
        return nodesThat(node ->
                groups.stream().anyMatch(group -> group.voters().contains(node.id()))
                        || groups.stream().noneMatch(group -> group.configuration.isMember(node.id())));
    }

    /** Leaves out the moves of leaders alone, which each restart would cause. */
    private List<Step> steps(Map<GroupId, GroupPlacement> planned, Function<Move, String> reason) {
        List<Step> steps = new ArrayList<>();
        for (GroupSurvey group : groups) {
            GroupPlacement after = Objects.requireNonNull(planned.get(group.id));
            if (!after.voters().equals(group.voters()) && after.voters().size() == sizeOf(group.voters())) {
                Move move = group.moveTo(after, nodes, Set.of());
                steps.add(Step.of(group, move, reason.apply(move)));
            }
        }
        return steps;
    }

    /**
     * Returns whether the survey shows the members of all groups. A group without a leader may be on any silent node. If it has no log on a
     * responsive node either, it is new if an initial member knows that, or if at most one voter is silent.
     */
    private boolean areMembersKnown() {
        List<GroupId> unled = groupsThat(group -> group.leader.isEmpty());
        return unled.size() < groups.size()
                && groupsThat(GroupSurvey::hasLostItsLeader).isEmpty()
                && (groupsThat(group -> group.leader.isEmpty() && !group.isNew).isEmpty()
                        || nodesThat(node -> !node.isResponsive() && node.mayVote())
                                        .size()
                                <= 1);
    }

    /** Returns the absent nodes that no group needs. */
    Set<NodeId> unneededNodes() {
        boolean areMembersKnown = areMembersKnown();
        boolean isAnyLed = groups.stream().anyMatch(group -> group.leader.isPresent());
        return nodesThat(node -> node.isAtLeast(Level.ABSENT)
                && (areMembersKnown || (!node.mayVote() && isAnyLed))
                && groups.stream().noneMatch(group -> group.configuration.isMember(node.id())));
    }

    private Map<NodeId, String> zones() {
        Map<NodeId, String> zones = new HashMap<>();
        nodes.forEach(node -> node.record().zone().ifPresent(zone -> zones.put(node.id(), zone)));
        return zones;
    }

    private Set<NodeId> nodesThat(Predicate<NodeHealth> filter) {
        return nodes.stream().filter(filter).map(NodeHealth::id).collect(Collectors.toCollection(TreeSet::new));
    }

    private List<GroupId> groupsThat(Predicate<GroupSurvey> filter) {
        return groups.stream().filter(filter).map(group -> group.id).toList();
    }

    private static String named(Collection<?> all) {
        return all.stream().limit(MAX_NAMED).toList()
                + (all.size() > MAX_NAMED ? " and " + (all.size() - MAX_NAMED) + " more" : "");
    }
}
