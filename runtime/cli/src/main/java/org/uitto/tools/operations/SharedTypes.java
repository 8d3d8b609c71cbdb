package org.uitto.tools.operations;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.PartStatus.State;
import org.uitto.tools.operations.ClusterView.Replica;

/** The entity types that the replicas of shared logs report, by the names of their groups. */
record SharedTypes(SortedMap<GroupId, SharedType> byGroup) {
    /** One type, with its status on each node whose replica of the log has it. */
    record SharedType(GroupId group, GroupId log, SortedMap<NodeId, PartStatus> nodes) {
        String name() {
            return SliceOwners.typeOf(group.value()).orElse(group.value());
        }

        boolean isServed() {
            return nodes.values().stream()
                    .anyMatch(part -> part.state() == State.RUNNING || part.state() == State.STARTING);
        }

        /** Names the nodes that do not run it, such as "suspended on a b"; empty if there are none. */
        String notes() {
            return nodes.entrySet().stream()
                    .filter(node -> node.getValue().state() != State.RUNNING)
                    .collect(groupingBy(
                            node -> node.getValue().state(),
                            TreeMap::new,
                            mapping(node -> node.getKey().value(), joining(" "))))
                    .entrySet()
                    .stream()
                    .map(state -> StatusTable.kebabCase(state.getKey()) + " on " + state.getValue())
                    .collect(joining(", "));
        }
    }

    static SharedTypes of(List<Replica> replicas) {
        SortedMap<GroupId, SharedType> types = new TreeMap<>();
        for (Replica replica : replicas) {
            replica.status().parts().stream()
                    .filter(PartStatus::isInLog)
                    .forEach(part -> types.computeIfAbsent(
                                    new GroupId(part.group()),
                                    group -> new SharedType(group, replica.group(), new TreeMap<>()))
                            .nodes()
                            .put(replica.node(), part));
        }
        return new SharedTypes(types);
    }

    Collection<SharedType> all() {
        return byGroup.values();
    }

    List<SharedType> in(GroupId log) {
        return all().stream().filter(type -> type.log().equals(log)).toList();
    }

    Optional<GroupId> logOf(GroupId group) {
        return Optional.ofNullable(byGroup.get(group)).map(SharedType::log);
    }

    /** Returns whether {@code group} is a type of a log that no responding node runs. */
    boolean isUnserved(GroupId group) {
        return Optional.ofNullable(byGroup.get(group))
                .filter(type -> !type.isServed())
                .isPresent();
    }

    /** Returns whether a type of {@code log} that a node runs is suspended on {@code node}. */
    boolean lacksServedType(GroupId log, NodeId node) {
        return in(log).stream()
                .filter(SharedType::isServed)
                .flatMap(type -> Optional.ofNullable(type.nodes().get(node)).stream())
                .anyMatch(part -> part.state() == State.SUSPENDED);
    }

    /** Returns whether {@code replica} has checked the data of all types in use for old versions. It cannot read that of a suspended type. */
    boolean areVersionsChecked(Replica replica) {
        return replica.status().oldVersions().isComplete() && !lacksServedType(replica.group(), replica.node());
    }

    /** Returns one line for each type and reason, with the nodes on which it is in {@code state}. */
    List<String> problems(State state) {
        List<String> lines = new ArrayList<>();
        for (SharedType type : all()) {
            Map<String, List<NodeId>> byReason = type.nodes().entrySet().stream()
                    .filter(node -> node.getValue().state() == state)
                    .collect(groupingBy(
                            node -> node.getValue().problem().orElse(""),
                            TreeMap::new,
                            mapping(Map.Entry::getKey, toList())));
            byReason.forEach((reason, nodes) -> lines.add("Type " + type.name()
                    + (state == State.FAILED ? " has failed on " : " is suspended on ") + nodes + ": " + reason));
        }
        return lines;
    }
}
