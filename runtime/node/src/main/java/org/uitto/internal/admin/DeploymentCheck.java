package org.uitto.internal.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.uitto.internal.census.GroupCopy.isEmpty;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.uitto.backup.internal.SliceOwners;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.internal.census.CensusScope;
import org.uitto.internal.census.NodeCensus;
import org.uitto.log.GroupId;
import org.uitto.node.ReplicaAddress;
import org.uitto.role.GroupStatus;

/**
 * Recognizes a group that not all of its voters run, as during a rolling update that adds or removes an entity type or an actor. Uses requests
 * that every release supports. Thread-safe.
 */
public final class DeploymentCheck {
    private enum Voter {
        /** It replies, and does not run the entity type or actor. */
        ABSENT,
        EMPTY,
        LOADING,
        MAY_HAVE_LOG,
        UNRESPONSIVE
    }

    private final AdminClient admin;
    private final Function<GroupId, List<String>> contacts;

    /** The groups that were found partly deployed. They still count as that while they bootstrap, or all nodes would be unready at once. */
    private final Set<GroupId> partlyDeployed = ConcurrentHashMap.newKeySet();

    /** @param contacts the candidate addresses of a group's members */
    public DeploymentCheck(AdminClient admin, Function<GroupId, List<String>> contacts) {
        this.admin = admin;
        this.contacts = contacts;
    }

    private static boolean awaitsBootstrap(List<Voter> voters) {
        return !voters.contains(Voter.MAY_HAVE_LOG)
                && !voters.contains(Voter.LOADING)
                && Collections.frequency(voters, Voter.EMPTY) < voters.size()
                && 2 * Collections.frequency(voters, Voter.UNRESPONSIVE) < voters.size();
    }

    /** Returns whether a voter does not run the group of {@code own}, which has no leader, or the group awaits its bootstrap. */
    CompletionStage<Boolean> isPartlyDeployed(GroupStatus own, Duration timeout) {
        if (own.role() == GroupStatus.Role.RECOVERING) {
            return completedFuture(false); // It may have a long log, and a backup cannot tell yet.
        } else if (isEmpty(own) && partlyDeployed.contains(own.group())) {
            return completedFuture(true);
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        List<CompletionStage<Voter>> replies = ask(own, timeout);
        for (CompletionStage<Voter> reply : replies) {
            reply.thenAccept(voter -> {
                if (voter == Voter.ABSENT) {
                    result.complete(true);
                }
            });
        }
        StageResults.all(replies)
                .thenAccept(voters ->
                        result.complete(voters.contains(Voter.ABSENT) || (isEmpty(own) && awaitsBootstrap(voters))));
        return result;
    }

    /**
     * Returns whether a release is replacing all groups of this node. A majority of the voters must reply, and one must run only other types
     * and actors. That voter or this node must have a log, which no node of a new cluster has.
     *
     * @param own the replicas that may be members, among {@code all} of this node
     */
    CompletionStage<Boolean> isReplacingAll(List<GroupStatus> own, List<GroupStatus> all, Duration timeout) {
        List<GroupId> names = all.stream()
                .map(replica -> SliceOwners.firstGroupOf(replica.group()))
                .toList();
        boolean hasLog = all.stream().anyMatch(DeploymentCheck::hasLog);
        CompletableFuture<Boolean> hasOtherRelease = new CompletableFuture<>();
        if (!hasLog && own.stream().allMatch(replica -> partlyDeployed.contains(replica.group()))) {
            hasOtherRelease.complete(true); // The last node of the old release may be restarting.
        }
        List<String> voters = own.stream().flatMap(this::votersOf).distinct().toList();
        CompletableFuture<Boolean> hasMajority = new CompletableFuture<>();
        AtomicInteger replyCount = new AtomicInteger();
        var _ = StageResults.all(voters.stream()
                        .map(contact -> admin.census()
                                .node(contact, CensusScope.STARTED, timeout)
                                .thenAccept(node -> {
                                    if (runsOnlyOthers(node, names, hasLog)) {
                                        hasOtherRelease.complete(true);
                                    }
                                    if (node.isResponsive() && 2 * replyCount.incrementAndGet() > voters.size()) {
                                        hasMajority.complete(true);
                                    }
                                }))
                        .toList())
                .handle((_, _) -> hasOtherRelease.complete(false))
                .thenRun(() -> hasMajority.complete(false));
        return hasOtherRelease.thenCombine(hasMajority, Boolean::logicalAnd);
    }

    private static boolean runsOnlyOthers(NodeCensus node, List<GroupId> names, boolean ownHasLog) {
        return node.unresponsiveGroups().isEmpty()
                && node.started().stream().map(SliceOwners::firstGroupOf).noneMatch(names::contains)
                && node.replicas().stream().anyMatch(replica -> ownHasLog || hasLog(replica));
    }

    private static boolean hasLog(GroupStatus replica) {
        return replica.lastLog().index() > 0;
    }

    /** Records that {@code group} was partly deployed while this node was ready. */
    void remember(GroupId group) {
        partlyDeployed.add(group);
    }

    /** A node that joins the cluster knows no voters, and uses its contacts. */
    private Stream<String> votersOf(GroupStatus replica) {
        List<String> voters = replica.configuration().voters().stream()
                .flatMap(node -> replica.configuration().contactOf(node).stream())
                .toList();
        return (voters.isEmpty() ? contacts.apply(replica.group()) : voters)
                .stream().map(ReplicaAddress::withoutStart);
    }

    private List<CompletionStage<Voter>> ask(GroupStatus replica, Duration timeout) {
        CensusScope scope = CensusScope.NODES.naming(List.of(replica.group()));
        return votersOf(replica)
                .map(contact -> admin.census().node(contact, scope, timeout).thenApply(node -> voterOf(node, replica)))
                .toList();
    }

    /** A group that has a log is being removed only if the voter has started without it. */
    private static Voter voterOf(NodeCensus node, GroupStatus own) {
        GroupId group = own.group();
        if (!node.isResponsive()) {
            return Voter.UNRESPONSIVE;
        } else if (node.started().contains(group)) {
            return node.copyOf(group)
                    .status()
                    .map(status -> voterOf(status.group()))
                    .orElse(Voter.MAY_HAVE_LOG);
        }
        boolean isStarting = node.started().isEmpty() || node.isStarting();
        return node.started().contains(SliceOwners.firstGroupOf(group)) || (isStarting && hasLog(own))
                ? Voter.MAY_HAVE_LOG
                : Voter.ABSENT;
    }

    private static Voter voterOf(GroupStatus replica) {
        if (replica.role() == GroupStatus.Role.RECOVERING) {
            return Voter.LOADING;
        }
        return isEmpty(replica) ? Voter.EMPTY : Voter.MAY_HAVE_LOG;
    }
}
