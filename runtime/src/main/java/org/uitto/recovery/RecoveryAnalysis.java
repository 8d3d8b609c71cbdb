package org.uitto.recovery;

import java.util.ArrayList;
import java.util.Collection;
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
import org.uitto.role.internal.ForeignNodes;

/** What the answers of a group's nodes mean for its recovery. Asks nobody, changes nothing. */
final class RecoveryAnalysis {
    /** What one replica says of itself, and where it was asked. */
    record Answer(String contact, GroupStatus status) {
        NodeId node() {
            return status.node();
        }

        Role role() {
            return status.role();
        }

        /** Whether its word counts: a node that has begun with an empty disk answers, and what it had is lost all the same. */
        private boolean counts() {
            return role() != Role.HALTED && role() != Role.NEWCOMER && role() != Role.RECOVERING;
        }

        private boolean isLed() {
            return role() == Role.LEADER
                    || (role() == Role.FOLLOWER && status.leader().isPresent());
        }
    }

    private final GroupId group;
    private final List<Answer> answers;
    private final Set<NodeId> lost;
    private final Optional<Configuration> members;

    /** A node that reports two groups of this name. The replies may then be from both, and cannot be compared. */
    private final Optional<Answer> conflicting;

    /** @param lost the nodes that the operator has named as lost */
    RecoveryAnalysis(GroupId group, Collection<Answer> answers, Collection<NodeId> lost) {
        this.group = group;
        this.members = members(answers);
        this.answers = answers.stream()
                .filter(answer -> members.get().isMember(answer.node()))
                .toList();
        this.lost = new TreeSet<>(lost);
        this.conflicting = answers.stream()
                .filter(answer -> answer.status()
                        .trouble()
                        .filter(ForeignNodes::isConflict)
                        .isPresent())
                .findFirst();
    }

    /** Who takes part, as the longest log says; that of a node whose part has ended may be of a group that was given up. */
    private static Optional<Configuration> members(Collection<Answer> answers) {
        return answers.stream()
                .max(Comparator.comparing((Answer answer) -> answer.role() != Role.HALTED)
                        .thenComparing(answer -> answer.status().lastLog()))
                .map(answer -> answer.status().configuration());
    }

    /** Those of {@code nodes} that are members; all if nobody says who is. */
    Set<NodeId> membersAmong(Collection<NodeId> nodes) {
        return nodes.stream()
                .filter(node -> members.filter(known -> !known.isMember(node)).isEmpty())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private Set<NodeId> nodes(Predicate<Answer> wanted) {
        return answers.stream().filter(wanted).map(Answer::node).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether it may be otherwise in a moment: followers of a leader that has just been lost take a while to notice. */
    boolean isSettling() {
        return !isMajority() && answers.stream().anyMatch(answer -> answer.isLed() || answer.role() == Role.RECOVERING);
    }

    /** Whether so many members have data that count that nothing is lost. */
    boolean isMajority() {
        return conflicting.isEmpty()
                && members.filter(known -> known.isQuorum(nodes(Answer::counts)))
                        .isPresent();
    }

    /** The members with data that count, the one to begin with first: whatever anyone of them has that was committed, that one has. */
    List<Answer> survivors() {
        List<Answer> survivors =
                new ArrayList<>(answers.stream().filter(Answer::counts).toList());
        survivors.sort(Comparator.comparing((Answer answer) -> answer.status().lastLog())
                .reversed()
                .thenComparing(answer -> answer.status().trouble().isPresent()));
        return survivors;
    }

    /**
     * Where an earlier recovery has stopped halfway: who has begun again and leads alone, and then those who were to join and have not given up
     * their former data. Empty if there is nothing of that.
     */
    List<Answer> leftUndone() {
        Optional<Answer> alone = answers.stream()
                .filter(answer -> answer.role() == Role.LEADER
                        && !answer.status().configuration().target().isEmpty())
                .filter(answer -> answer.status().configuration().voters().equals(Set.of(answer.node())))
                .findFirst();
        List<Answer> undone = new ArrayList<>(answers.stream()
                .filter(answer -> answer.role() == Role.HALTED && !lost.contains(answer.node()))
                .toList());
        if (alone.isEmpty() || undone.isEmpty()) {
            return List.of();
        }
        undone.add(0, alone.get());
        return undone;
    }

    /** Why the group can't begin again, in words for the operator; empty if it can. */
    Optional<String> obstacle() {
        if (members.isEmpty()) {
            return Optional.of("No node of " + group + " answers. Start those that are left first.");
        } else if (conflicting.isPresent()) {
            return conflicting.map(answer -> "Node " + answer.node() + " reports that "
                    + answer.status().trouble().orElseThrow());
        }
        Set<NodeId> there = nodes(Answer::counts);
        Set<NodeId> reading = nodes(answer -> answer.role() == Role.RECOVERING);
        Set<NodeId> unnamed = new TreeSet<>(members.get().members().keySet());
        unnamed.removeAll(there);
        unnamed.removeAll(lost);
        Set<NodeId> strangers = new TreeSet<>(lost);
        strangers.removeAll(membersAmong(lost));
        Set<NodeId> present = new TreeSet<>(lost);
        present.retainAll(there);
        if (isMajority()) {
            return Optional.of(there + " answer, and are a majority of " + members.get()
                    + ": nothing is lost. The group goes on with them by itself; replace the others by \"members replace\". If it does not go on,"
                    + " see \"status " + group + "\".");
        } else if (!reading.isEmpty()) {
            return Optional.of(
                    reading + " answer, and are still reading their data, which may be the latest that are left."
                            + " Wait until that is done, and look again: \"status " + group + "\" shows it.");
        } else if (!strangers.isEmpty()) {
            return Optional.of(strangers + " are no members of " + group + ", which has " + members.get() + ".");
        } else if (!present.isEmpty()) {
            return Optional.of(present
                    + " answer, and have their data, so they are not lost. Name only those that are gone for good.");
        }
        return halted().or(() -> unnamed.isEmpty()
                ? ofSurvivors()
                : Optional.of(unnamed
                        + " do not answer, or have no data that count, and were not named as lost. If they can come back with their"
                        + " disks, start them so: then nothing is lost. If these are gone for good, name them too."));
    }

    /** A node may have halted for a moment, with the best data of all. */
    private Optional<String> halted() {
        List<Answer> survivors = survivors();
        return answers.stream()
                .filter(answer -> answer.role() == Role.HALTED)
                .filter(answer -> !lost.contains(answer.node())
                        || survivors.isEmpty()
                        || answer.status()
                                        .lastLog()
                                        .compareTo(survivors.get(0).status().lastLog())
                                > 0)
                .findFirst()
                .map(answer -> "Node " + answer.node()
                        + " takes no part, and may have data that the others lack, up to entry "
                        + answer.status().lastLog().index() + ": "
                        + answer.status().trouble().orElse("it does not say why")
                        + ". Mend that and start it again. If its data are of no use, stop it, and name it as lost.");
    }

    private Optional<String> ofSurvivors() {
        List<Answer> survivors = survivors();
        if (survivors.isEmpty()) {
            return Optional.of("None of the nodes that answer has data of " + group + ". See \"status " + group
                    + "\"; if no disk can be brought back, restore a backup.");
        } else if (survivors.stream().anyMatch(Answer::isLed)) {
            return Optional.of("Somebody still leads " + group + ", or it seems so to "
                    + survivors.get(0).node() + ". Try again in a moment.");
        }
        Answer best = survivors.get(0);
        return best.status()
                .trouble()
                .map(trouble ->
                        "Node " + best.node() + " has the latest data, and its state can't be relied on: " + trouble
                                + " Mend that first. If another node's data are good enough, stop " + best.node()
                                + " and name it as lost.");
    }
}
