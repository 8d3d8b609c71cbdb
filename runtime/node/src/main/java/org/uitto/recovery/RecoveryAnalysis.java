package org.uitto.recovery;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;

/** Determines from the replicas' status replies whether and how a group can be recovered. Has no side effects. */
final class RecoveryAnalysis {
    /** One replica's status, and the address that it came from. */
    record Reply(String contact, GroupStatus status) {
        NodeId node() {
            return status.node();
        }

        Role role() {
            return status.role();
        }

        /**
         * Returns whether the replica's data is usable. A node that started with an empty disk replies, but has lost
         * its data.
         */
        private boolean hasUsableData() {
            return role() != Role.HALTED && role() != Role.NEWCOMER && role() != Role.RECOVERING;
        }

        private boolean hasLeader() {
            return role() == Role.LEADER
                    || (role() == Role.FOLLOWER && status.leader().isPresent());
        }
    }

    private final GroupId group;
    private final List<Reply> replies;
    private final Set<NodeId> lost;
    private final Optional<Configuration> members;

    /** A node that reports two groups of this name. The replies may then be from both, and cannot be compared. */
    private final Optional<Reply> conflicting;

    /**
     * Creates an analysis.
     *
     * @param lost the nodes that the operator has named as lost
     */
    RecoveryAnalysis(GroupId group, Collection<Reply> replies, Collection<NodeId> lost) {
        this.group = group;
        this.members = members(replies);
        this.replies = replies.stream()
                .filter(reply -> members.get().isMember(reply.node()))
                .toList();
        this.lost = new TreeSet<>(lost);
        this.conflicting =
                replies.stream().filter(reply -> reply.status().nameConflict()).findFirst();
    }

    /**
     * Returns the configuration in the most up-to-date log. Halted nodes come last, because theirs may be of an
     * abandoned group.
     */
    private static Optional<Configuration> members(Collection<Reply> replies) {
        return replies.stream()
                .max(Comparator.comparing((Reply reply) -> reply.role() != Role.HALTED)
                        .thenComparing(reply -> reply.status().lastLog()))
                .map(reply -> reply.status().configuration());
    }

    /** Returns the members among {@code nodes}; all of them if the configuration is unknown. */
    Set<NodeId> membersAmong(Collection<NodeId> nodes) {
        return nodes.stream()
                .filter(node -> members.filter(known -> !known.isMember(node)).isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Set<NodeId> nodes(Predicate<Reply> filter) {
        return replies.stream().filter(filter).map(Reply::node).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether the result may change shortly: followers take a while to notice that their leader is lost. */
    boolean isSettling() {
        return !hasQuorum() && replies.stream().anyMatch(reply -> reply.hasLeader() || reply.role() == Role.RECOVERING);
    }

    /** Returns whether a quorum has usable data, in which case nothing is lost. */
    boolean hasQuorum() {
        return conflicting.isEmpty()
                && members.filter(known -> known.isQuorum(nodes(Reply::hasUsableData)))
                        .isPresent();
    }

    /**
     * Returns the members with usable data, most up-to-date first. The first has every committed entry that any of them
     * has.
     */
    List<Reply> survivors() {
        List<Reply> survivors =
                new ArrayList<>(replies.stream().filter(Reply::hasUsableData).toList());
        survivors.sort(Comparator.comparing((Reply reply) -> reply.status().lastLog())
                .reversed()
                .thenComparing(reply -> reply.status().trouble().isPresent()));
        return survivors;
    }

    /**
     * Returns the nodes of an interrupted recovery: the new sole leader, followed by the survivors that have not yet
     * discarded their old data to join it. Empty if there is no such recovery.
     */
    List<Reply> interruptedRecovery() {
        Optional<Reply> soleLeader = replies.stream()
                .filter(reply -> reply.role() == Role.LEADER
                        && !reply.status().configuration().target().isEmpty())
                .filter(reply -> reply.status().configuration().voters().equals(Set.of(reply.node())))
                .findFirst();
        List<Reply> pending = new ArrayList<>(replies.stream()
                .filter(reply -> reply.role() == Role.HALTED && !lost.contains(reply.node()))
                .toList());
        if (soleLeader.isEmpty() || pending.isEmpty()) {
            return List.of();
        }
        pending.add(0, soleLeader.get());
        return Collections.unmodifiableList(pending);
    }

    /** Returns why the group cannot be recovered, as text for the operator; empty if it can. */
    Optional<String> problem() {
        if (members.isEmpty()) {
            return Optional.of("No node of " + group + " replied. Start the surviving nodes first.");
        } else if (conflicting.isPresent()) {
            return conflicting.map(reply -> "Node " + reply.node() + " reports that "
                    + reply.status().trouble().orElseThrow());
        }
        Set<NodeId> usable = nodes(Reply::hasUsableData);
        Set<NodeId> loading = nodes(reply -> reply.role() == Role.RECOVERING);
        Set<NodeId> unnamed = new TreeSet<>(members.get().members().keySet());
        unnamed.removeAll(usable);
        unnamed.removeAll(lost);
        Set<NodeId> unknown = new TreeSet<>(lost);
        unknown.removeAll(membersAmong(lost));
        Set<NodeId> present = new TreeSet<>(lost);
        present.retainAll(usable);
        if (hasQuorum()) {
            return Optional.of(usable + " replied, and are a majority of " + members.get()
                    + ": nothing is lost. The group stays available without a recovery; replace the other nodes with \"members replace\". If it is unavailable, see \"status "
                    + group + "\".");
        } else if (!loading.isEmpty()) {
            return Optional.of(loading
                    + " are still loading their data, which may be the latest that is left. Wait until \"status "
                    + group + "\" shows that they are done, and try again.");
        } else if (!unknown.isEmpty()) {
            return Optional.of(unknown + " are not members of " + group + ", which has " + members.get() + ".");
        } else if (!present.isEmpty()) {
            return Optional.of(present
                    + " replied and have their data, so they are not lost. Name only nodes that are permanently lost.");
        }
        return haltedNodeProblem()
                .or(
                        () -> unnamed.isEmpty()
                                ? survivorProblem()
                                : Optional.of(
                                        unnamed
                                                + " did not reply or have no usable data, and were not named as lost. If they can be started with their disks, do that: then nothing is lost. If they are permanently lost, name them too."));
    }

    /** A halted node may be repairable, and may have the latest data. */
    private Optional<String> haltedNodeProblem() {
        List<Reply> survivors = survivors();
        return replies.stream()
                .filter(reply -> reply.role() == Role.HALTED)
                .filter(reply -> !lost.contains(reply.node())
                        || survivors.isEmpty()
                        || reply.status()
                                        .lastLog()
                                        .compareTo(survivors.getFirst().status().lastLog())
                                > 0)
                .findFirst()
                .map(reply ->
                        "Node " + reply.node() + " has halted, and may have data that the others lack, up to entry "
                                + reply.status().lastLog().index() + ": "
                                + reply.status().trouble().orElse("no reason given")
                                + ". Fix that and restart it. If its data is unusable, stop it and name it as lost.");
    }

    private Optional<String> survivorProblem() {
        List<Reply> survivors = survivors();
        if (survivors.isEmpty()) {
            return Optional.of("None of the responding nodes has data of " + group + ". See \"status " + group
                    + "\"; if no disk can be brought back, restore a backup.");
        } else if (survivors.stream().anyMatch(Reply::hasLeader)) {
            return Optional.of("Group " + group + " still has a leader, according to "
                    + survivors.getFirst().node() + ". Try again in a moment.");
        }
        Reply best = survivors.getFirst();
        return best.status()
                .trouble()
                .map(error -> "Node " + best.node() + " has the latest data, but its state is unreliable: " + error
                        + " Fix that first. If another node's data is good enough, stop " + best.node()
                        + " and name it as lost.");
    }
}
