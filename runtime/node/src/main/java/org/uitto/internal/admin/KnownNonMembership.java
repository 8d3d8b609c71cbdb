package org.uitto.internal.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.log.NodeId;
import org.uitto.role.GroupStatus;

/**
 * Remembers the groups of which this node is no member, so that a readiness probe sends no request for them. A finding holds until the
 * replica changes: a leader contacts every new member, and so changes its term or its log, before it makes it a voter. Thread-safe.
 */
public final class KnownNonMembership {
    /** With more groups in doubt, it is cheaper to ask each node for all groups that it leads. */
    private static final int MAX_SINGLE_CHECKS = 3;

    /** A group as its leader reports it. */
    public record LedGroup(GroupId group, long term, Configuration members) {}

    private record Progress(long incarnation, long term, Optional<NodeId> leader, LogPosition last) {
        static Progress of(GroupStatus own) {
            return new Progress(own.incarnation(), own.term(), own.leader(), own.lastLog());
        }
    }

    private final Supplier<List<String>> nodes;
    private final BiFunction<String, Duration, CompletionStage<List<LedGroup>>> ledGroups;
    private final Map<GroupId, Progress> confirmedAt = new ConcurrentHashMap<>();

    /** @param ledGroups asks one of the {@code nodes} for the groups that it leads */
    public KnownNonMembership(
            Supplier<List<String>> nodes, BiFunction<String, Duration, CompletionStage<List<LedGroup>>> ledGroups) {
        this.nodes = nodes;
        this.ledGroups = ledGroups;
    }

    /** Returns whether the group has been found to exclude this node, and has not contacted it since. */
    boolean holdsFor(GroupStatus own) {
        return own.trouble().isEmpty() && Progress.of(own).equals(confirmedAt.get(own.group()));
    }

    void confirm(GroupStatus own) {
        confirmedAt.put(own.group(), Progress.of(own));
    }

    /**
     * Asks all nodes about the groups that do not list this node in its own log, if many of them are unconfirmed, as after a start. It waits
     * for silent nodes only while a group's leader is missing.
     *
     * @return those of these groups whose leader has replied
     */
    CompletionStage<Set<GroupId>> survey(List<GroupStatus> replicas, Duration timeout) {
        Map<GroupId, GroupStatus> inDoubt = replicas.stream()
                .filter(own -> own.trouble().isEmpty() && !holdsFor(own))
                .filter(own ->
                        own.lastLog().index() == 0 || !own.configuration().isMember(own.node()))
                .collect(Collectors.toMap(GroupStatus::group, Function.identity()));
        if (inDoubt.size() <= MAX_SINGLE_CHECKS) {
            return completedFuture(Set.of());
        }
        Set<GroupId> found = ConcurrentHashMap.newKeySet();
        CompletableFuture<Set<GroupId>> result = new CompletableFuture<>();
        StageResults.successful(
                        nodes.get(),
                        node -> ledGroups.apply(node, timeout).thenApply(groups -> {
                            for (LedGroup led : groups) {
                                GroupStatus own = inDoubt.get(led.group());
                                if (own != null && led.term() >= own.term()) {
                                    if (!led.members().isMember(own.node())) {
                                        confirm(own);
                                    }
                                    found.add(led.group());
                                }
                            }
                            return found.size() == inDoubt.size() && result.complete(found);
                        }))
                .thenRun(() -> result.complete(found));
        return result;
    }
}
