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
import java.util.stream.Collectors;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.platform.Platform;
import org.uitto.recovery.Recovery.Access;
import org.uitto.recovery.RecoveryAnalysis.Reply;
import org.uitto.recovery.RecoveryPlan.Survivor;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.role.GroupStatus;

/** Queries the surviving replicas of a group, and plans its recovery. Blocks its thread. */
final class SurvivorQuery {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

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

    /**
     * Returns the plan.
     *
     * @param isOneOfMany whether several groups are being recovered, so that lost nodes need not be members of this one
     */
    RecoveryPlan plan(boolean isOneOfMany) {
        List<Reply> replies = queryAll();
        // The deadline starts after the first query, which takes the whole timeout if any node is unresponsive.
        long deadlineNanos = platform.nanoTime() + timeout.toNanos();
        while (true) {
            Collection<NodeId> ownLost =
                    isOneOfMany ? new RecoveryAnalysis(group, replies, lost).membersAmong(lost) : lost;
            RecoveryAnalysis analysis = new RecoveryAnalysis(group, replies, ownLost);
            if (!analysis.isSettling() || platform.nanoTime() > deadlineNanos) {
                return plan(analysis, ownLost);
            }
            platform.sleep(POLL_INTERVAL);
            replies = queryAll();
        }
    }

    private List<Reply> queryAll() {
        Map<NodeId, Reply> replies = new LinkedHashMap<>();
        Set<String> asked = new LinkedHashSet<>();
        Set<String> next = new LinkedHashSet<>(access.contactsOf(group));
        while (!next.isEmpty()) {
            Map<String, ReplicaStatus> statuses =
                    platform.join(StageResults.successful(next, contact -> access.status(group, contact, timeout)));
            asked.addAll(next);
            next.clear();
            statuses.forEach((contact, status) -> {
                replies.put(status.group().node(), new Reply(contact, status.group()));
                status.group()
                        .configuration()
                        .members()
                        .forEach((_, member) -> member.contact().ifPresent(next::add));
            });
            next.removeAll(asked);
        }
        return List.copyOf(replies.values());
    }

    private RecoveryPlan plan(RecoveryAnalysis analysis, Collection<NodeId> ownLost) {
        List<Reply> interrupted = analysis.interruptedRecovery();
        List<Reply> survivors = interrupted.isEmpty() ? analysis.survivors() : interrupted;
        Optional<String> problem = interrupted.isEmpty() ? analysis.problem() : Optional.empty();
        boolean canBootstrap = interrupted.isEmpty() && problem.isEmpty();
        return new RecoveryPlan(
                group.value(),
                problem,
                interrupted.isEmpty() && analysis.hasQuorum(),
                survivors.stream().map(SurvivorQuery::survivor).toList(),
                ownLost.stream().map(NodeId::value).collect(Collectors.toSet()),
                canBootstrap
                        ? writtenAt(
                                survivors.getFirst(),
                                survivors.getFirst().status().commitIndex())
                        : Optional.empty(),
                canBootstrap
                        ? writtenAt(
                                survivors.getFirst(),
                                survivors.getFirst().status().lastLog().index())
                        : Optional.empty(),
                !interrupted.isEmpty());
    }

    private Optional<Instant> writtenAt(Reply reply, long lastIndex) {
        return access.lastWritten(group, reply.contact(), lastIndex, timeout);
    }

    private static Survivor survivor(Reply reply) {
        GroupStatus status = reply.status();
        return new Survivor(
                status.node().value(),
                reply.contact().replaceFirst("~.*", ""), // The suffix identifies an incarnation.
                status.lastLog(),
                status.commitIndex());
    }
}
