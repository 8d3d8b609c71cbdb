package org.uitto.tools.operations;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;
import static org.uitto.tools.commandline.OutputFormat.jsonObject;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.uitto.backup.BackupStatus;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.part.Transact;
import org.uitto.role.GroupStatus;
import org.uitto.role.PeerStatus;
import org.uitto.tools.commandline.OutputFormat;
import org.uitto.tools.operations.ClusterView.Replica;
import org.uitto.tools.operations.Finding.Kind;

/**
 * Summarizes a cluster's status for the console.
 *
 * @param formerGroups the groups and parts of logs from which a move has taken all entities
 */
record ConsoleOverview(ClusterView view, Set<String> formerGroups) {
    private static final int MAX_DETAILS = 100;

    ObjectNode toJson(List<Finding> findings, List<GroupRates> groups, Optional<BackupStatus> backups) {
        Map<Kind, List<Finding>> byKind = Stream.concat(findings.stream(), releaseFindings().stream())
                .distinct()
                .collect(groupingBy(Finding::kind, TreeMap::new, toList()));
        SharedTypes types = view.sharedTypes();
        return jsonObject()
                .putPOJO(
                        "findings",
                        byKind.values().stream()
                                .map(ConsoleOverview::findingsOfKind)
                                .toList())
                .putPOJO("nodes", nodes())
                .putPOJO(
                        "groups",
                        groups.stream().map(rates -> group(rates, types)).toList())
                .putPOJO("views", views())
                .putPOJO(
                        "unique",
                        view.replicas().stream()
                                .flatMap(replica -> replica.status().views().stream())
                                .filter(ViewStatus::isUnique)
                                .map(status -> List.of(
                                        status.entityType(),
                                        status.name().substring(ViewStatus.UNIQUE_PREFIX.length())))
                                .distinct()
                                .toList())
                .put(
                        "failed_count",
                        view.byGroup().values().stream()
                                .mapToInt(replicas -> replicas.stream()
                                        .mapToInt(replica -> replica.status()
                                                .failedEntities()
                                                .count())
                                        .max()
                                        .orElse(0))
                                .sum())
                .putPOJO("failed", failedEntities())
                .putPOJO(
                        "backup",
                        backups.map(status -> jsonObject()
                                        .put(
                                                "age_ms",
                                                status.lastPoint()
                                                        .map(_ -> status.age().toMillis())
                                                        .orElse(null)))
                                .orElse(null));
    }

    private static ObjectNode findingsOfKind(List<Finding> findings) {
        Kind kind = findings.getFirst().kind();
        return jsonObject()
                .put("kind", StatusTable.kebabCase(kind))
                .put("severity", StatusTable.kebabCase(kind.severity))
                .put("title", kind.title)
                .put("remedy", kind.remedy)
                .put("command", kind.command)
                .put("count", findings.size())
                .putPOJO(
                        "details",
                        findings.stream().limit(MAX_DETAILS).map(Finding::text).toList());
    }

    private List<Finding> releaseFindings() {
        List<Finding> findings = new ArrayList<>(Kind.INCOMPATIBLE_RELEASE.ofAll(StatusTable.incompatibilities(view)));
        UpgradePlan upgrade = UpgradePlan.of(view);
        if (!upgrade.pending().isEmpty() && upgrade.blockers().isEmpty()) {
            findings.add(Kind.UPGRADE.of("All nodes support version " + upgrade.version()
                    + ". Groups that do not use it yet: " + upgrade.pending().size() + "."));
        }
        for (Replica replica : view.replicas()) {
            String node = "Node " + replica.node();
            int version = replica.status().group().version();
            if (version < upgrade.version()) {
                findings.add(Kind.ROLLOUT.of(node + " still runs Uitto " + StatusTable.release(version) + "."));
            }
            if (replica.status().release().isChecking()) {
                findings.add(Kind.ROLLOUT.of(node + " is checking its release against the stored data."));
            }
            replica.status().views().stream()
                    .filter(status -> status.builtPercent() < 100)
                    .forEach(status -> findings.add(Kind.ROLLOUT.of(
                            status.isUnique()
                                    ? node + ": " + status.text() + "."
                                    : node + " is building view " + status.name() + " of " + status.entityType()
                                            + ".")));
        }
        findings.addAll(Kind.UNSERVED_TYPE.ofAll(view.unservedTypes()));
        findings.addAll(Kind.ADVICE.ofAll(view.groupAdvice()));
        findings.addAll(Kind.ADVICE.ofAll(StatusTable.oldVersions(view)));
        return findings;
    }

    private List<ObjectNode> nodes() {
        Map<String, NodeId> ids = new TreeMap<>();
        view.groups().stream()
                .flatMap(group -> view.members(group).stream())
                .forEach(known -> known.members()
                        .forEach((id, member) -> member.contact().ifPresent(address -> ids.put(address, id))));
        view.replicas().forEach(replica -> ids.put(replica.contact(), replica.node()));
        Map<String, List<Replica>> byAddress = view.replicas().stream().collect(groupingBy(Replica::contact));
        return Stream.concat(view.replies().keySet().stream(), view.unresponsive().stream())
                .sorted(Comparator.comparing(address -> String.valueOf(ids.get(address))))
                .map(address -> node(address, byAddress.getOrDefault(address, List.of()))
                        .put("id", Objects.toString(ids.get(address), null)))
                .toList();
    }

    private ObjectNode node(String address, List<Replica> replicas) {
        return jsonObject()
                .put("address", address)
                .put("up", view.replies().containsKey(address))
                .put(
                        "release",
                        replicas.stream()
                                .findFirst()
                                .map(replica -> StatusTable.release(
                                        replica.status().group().version()))
                                .orElse(null))
                .put("replicas", replicas.size())
                .put(
                        "stored",
                        BackupText.size(replicas.stream()
                                .map(replica -> replica.status().group().log())
                                .mapToLong(log -> log.lengthBytes() + log.snapshotBytes())
                                .sum()))
                .put(
                        "leaders",
                        replicas.stream()
                                .filter(replica -> view.leader(replica.group()).equals(Optional.of(replica)))
                                .count())
                .put(
                        "lag",
                        replicas.stream()
                                .flatMap(replica -> view.asSeenByLeader(replica).stream())
                                .filter(PeerStatus::isMatchKnown)
                                .map(PeerStatus::lagEntries)
                                .max(Comparator.naturalOrder())
                                .orElse(null));
    }

    private ObjectNode group(GroupRates rates, SharedTypes types) {
        return jsonObject()
                .put("name", rates.group().toString())
                .put("type", SliceOwners.typeOf(rates.group().value()).orElse(null))
                .put("is_former", formerGroups.contains(rates.group().value()))
                .putPOJO(
                        "types",
                        types.in(rates.group()).stream()
                                .map(type -> jsonObject()
                                        .put("name", type.name())
                                        .put(
                                                "is_former",
                                                formerGroups.contains(
                                                        type.group().value()))
                                        .put("is_served", type.isServed())
                                        .put("notes", type.notes()))
                                .toList())
                .put(
                        "leader",
                        rates.leader().map(Replica::node).map(Object::toString).orElse(null))
                .putPOJO(
                        "voters",
                        view.members(rates.group())
                                .map(known -> known.voters())
                                .map(OutputFormat::jsonStrings)
                                .orElse(null))
                .put("has_majority", hasMajority(rates.group()))
                .put("writes", rates.writesPerSecond().orElse(null))
                .put("lag", rates.slowest().map(PeerStatus::lagEntries).orElse(null))
                .putPOJO("problems", rates.problems());
    }

    /** Returns whether a majority of the voters respond, and have not halted. */
    private boolean hasMajority(GroupId group) {
        Set<NodeId> running = view.byGroup().getOrDefault(group, List.of()).stream()
                .filter(replica -> replica.status().group().role() != GroupStatus.Role.HALTED)
                .map(Replica::node)
                .collect(toSet());
        return view.members(group)
                .filter(members -> !members.voters().isEmpty() && members.isQuorum(running))
                .isPresent();
    }

    private List<ObjectNode> views() {
        return view.worstViews().stream()
                .filter(status -> !status.entityType().equals(Transact.CALLS_TYPE))
                .map(status -> StatusJson.view(status).put("type", status.entityType()))
                .toList();
    }

    /** Names each entity once, although several replicas report it. */
    private List<ObjectNode> failedEntities() {
        Map<String, ObjectNode> failed = new LinkedHashMap<>();
        for (Replica replica : view.replicas()) {
            replica.status()
                    .failuresByGroup()
                    .forEach((group, failures) -> failures.forEach(failure -> failed.putIfAbsent(
                            group + "/" + failure.entityId(),
                            jsonObject()
                                    .put("type", SliceOwners.typeOf(group).orElse(null))
                                    .put("id", failure.entityId())
                                    .put("error", failure.error()))));
        }
        return failed.values().stream().limit(MAX_DETAILS).toList();
    }
}
