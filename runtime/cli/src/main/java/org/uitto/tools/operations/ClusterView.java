package org.uitto.tools.operations;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.entity.EntityTypeKey;
import org.uitto.internal.census.GroupCopy;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ViewStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.PeerStatus;
import org.uitto.text.internal.NameSuggester;
import org.uitto.tools.operations.Finding.Kind;

/**
 * The status of a cluster's replicas, as reported by its nodes in one query.
 *
 * @param replies the status of each responding node, by address
 * @param unresponsive the addresses of the nodes that did not reply
 * @param staleContacts the configured addresses that did not reply and at which no group has a member
 * @param byGroup the replicas that replied, in node order
 * @param waitingTypes why new entity types are not added to their shared logs yet, by the names of their groups
 */
record ClusterView(
        SortedMap<String, NodeStatus> replies,
        SortedSet<String> unresponsive,
        SortedSet<String> staleContacts,
        SortedMap<GroupId, List<Replica>> byGroup,
        SortedMap<GroupId, String> waitingTypes) {
    private static final int MAX_NAMED = 20;

    /** The time without a reply after which a leader counts as having lost contact with a node. */
    private static final int LOST_CONTACT_MILLIS = 1_000;

    /** A replica, with the address of its node. */
    record Replica(String contact, ReplicaStatus status) {
        /** Returns whether its release cannot read stored values. */
        boolean lacksClasses() {
            return status.release().skipsData()
                    || !status.release().incompatibilities().isEmpty();
        }

        GroupId group() {
            return status.group().group();
        }

        NodeId node() {
            return status.group().node();
        }

        Configuration configuration() {
            return status.group().configuration();
        }
    }

    ClusterView(
            SortedMap<String, NodeStatus> replies, SortedSet<String> unresponsive, SortedSet<String> staleContacts) {
        this(replies, unresponsive, staleContacts, byGroup(replies), new TreeMap<>());
    }

    ClusterView withWaitingTypes(SortedMap<GroupId, String> waiting) {
        return new ClusterView(replies, unresponsive, staleContacts, byGroup, waiting);
    }

    /** Returns the entity types in shared logs. */
    SharedTypes sharedTypes() {
        return SharedTypes.of(replicas());
    }

    /** Returns the Raft group that has the data of {@code name}: its shared log, or else itself. */
    GroupId groupOf(GroupId name) {
        return sharedTypes().logOf(name).orElse(name);
    }

    /** Returns the groups, with the groups of their types in place of shared logs. */
    SortedSet<GroupId> groupsAndParts() {
        TreeSet<GroupId> all = new TreeSet<>(groups());
        sharedTypes().all().forEach(type -> all.add(type.group()));
        replicas().stream()
                .filter(replica -> !replica.status().parts().isEmpty())
                .map(Replica::group)
                .forEach(all::remove);
        return all;
    }

    private static SortedMap<GroupId, List<Replica>> byGroup(Map<String, NodeStatus> replies) {
        SortedMap<GroupId, List<Replica>> byGroup = new TreeMap<>();
        replies.forEach((contact, status) -> status.groups()
                .forEach(replica -> byGroup.computeIfAbsent(replica.group().group(), _ -> new ArrayList<>())
                        .add(new Replica(contact, replica))));
        byGroup.values().forEach(replicas -> replicas.sort(Comparator.comparing(Replica::node)));
        return byGroup;
    }

    /** Queries every node in the configuration of {@code raft}, and every other member that these report. */
    static ClusterView query(Raft raft, Duration timeout) {
        return ClusterStatusQuery.of(raft).sample(_ -> timeout).view();
    }

    /** Returns the addresses of the members whose replicas have not replied from any address. */
    Set<String> addressesOfMissingMembers() {
        Set<String> contacts = new TreeSet<>();
        byGroup.values().forEach(replicas -> {
            Set<NodeId> replied = replicas.stream().map(Replica::node).collect(Collectors.toSet());
            replicas.forEach(replica -> replica.configuration().members().forEach((node, member) -> {
                if (!replied.contains(node)) {
                    member.contact().ifPresent(contacts::add);
                }
            }));
        });
        return contacts;
    }

    /**
     * Reclassifies unresponsive non-members as stale contacts, provided that there are groups, and each has a leader to
     * report its members.
     */
    ClusterView withStaleContacts() {
        Set<String> members = new TreeSet<>();
        for (GroupId group : groups()) {
            Optional<Replica> leader = leader(group);
            if (leader.isEmpty()) {
                return this;
            }
            leader.get()
                    .configuration()
                    .members()
                    .forEach((_, member) -> member.contact().ifPresent(members::add));
        }
        SortedSet<String> missed = new TreeSet<>(unresponsive);
        missed.removeIf(contact -> !groups().isEmpty() && !members.contains(contact));
        SortedSet<String> others = new TreeSet<>(unresponsive);
        others.removeAll(missed);
        return new ClusterView(replies, missed, others);
    }

    /** Returns whether {@code replica} is on a node that its group has removed, or not added yet. */
    boolean isNonMember(Replica replica) {
        return leader(replica.group())
                .filter(leader -> !leader.configuration().isMember(replica.node()))
                .isPresent();
    }

    /** Returns the view of {@code group} only. */
    ClusterView of(GroupId group) {
        SortedMap<String, NodeStatus> narrowed = new TreeMap<>();
        replies.forEach((contact, status) -> narrowed.put(
                contact,
                new NodeStatus(
                        status.groups().stream()
                                .filter(replica -> replica.group().group().equals(group))
                                .toList(),
                        status.unresponsive().stream().filter(group::equals).toList())));
        return new ClusterView(narrowed, unresponsive, staleContacts);
    }

    /** Returns all replicas that replied, ordered by group and then by node. */
    List<Replica> replicas() {
        return byGroup.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the replicas of {@code group} that match {@code filter}. */
    private Stream<Replica> of(GroupId group, Predicate<Replica> filter) {
        return byGroup.getOrDefault(group, List.of()).stream().filter(filter);
    }

    /** Returns the nodes whose replica of {@code group} is unhealthy. */
    List<NodeId> unhealthyNodes(GroupId group) {
        return of(group, replica -> problemOf(replica).isPresent())
                .map(Replica::node)
                .toList();
    }

    /** Returns the groups that any node reports a replica of, except new ones that {@linkplain #awaitedBy wait for a member}. */
    SortedSet<GroupId> groups() {
        SortedSet<GroupId> groups = new TreeSet<>(byGroup.keySet());
        groups.removeIf(group -> !awaitedBy(group).isEmpty());
        replies.values().forEach(status -> groups.addAll(status.unresponsive()));
        return groups;
    }

    /** Returns the nodes that serve other groups but do not run {@code group}, if no replica of it has data yet. */
    private List<NodeId> awaitedBy(GroupId group) {
        List<Replica> replicas = byGroup.getOrDefault(group, List.of());
        if (!replicas.stream()
                        .allMatch(replica -> GroupCopy.isEmpty(replica.status().group()))
                || !SliceOwners.firstGroupOf(group).equals(group)) {
            return List.of();
        }
        Configuration members = members(group).orElse(Configuration.UNKNOWN);
        return unresponsiveMembers(group).stream()
                .filter(node -> members.contactOf(node)
                        .filter(this::hasFullyReplied)
                        .map(contact -> replies.get(contact))
                        .filter(status -> status.groups().stream()
                                .anyMatch(other -> other.group().leader().isPresent()))
                        .isPresent())
                .toList();
    }

    private Optional<String> awaitingMessage(GroupId group) {
        return Optional.of(awaitedBy(group))
                .filter(nodes -> !nodes.isEmpty())
                .map(nodes -> "Group " + group + " is new, and starts when " + nodes + " run it too.");
    }

    /** Returns the leader of {@code group} with the highest term. */
    Optional<Replica> leader(GroupId group) {
        return of(group, replica -> replica.status().group().role() == Role.LEADER)
                .max(Comparator.comparingLong(
                        replica -> replica.status().group().term()));
    }

    /** Returns the leader's view of {@code replica}, if there is a leader. */
    Optional<PeerStatus> asSeenByLeader(Replica replica) {
        return leader(replica.group())
                .flatMap(leader -> leader.status().group().peers().stream()
                        .filter(peer -> peer.node().equals(replica.node()))
                        .findFirst());
    }

    /** Describes why {@code replica} is unhealthy: it reports an error, or it is cut off from its leader. */
    private Optional<String> problemOf(Replica replica) {
        GroupStatus status = replica.status().group();
        if (status.trouble().isPresent()) {
            return status.trouble().map(problem -> describe(replica, status.role() != Role.HALTED, problem));
        } else if (status.leader().isPresent() || !hasLostLeaderContact(replica)) {
            return Optional.empty();
        }
        String reason = status.role() == Role.RECOVERING
                ? "it is still loading its data."
                : "it is " + StatusTable.kebabCase(status.role())
                        + " and knows no leader. Can the nodes reach each other?";
        return Optional.of(describe(replica, false, reason));
    }

    /** A node that was just added, or is in an election, learns of the leader shortly, and is not reported. */
    private boolean hasLostLeaderContact(Replica replica) {
        return asSeenByLeader(replica)
                .filter(peer -> peer.heardMillisAgo() >= LOST_CONTACT_MILLIS)
                .isPresent();
    }

    private static String describe(Replica replica, boolean isParticipating, String problem) {
        return "Node " + replica.node() + (isParticipating ? " in group " : " is not participating in group ")
                + replica.group() + ": " + problem;
    }

    /**
     * Returns the configuration of {@code group} according to its leader, or else the newest one that any replica has.
     */
    Optional<Configuration> members(GroupId group) {
        return leader(group)
                .or(() -> of(group, _ -> true)
                        .max(Comparator.comparingLong(
                                replica -> replica.status().group().configurationIndex())))
                .map(Replica::configuration);
    }

    /** Returns the members of {@code group} whose replicas have not replied. */
    SortedSet<NodeId> unresponsiveMembers(GroupId group) {
        SortedSet<NodeId> unresponsiveMembers = new TreeSet<>();
        members(group)
                .ifPresent(known -> unresponsiveMembers.addAll(known.members().keySet()));
        of(group, _ -> true).forEach(replica -> unresponsiveMembers.remove(replica.node()));
        return unresponsiveMembers;
    }

    /**
     * Returns whether the address that {@code group} has for {@code node} replied, with or without a replica of the
     * group.
     */
    boolean isReached(GroupId group, NodeId node) {
        return members(group)
                .flatMap(known -> known.contactOf(node))
                .filter(contact -> replies.containsKey(contact))
                .isPresent();
    }

    /** Returns all addresses that did not reply. */
    Set<String> unresponsiveAddresses() {
        Set<String> all = new TreeSet<>(unresponsive);
        all.addAll(staleContacts);
        return all;
    }

    /** Explains to the operator why {@code group} was not found; empty if any node has a replica of it. */
    Optional<String> notFoundMessage(GroupId group) {
        return notFoundMessage(group, group.value(), () -> {
            List<String> known = Stream.concat(groups().stream(), groupsAndParts().stream())
                    .map(GroupId::value)
                    .distinct()
                    .toList();
            return "No replica of " + group + " responds." + alternatives(group.value(), "groups", known);
        });
    }

    /** Explains to the operator why an entity type was not found; empty if any node has it. */
    Optional<String> notFoundMessage(EntityTypeKey<?> type) {
        return notFoundMessage(
                new GroupId(type.group()),
                type.name(),
                () -> "There is no entity type " + type.name() + "."
                        + alternatives(type.name(), "entity types", TypeScans.typesIn(this)));
    }

    private Optional<String> notFoundMessage(GroupId group, String subject, Supplier<String> ifUnknown) {
        if (groups().contains(groupOf(group))) {
            return Optional.empty();
        } else if (waitingTypes.containsKey(group)) {
            return Optional.of(waitingTypes.get(group));
        } else if (byGroup.containsKey(group)) {
            return awaitingMessage(group);
        } else if (replies.isEmpty()) {
            return Optional.of(
                    "No replica of " + subject + " responds, and neither does any node: " + unresponsive
                            + ". Are they up, and are these their addresses? Is uitto.system-name the name of their actor system?");
        }
        String missed = unresponsive.isEmpty() ? "" : " " + unresponsive + " do not respond, and may have it.";
        return Optional.of(ifUnknown.get() + missed);
    }

    private static String alternatives(String name, String kind, List<String> known) {
        String suggestion = NameSuggester.didYouMean(name, known);
        return !suggestion.isEmpty() || known.size() > MAX_NAMED ? suggestion : " The " + kind + " are " + known + ".";
    }

    /** Returns the cluster's problems, as text for the operator; empty if it is healthy. */
    List<String> problems() {
        return findings().stream().map(Finding::text).toList();
    }

    /** Returns the {@link #problems} with their kinds. */
    List<Finding> findings() {
        List<Finding> problems = new ArrayList<>(Kind.DUPLICATE_GROUP.ofAll(new GroupHealthChecks(this).duplicates()));
        unresponsive.forEach(
                contact -> problems.add(Kind.UNREACHABLE_NODE.of("The node at " + contact + " does not respond.")));
        replies.forEach((contact, status) -> status.unresponsive()
                .forEach(group -> problems.add(Kind.UNHEALTHY_REPLICA.of("The replica of " + group + " at " + contact
                        + " does not respond: is a handler of its actor blocking?"))));
        groups().stream()
                .filter(group -> leader(group).isEmpty())
                .forEach(group -> problems.add(
                        Kind.NO_LEADER.of("Group " + group + " has no leader among the responding nodes.")));
        replicas()
                .forEach(replica ->
                        problemOf(replica).map(Kind.UNHEALTHY_REPLICA::of).ifPresent(problems::add));
        byGroup().forEach((group, replicas) -> {
            if (!replicas.isEmpty() && replicas.stream().allMatch(Replica::lacksClasses)) {
                problems.add(
                        Kind.UNREADABLE_DATA.of(
                                "No responding replica of " + group
                                        + " runs a release that can read all of its data, so its backups and erasures are at risk."
                                        + " Deploy a release that can, or give up the values of a field with @Removed; see docs/reference/class-changes.md."));
            }
        });
        problems.addAll(Kind.FAILED_TYPE.ofAll(sharedTypes().problems(PartStatus.State.FAILED)));
        replicas().forEach(replica -> problems.addAll(Kind.FAILED_ENTITY.ofAll(failedEntities(replica))));
        replicas()
                .forEach(replica -> replica.status().views().stream()
                        .filter(view -> view.problem().isPresent())
                        .forEach(view -> problems.add(Kind.FAILED_VIEW.of(describe(
                                replica, true, view.text() + ". See UittoViewFailed in docs/operate/runbook.md.")))));
        replicas().stream()
                .flatMap(replica -> replica.status().memoryLimit().stream())
                .distinct()
                .forEach(limit ->
                        problems.add(Kind.MEMORY_LIMIT.of("Writes that would grow a state are rejected, because "
                                + limit + ". See UittoMemoryLimit in docs/operate/runbook.md.")));
        for (GroupId group : groups()) {
            Configuration members = members(group).orElse(Configuration.UNKNOWN);
            unresponsiveMembers(group).stream()
                    .filter(node -> members.contactOf(node)
                            .filter(this::hasFullyReplied)
                            .isPresent())
                    .forEach(node -> problems.add(
                            Kind.UNHEALTHY_REPLICA.of("Node " + node + " has no replica of " + group + " at "
                                    + members.contactOf(node).orElse("?") + ", where its group expects one.")));
        }
        return problems;
    }

    private static List<String> failedEntities(Replica replica) {
        FailedEntities failed = replica.status().failedEntities();
        List<String> lines = new ArrayList<>();
        replica.status()
                .failuresByGroup()
                .forEach((group, failures) -> failures.forEach(
                        failure -> lines.add("Node " + replica.node() + " in group " + group + ": " + failure.text())));
        if (failed.count() > 0) {
            lines.add(describe(
                    replica,
                    true,
                    "failed entities: " + failed.count() + ". See UittoEntityFailed in docs/operate/runbook.md."));
        }
        return lines;
    }

    /** Returns each version of each view, with its worst status among the replicas. */
    List<ViewStatus> worstViews() {
        Comparator<ViewStatus> health = Comparator.comparing(
                        (ViewStatus status) -> status.problem().isEmpty())
                .thenComparingInt(ViewStatus::builtPercent);
        Map<ViewStatus, ViewStatus> worst = new TreeMap<>(Comparator.comparing(ViewStatus::entityType)
                .thenComparing(ViewStatus::name)
                .thenComparingInt(ViewStatus::version));
        replicas()
                .forEach(replica -> replica.status()
                        .views()
                        .forEach(status -> worst.merge(status, status, BinaryOperator.minBy(health))));
        return worst.values().stream().filter(status -> !status.isUnique()).toList();
    }

    /** Returns notes and cleanup suggestions, which do not make the cluster unhealthy. */
    List<String> advice() {
        return Stream.concat(unservedTypes().stream(), groupAdvice().stream()).toList();
    }

    /** Describes the types that wait to be added to a log, or that a node lacks. Both are normal during a rolling update. */
    List<String> unservedTypes() {
        return Stream.concat(
                        waitingTypes.values().stream(), sharedTypes().problems(PartStatus.State.SUSPENDED).stream())
                .toList();
    }

    List<String> groupAdvice() {
        return Stream.concat(
                        byGroup.keySet().stream().flatMap(group -> awaitingMessage(group).stream()),
                        staleContacts.stream()
                                .map(contact -> "No node responds at " + contact
                                        + ", and no group has a member there: remove it from the contact points."))
                .toList();
    }

    /** Returns whether the node at {@code contact} has replied for all of its groups. */
    private boolean hasFullyReplied(String contact) {
        NodeStatus status = replies.get(contact);
        return status != null && status.unresponsive().isEmpty();
    }
}
