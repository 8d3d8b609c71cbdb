package org.uitto.internal.hosting;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import org.uitto.internal.census.Census;
import org.uitto.internal.census.NodeCensus;
import org.uitto.log.GroupId;
import org.uitto.node.ReplicaAddress;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.role.GroupStatus;

/**
 * What a census shows about the place of an entity type; see {@code docs/internals/mechanisms/shared-log.md}.
 *
 * @param cannotHave tells whether the node at an address, which has not replied, is known to lack a group
 */
public record PlacementCensus(Census census, BiPredicate<String, GroupId> cannotHave) {

    public static boolean isLog(GroupId group) {
        return SharedLog.mayBeLog(group);
    }

    /** Returns the logs that a node runs or stores. */
    public Set<GroupId> logs() {
        return census.responsive().stream()
                .flatMap(node -> logsOn(node).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public static List<GroupId> logsOn(NodeCensus node) {
        return node.copies().keySet().stream()
                .filter(group -> !node.isStarting() && isLog(group))
                .toList();
    }

    /** Returns whether a node is known to have data of a group. */
    public boolean hasData(GroupId group) {
        return census.responsive().stream().anyMatch(node -> node.copyOf(group).hasData());
    }

    public boolean mayHaveData(GroupId group) {
        return census.responsive().stream()
                .anyMatch(node ->
                        node.copies().containsKey(group) && node.copyOf(group).mayHaveData());
    }

    /** Returns the log that has a type. */
    public Optional<GroupId> logOf(GroupId type) {
        return census.responsive().stream()
                .flatMap(node -> node.statuses().stream())
                .filter(status ->
                        partIn(status, type).filter(PartStatus::isInLog).isPresent())
                .map(status -> status.group().group())
                .findFirst();
    }

    /** Returns whether the leader of {@code log} has a type. */
    public boolean leaderHas(GroupId log, GroupId type) {
        Optional<GroupStatus> leader = census.leaderOf(log);
        return census.responsive().stream()
                .flatMap(node -> node.statuses().stream())
                .filter(status -> leader.equals(Optional.of(status.group())))
                .anyMatch(status ->
                        partIn(status, type).filter(PartStatus::isInLog).isPresent());
    }

    private static Optional<PartStatus> partIn(ReplicaStatus status, GroupId type) {
        return status.parts().stream()
                .filter(part -> part.group().equals(type.value()))
                .findFirst();
    }

    /** Returns why no log may be started yet. */
    public Optional<String> obstacleToStart() {
        return census.responsive().stream()
                .filter(NodeCensus::isStarting)
                .findFirst()
                .map(node -> "the node at " + node.address() + " is starting");
    }

    /** Returns why {@code log} must not add {@code type} yet. The census shows that it may only if it has read the journals. */
    public Optional<String> obstacleToAdd(GroupId type, GroupId log) {
        Optional<GroupStatus> leader = census.leaderOf(log);
        List<String> members = leader.stream()
                .flatMap(status -> status.configuration().members().values().stream())
                .flatMap(member -> member.contact().stream())
                .map(ReplicaAddress::withoutStart)
                .toList();
        return census.nodes().values().stream()
                .flatMap(node -> obstacleOn(node, type, log, members.contains(node.address())).stream())
                .findFirst()
                .or(() -> leader.isEmpty() ? Optional.of(log + " has no leader") : Optional.empty());
    }

    private Optional<String> obstacleOn(NodeCensus node, GroupId type, GroupId log, boolean isMember) {
        String subject = "the node at " + node.address();
        if (!node.isResponsive()) {
            return isMember || !cannotHave.test(node.address(), type)
                    ? Optional.of(subject
                            + " does not reply. Start it, or run \"uitto nodes forget\" if it is gone permanently")
                    : Optional.empty();
        } else if (node.started().contains(type)) {
            return Optional.of(disagreement(subject, "its own groups", log));
        }
        for (ReplicaStatus status : node.statuses()) {
            if (!status.group().group().equals(log) && partIn(status, type).isPresent()) {
                return Optional.of(disagreement(subject, status.group().group().value(), log));
            }
        }
        boolean isPlanned = node.copyOf(log)
                .status()
                .flatMap(status -> partIn(status, type))
                .isPresent();
        return isMember && !isPlanned
                ? Optional.of(subject + " has not initialized it. A new type serves once all members run it")
                : Optional.empty();
    }

    private static String disagreement(String subject, String place, GroupId log) {
        return subject + " wants it in " + place + ", and this node in " + log
                + ". Give uitto.entities.shared-log and uitto.entities.shared-log-by-type the same values on all nodes";
    }

    /** Returns whether each node that has replied is known to have no data of a group. */
    public boolean isAbsent(GroupId group) {
        return census.responsive().stream().noneMatch(node -> node.copyOf(group).mayHaveData());
    }
}
