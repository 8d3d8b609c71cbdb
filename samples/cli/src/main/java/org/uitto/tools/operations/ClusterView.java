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
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.NodeStatus;
import org.uitto.Raft;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.FailedEntities;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.PeerStatus;
import org.uitto.tools.commandline.NearestName;

/**
 * How the replicas of a cluster stand, as its nodes said when they were asked together.
 *
 * @param answers of the nodes that answered, by their contacts
 * @param absent the contacts of those that did not
 * @param strangers contacts of the settings at which nobody answers, and no group has a member
 * @param byGroup the replicas that answered, in the order of their nodes
 */
record ClusterView(
        SortedMap<String, NodeStatus> answers,
        SortedSet<String> absent,
        SortedSet<String> strangers,
        SortedMap<GroupId, List<Replica>> byGroup) {
    private static final int MAX_NAMED = 20;

    /** After how long without an answer a leader misses a node. */
    private static final int MISSED_MILLIS = 1_000;

    /** A replica and the contact of its node. */
    record Replica(String contact, ReplicaStatus status) {
        GroupId group() {
            return status.group().group();
        }

        NodeId node() {
            return status.group().node();
        }
    }

    ClusterView(SortedMap<String, NodeStatus> answers, SortedSet<String> absent, SortedSet<String> strangers) {
        this(answers, absent, strangers, byGroup(answers));
    }

    private static SortedMap<GroupId, List<Replica>> byGroup(Map<String, NodeStatus> answers) {
        SortedMap<GroupId, List<Replica>> byGroup = new TreeMap<>();
        answers.forEach((contact, status) -> status.groups()
                .forEach(replica -> byGroup.computeIfAbsent(replica.group().group(), group -> new ArrayList<>())
                        .add(new Replica(contact, replica))));
        byGroup.values().forEach(replicas -> replicas.sort(Comparator.comparing(Replica::node)));
        return byGroup;
    }

    /** Asks every node that the settings of {@code raft} name, and every other member of a group that these know of. */
    static ClusterView ask(Raft raft, Duration timeout) {
        return ClusterInquiry.of(raft).look(contact -> timeout).view();
    }

    /** Where the members are whose replicas have not answered; whoever has answered from elsewhere need not be looked for there. */
    Set<String> contactsOfUnheard() {
        Set<String> contacts = new TreeSet<>();
        byGroup.values().forEach(replicas -> {
            Set<NodeId> heard = replicas.stream().map(Replica::node).collect(Collectors.toSet());
            replicas.forEach(replica -> replica.status()
                    .group()
                    .configuration()
                    .members()
                    .forEach((node, member) -> {
                        if (!heard.contains(node)) {
                            member.contact().ifPresent(contacts::add);
                        }
                    }));
        });
        return contacts;
    }

    /** Whoever is absent and no member is a stranger, if all groups have said who their members are. */
    ClusterView toldApart() {
        Set<String> members = new TreeSet<>();
        for (GroupId group : groups()) {
            Optional<Replica> leader = leader(group);
            if (leader.isEmpty()) {
                return this;
            }
            leader.get()
                    .status()
                    .group()
                    .configuration()
                    .members()
                    .forEach((node, member) -> member.contact().ifPresent(members::add));
        }
        SortedSet<String> missed = new TreeSet<>(absent);
        missed.removeIf(contact -> !answers.isEmpty() && !members.contains(contact));
        SortedSet<String> others = new TreeSet<>(absent);
        others.removeAll(missed);
        return new ClusterView(answers, missed, others);
    }

    /** Whether {@code replica} is of a node that its group has removed, or not added yet. */
    boolean isStranger(Replica replica) {
        return leader(replica.group())
                .filter(leader -> !leader.status().group().configuration().isMember(replica.node()))
                .isPresent();
    }

    /** Only {@code group}. */
    ClusterView of(GroupId group) {
        SortedMap<String, NodeStatus> narrowed = new TreeMap<>();
        answers.forEach((contact, status) -> narrowed.put(
                contact,
                new NodeStatus(
                        status.groups().stream()
                                .filter(replica -> replica.group().group().equals(group))
                                .toList(),
                        status.silent().stream().filter(group::equals).toList())));
        return new ClusterView(narrowed, absent, strangers);
    }

    /** All replicas that answered, by group and then by node. */
    List<Replica> replicas() {
        return byGroup.values().stream().flatMap(List::stream).toList();
    }

    /** The replicas of {@code group} that are like this. */
    private Stream<Replica> of(GroupId group, Predicate<Replica> like) {
        return byGroup.getOrDefault(group, List.of()).stream().filter(like);
    }

    /** The nodes with whose replicas of {@code group} something is wrong. */
    List<NodeId> troubled(GroupId group) {
        return of(group, replica -> troubleOf(replica).isPresent())
                .map(Replica::node)
                .toList();
    }

    /** The groups of which any node says that it has a replica. */
    SortedSet<GroupId> groups() {
        SortedSet<GroupId> groups = new TreeSet<>(byGroup.keySet());
        answers.values().forEach(status -> groups.addAll(status.silent()));
        return groups;
    }

    /** The replica that leads the highest term of {@code group} that anyone leads. */
    Optional<Replica> leader(GroupId group) {
        return of(group, replica -> replica.status().group().role() == Role.LEADER)
                .max(Comparator.comparingLong(
                        replica -> replica.status().group().term()));
    }

    /** What the leader knows of {@code replica}, if it follows one. */
    Optional<PeerStatus> asSeenByLeader(Replica replica) {
        return leader(replica.group())
                .flatMap(leader -> leader.status().group().peers().stream()
                        .filter(peer -> peer.node().equals(replica.node()))
                        .findFirst());
    }

    /** What is wrong with {@code replica}, in words for the operator: as it says itself, or since it has no part in what its group does. */
    private Optional<String> troubleOf(Replica replica) {
        GroupStatus status = replica.status().group();
        if (status.trouble().isPresent()) {
            return status.trouble().map(trouble -> inWords(replica, status.role() != Role.HALTED, trouble));
        } else if (status.leader().isPresent() || !isMissedByLeader(replica)) {
            return Optional.empty();
        }
        String reason = status.role() == Role.RECOVERING
                ? "it still reads its data."
                : "it is " + StatusTable.inWords(status.role())
                        + " and knows no leader. Do the nodes reach each other?";
        return Optional.of(inWords(replica, false, reason));
    }

    /** Who has just been added, or elects a leader with the others, hears of that leader in a moment. */
    private boolean isMissedByLeader(Replica replica) {
        return asSeenByLeader(replica)
                .filter(peer -> peer.heardMillisAgo() >= MISSED_MILLIS)
                .isPresent();
    }

    private static String inWords(Replica replica, boolean takesPart, String trouble) {
        return "Node " + replica.node() + (takesPart ? " in group " : " takes no part in group ") + replica.group()
                + ": " + trouble;
    }

    /** Who takes part in {@code group}, as its leader says, or else whoever has the newest configuration. */
    Optional<Configuration> members(GroupId group) {
        return leader(group)
                .or(() -> of(group, replica -> true)
                        .max(Comparator.comparingLong(
                                replica -> replica.status().group().configurationIndex())))
                .map(replica -> replica.status().group().configuration());
    }

    /** The members of {@code group} whose replicas have not answered. */
    SortedSet<NodeId> unheard(GroupId group) {
        SortedSet<NodeId> unheard = new TreeSet<>();
        members(group).ifPresent(known -> unheard.addAll(known.members().keySet()));
        of(group, replica -> true).forEach(replica -> unheard.remove(replica.node()));
        return unheard;
    }

    /** Whether the node that {@code group} knows as {@code node} answers, be it without a replica of the group. */
    boolean isReached(GroupId group, NodeId node) {
        return members(group)
                .flatMap(known -> known.contactOf(node))
                .filter(contact -> answers.containsKey(contact))
                .isPresent();
    }

    /** All contacts at which nobody has answered. */
    Set<String> unanswered() {
        Set<String> all = new TreeSet<>(absent);
        all.addAll(strangers);
        return all;
    }

    /** Why nothing is known of {@code group}, in words for the operator; empty if any node has a replica of it. */
    Optional<String> absenceOf(GroupId group) {
        if (groups().contains(group)) {
            return Optional.empty();
        } else if (answers.isEmpty()) {
            return Optional.of("No replica of " + group + " answers, and none of the nodes: " + absent
                    + ". Are they up, and are these their addresses?");
        }
        List<String> known = groups().stream().map(GroupId::value).toList();
        String missed = absent.isEmpty() ? "" : " " + absent + " do not answer, and may have it.";
        String nearest = NearestName.didYouMean(group.value(), known);
        String others = !nearest.isEmpty() || known.size() > MAX_NAMED ? "" : " The groups are " + known + ".";
        return Optional.of("No replica of " + group + " answers." + nearest + others + missed);
    }

    /** What is not as it should be, in words for the operator; empty if all is well. */
    List<String> troubles() {
        List<String> troubles = new ArrayList<>(new GroupVerdicts(this).duplicates());
        absent.forEach(contact -> troubles.add("The node at " + contact + " does not answer."));
        answers.forEach((contact, status) -> status.silent()
                .forEach(group -> troubles.add("The replica of " + group + " at " + contact
                        + " does not answer: does a handler of its actor block?")));
        groups().stream()
                .filter(group -> leader(group).isEmpty())
                .forEach(group -> troubles.add("Group " + group + " has no leader among the nodes that answer."));
        replicas().forEach(replica -> troubleOf(replica).ifPresent(troubles::add));
        replicas().forEach(replica -> troubles.addAll(failedEntities(replica)));
        for (GroupId group : groups()) {
            Configuration members = members(group).orElse(Configuration.UNKNOWN);
            unheard(group).stream()
                    .filter(node ->
                            members.contactOf(node).filter(this::hasAnswered).isPresent())
                    .forEach(node -> troubles.add("Node " + node + " has no replica of " + group + " at "
                            + members.contactOf(node).orElse("?") + ", where its group believes it to be."));
        }
        return troubles;
    }

    private static List<String> failedEntities(Replica replica) {
        FailedEntities failed = replica.status().failedEntities();
        List<String> lines = new ArrayList<>();
        failed.named().forEach(failure -> lines.add(inWords(replica, true, failure.text())));
        if (failed.count() > 0) {
            lines.add(inWords(
                    replica,
                    true,
                    "failed entities: " + failed.count() + ". See UittoEntityFailed in docs/operate/runbook.md."));
        }
        return lines;
    }

    /** What could be tidied up although all is well, in words for the operator. */
    List<String> advice() {
        return strangers.stream()
                .map(contact -> "Nobody answers at " + contact
                        + ", and no group has a member there: take it out of the contact points.")
                .toList();
    }

    /** Whether the node there has answered, and not just kept silent about a group. */
    private boolean hasAnswered(String contact) {
        NodeStatus status = answers.get(contact);
        return status != null && status.silent().isEmpty();
    }
}
