package org.uitto.recovery;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.recovery.Recovery.Access;
import org.uitto.recovery.RecoveryAnalysis.Answer;
import org.uitto.recovery.RecoveryPlan.Survivor;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/** Asks who is left of a group, and plans how it may begin again with them. Blocks its thread. */
final class SurvivorQuery {
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final Access access;
    private final Platform platform;
    private final GroupId group;
    private final Collection<NodeId> lost;
    private final Duration timeout;

    SurvivorQuery(Access access, Platform platform, GroupId group, Collection<NodeId> lost, Duration timeout) {
        this.access = access;
        this.platform = platform;
        this.group = group;
        this.lost = List.copyOf(lost);
        this.timeout = timeout;
    }

    /** @param isOneOfMany whether the lost nodes that are no members are those of other groups, and no mistake */
    RecoveryPlan plan(boolean isOneOfMany) {
        List<Answer> answers =
                answers(); // Takes all of the timeout if anyone is silent, and then one look would be all.
        long untilNanos = platform.nanoTime() + timeout.toNanos();
        while (true) {
            Collection<NodeId> ownLost =
                    isOneOfMany ? new RecoveryAnalysis(group, answers, lost).membersAmong(lost) : lost;
            RecoveryAnalysis findings = new RecoveryAnalysis(group, answers, ownLost);
            if (!findings.isSettling() || platform.nanoTime() > untilNanos) {
                return plan(findings, ownLost);
            }
            platform.sleep(PAUSE);
            answers = answers();
        }
    }

    private List<Answer> answers() {
        Map<NodeId, Answer> answers = new LinkedHashMap<>();
        Set<String> asked = new LinkedHashSet<>();
        Set<String> next = new LinkedHashSet<>(access.contactsOf(group));
        while (!next.isEmpty()) {
            Map<String, CompletableFuture<Optional<ReplicaStatus>>> questions = new LinkedHashMap<>();
            next.forEach(contact -> questions.put(
                    contact,
                    access.status(group, contact, timeout)
                            .handle((status, failure) -> Optional.ofNullable(status))
                            .toCompletableFuture()));
            asked.addAll(next);
            next.clear();
            questions.forEach((contact, question) -> question.join().ifPresent(status -> {
                answers.put(status.group().node(), new Answer(contact, status.group()));
                status.group()
                        .configuration()
                        .members()
                        .forEach((node, member) -> member.contact().ifPresent(next::add));
            }));
            next.removeAll(asked);
        }
        return List.copyOf(answers.values());
    }

    private RecoveryPlan plan(RecoveryAnalysis findings, Collection<NodeId> ownLost) {
        List<Answer> undone = findings.leftUndone();
        List<Answer> survivors = undone.isEmpty() ? findings.survivors() : undone;
        Optional<String> obstacle = undone.isEmpty() ? findings.obstacle() : Optional.empty();
        boolean isToBegin = undone.isEmpty() && obstacle.isEmpty();
        return new RecoveryPlan(
                group.value(),
                obstacle,
                undone.isEmpty() && findings.isMajority(),
                survivors.stream().map(SurvivorQuery::survivor).toList(),
                ownLost.stream().map(NodeId::value).collect(Collectors.toSet()),
                isToBegin
                        ? writtenAt(survivors.get(0), survivors.get(0).status().commitIndex())
                        : Optional.empty(),
                isToBegin
                        ? writtenAt(
                                survivors.get(0),
                                survivors.get(0).status().lastLog().index())
                        : Optional.empty(),
                !undone.isEmpty());
    }

    private Optional<Instant> writtenAt(Answer answer, long lastIndex) {
        return access.lastWritten(group, answer.contact(), lastIndex, timeout);
    }

    private static Survivor survivor(Answer answer) {
        GroupStatus status = answer.status();
        return new Survivor(
                status.node().value(),
                answer.contact().replaceFirst("~.*", ""), // What follows names a start.
                status.lastLog(),
                status.commitIndex());
    }
}
