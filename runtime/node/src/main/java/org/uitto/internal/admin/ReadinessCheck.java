package org.uitto.internal.admin;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.log.GroupId;
import org.uitto.log.NodeId;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ViewStatus;
import org.uitto.role.GroupStatus;
import org.uitto.role.GroupStatus.Role;
import org.uitto.role.PeerStatus;

/**
 * Determines why a node is not ready. Queries the leaders, because only a leader knows a follower's
 * lag.
 *
 * @param contacts the candidate addresses of a group's members
 * @param configuredAddress the address from the settings, for a node that has none in the group's configuration
 * @param running the groups that currently have a replica here; a replica may start further groups once it has
 *     recovered its state
 * @param recoveredIndex the last index of a replica's log when it started
 * @param mayBeSpare whether the node is ready without being a member of any group, as automatic balancing may leave it
 * @param isStarting whether the node has never been ready
 */
public record ReadinessCheck(
        AdminClient adminClient,
        DeploymentCheck deployment,
        KnownNonMembership nonMembership,
        Function<GroupId, List<String>> contacts,
        Function<NodeId, Optional<String>> configuredAddress,
        Supplier<Set<GroupId>> running,
        ToLongFunction<GroupId> recoveredIndex,
        boolean mayBeSpare,
        boolean isStarting,
        Duration timeout) {
    /** The lag that still counts as caught up: a busy group writes this many entries in a moment. */
    private static final long MAX_LAG_ENTRIES = 10_000;

    /** The readiness of one replica, and whether its node is a member of a group that can run. */
    private record ReplicaReadiness(boolean isMember, Optional<String> obstacle, Optional<GroupId> partlyDeployed) {
        static final ReplicaReadiness READY = new ReplicaReadiness(true, Optional.empty());

        ReplicaReadiness(boolean isMember, Optional<String> obstacle) {
            this(isMember, obstacle, Optional.empty());
        }
    }

    /**
     * Checks the node, given the status of its replicas. Groups of which it is not a member, and those that a rolling update
     * is adding or removing, are ignored, unless it has no others and the update does not replace them all.
     */
    public CompletionStage<List<String>> of(NodeReplicas own) {
        if (own.statuses().isEmpty() && own.unresponsive().isEmpty()) {
            return CompletableFuture.completedFuture(List.of("No replicated actor runs on this node yet."));
        }
        List<GroupStatus> replicas =
                own.statuses().stream().map(ReplicaStatus::group).toList();
        return nonMembership.survey(replicas, timeout).thenCompose(led -> of(own, replicas, led));
    }

    /** @param led the groups whose leader has just reported their members */
    private CompletionStage<List<String>> of(NodeReplicas own, List<GroupStatus> replicas, Set<GroupId> led) {
        Map<Boolean, List<ReplicaStatus>> byNonMembership = own.statuses().stream()
                .collect(Collectors.partitioningBy(replica -> nonMembership.holdsFor(replica.group())));
        List<ReplicaStatus> toCheck = byNonMembership.getOrDefault(false, List.of());
        List<ReplicaReadiness> ignored = byNonMembership.getOrDefault(true, List.of()).stream()
                .map(replica -> notMember(replica.group()))
                .toList();
        List<CompletionStage<ReplicaReadiness>> checks = toCheck.stream()
                .map(replica -> of(replica, led.contains(replica.group().group())))
                .toList();
        List<GroupStatus> possiblyOwn =
                toCheck.stream().map(ReplicaStatus::group).toList();
        // Started now, so that a node that is down costs only one timeout.
        CompletionStage<Boolean> isReplacingAll = own.unresponsive().isEmpty()
                        && !possiblyOwn.isEmpty()
                        && possiblyOwn.stream().noneMatch(replica -> led.contains(replica.group()))
                        && possiblyOwn.stream().allMatch(ReadinessCheck::awaitsLeader)
                ? deployment.isReplacingAll(possiblyOwn, replicas, timeout)
                : CompletableFuture.completedFuture(false);
        return StageResults.all(checks).thenCompose(checked -> {
            List<ReplicaReadiness> results =
                    Stream.concat(checked.stream(), ignored.stream()).toList();
            return checked.stream()
                            .allMatch(readiness -> readiness.partlyDeployed().isPresent())
                    ? isReplacingAll.thenApply(isReplacing -> reasons(own, results, isReplacing))
                    : CompletableFuture.completedFuture(reasons(own, results, false));
        });
    }

    /** @param isListed whether the leader has just listed this node as a member */
    private CompletionStage<ReplicaReadiness> of(ReplicaStatus replica, boolean isListed) {
        return unlessStoppedByRelease(
                replica,
                readiness(replica, isListed)
                        .thenCompose(found -> isStarting && found.equals(ReplicaReadiness.READY)
                                ? ofRelease(replica)
                                        .thenCombine(ofViews(replica), (release, views) -> release.orElse(views))
                                : CompletableFuture.completedFuture(found)));
    }

    private static boolean awaitsLeader(GroupStatus replica) {
        return !hasLeader(replica)
                && replica.role() != Role.RECOVERING
                && replica.trouble().isEmpty();
    }

    /** A rejoining node remembers its last leader forever, even if it was removed before it received any entry. */
    static boolean hasLeader(GroupStatus replica) {
        return replica.role() == Role.LEADER
                || (replica.role() == Role.FOLLOWER && replica.leader().isPresent());
    }

    private List<String> reasons(NodeReplicas own, List<ReplicaReadiness> results, boolean isReplacingAll) {
        boolean isMember = isReplacingAll
                || !own.unresponsive().isEmpty()
                || (mayBeSpare
                        && results.stream()
                                .anyMatch(
                                        readiness -> readiness.partlyDeployed().isEmpty()))
                || results.stream().anyMatch(ReplicaReadiness::isMember);
        if (isReplacingAll || results.contains(ReplicaReadiness.READY)) {
            results.forEach(readiness -> readiness.partlyDeployed().ifPresent(deployment::remember));
        }
        return Stream.of(
                        own.unresponsive().stream().map(group -> group + ": its replica does not reply."),
                        results.stream()
                                .filter(readiness -> readiness.isMember() || !isMember)
                                .flatMap(readiness -> readiness.obstacle().stream()),
                        startedSince(own).map(group -> group + ": its replica has only just started."))
                .flatMap(obstacles -> obstacles)
                .toList();
    }

    private Stream<GroupId> startedSince(NodeReplicas own) {
        Set<GroupId> asked = new HashSet<>(own.unresponsive());
        own.statuses().forEach(replica -> asked.add(replica.group().group()));
        return running.get().stream().filter(group -> !asked.contains(group));
    }

    /**
     * Overrides {@code usual} if a release has stopped the whole group. The other groups must stay in service, and the first node of the
     * repairing release may get a leader only after the rolling update has continued.
     */
    private CompletionStage<ReplicaReadiness> unlessStoppedByRelease(
            ReplicaStatus replica, CompletionStage<ReplicaReadiness> usual) {
        GroupStatus own = replica.group();
        boolean servesNothing = ReleaseReadiness.servesNothing(replica);
        List<String> voters = own.configuration().voters().stream()
                .flatMap(node -> contactOf(own, node).stream())
                .toList();
        if (voters.size() < 2 || !(servesNothing || awaitsLeader(own))) {
            return usual;
        }
        // Started now, so that a node that is down costs only one timeout.
        CompletionStage<Boolean> isStopped = StageResults.successful(
                        voters, contact -> adminClient.status(own.group(), contact, false, timeout))
                .thenApply(replies ->
                        ReleaseReadiness.hasStoppedGroup(replica, List.copyOf(replies.values()), voters.size()));
        return usual.thenCompose(found -> {
            ReplicaReadiness ignored =
                    servesNothing ? new ReplicaReadiness(false, found.obstacle()) : ReplicaReadiness.READY;
            return found.isMember() ? isStopped.thenApply(stopped -> stopped ? ignored : found) : usual;
        });
    }

    private CompletionStage<ReplicaReadiness> readiness(ReplicaStatus replica, boolean isListed) {
        GroupStatus own = replica.group();
        boolean hasLeader = hasLeader(own);
        if (own.trouble().isPresent()) {
            return obstacle(own, own.trouble().get());
        } else if (!hasLeader || !own.configuration().isMember(own.node())) {
            CompletionStage<Boolean> isRemoved = isListed
                    ? CompletableFuture.completedFuture(false)
                    : new MemberRemovalCheck(adminClient, own, nonMembership, timeout)
                            .isRemoved(contacts.apply(own.group()));
            return hasLeader
                    ? isRemoved.thenApply(removed -> removed ? notMember(own) : ReplicaReadiness.READY)
                    : withoutLeader(own, isRemoved);
        } else if (replica.appliedIndex() == 0 && own.lastLog().index() > 0) {
            return obstacle(own, "it is still recovering its state.");
        }
        // A leader may have truncated the recovered log since.
        long toReplay =
                Math.min(recoveredIndex.applyAsLong(own.group()), own.lastLog().index()) - replica.appliedIndex();
        // The log counts as applied while a part that has started late still has to apply its own events.
        Optional<PartStatus> loading = replica.parts().stream()
                .filter(part -> part.state() == PartStatus.State.STARTING)
                .findFirst();
        if (toReplay > 0) {
            return obstacle(own, "it is still replaying its log, of which " + toReplay + " entries remain.");
        } else if (isStarting && loading.isPresent()) {
            return obstacle(own, "it is still loading " + loading.get().group() + ".");
        } else if (own.role() == Role.LEADER || own.quiescent()) {
            // A follower becomes quiescent only when it has the whole log.
            return CompletableFuture.completedFuture(ofAppliedIndex(replica, own.commitIndex()));
        }
        NodeId leader = own.leader().get();
        Optional<String> contact = contactOf(own, leader);
        if (contact.isEmpty()) {
            return obstacle(own, "it does not know the address of its leader.");
        }
        return adminClient
                .status(own.group(), contact.get(), false, timeout)
                .handle((known, _) -> known == null
                        ? notReady(own, "its leader " + leader + " does not reply.")
                        : seenBy(known.group(), replica));
    }

    /**
     * Waits for the views that the replica had before, and for those that another member serves, because a rolling update would stop that
     * one next. A problem that all members have keeps none from being ready.
     */
    private CompletionStage<ReplicaReadiness> ofViews(ReplicaStatus replica) {
        GroupStatus own = replica.group();
        List<ViewStatus> missing = replica.views().stream()
                .filter(view -> !view.isServed() && !view.isUnique())
                .toList();
        List<CompletionStage<List<ViewStatus>>> ofPeers = own.configuration().members().keySet().stream()
                .filter(node -> !missing.isEmpty() && !node.equals(own.node()))
                .flatMap(node -> contactOf(own, node).stream())
                .map(contact -> adminClient
                        .status(own.group(), contact, false, timeout)
                        .handle((peer, _) -> peer == null ? List.<ViewStatus>of() : peer.views()))
                .toList();
        return StageResults.all(ofPeers)
                .thenApply(peers -> missing.stream()
                        .filter(view -> (view.isRebuilding() && view.problem().isEmpty())
                                || peers.stream()
                                        .flatMap(List::stream)
                                        .anyMatch(other -> other.isServed() && succeeds(view, other, replica.views())))
                        .findFirst()
                        .map(view -> notReady(own, view.text() + "."))
                        .orElse(ReplicaReadiness.READY));
    }

    /** Returns whether {@code view} takes over the queries of a peer's view. Another version does, unless the replica serves a further one. */
    private static boolean succeeds(ViewStatus view, ViewStatus ofPeer, List<ViewStatus> own) {
        return isSameView(ofPeer, view)
                && (ofPeer.version() == view.version()
                        || own.stream().noneMatch(each -> each.isServed() && isSameView(each, view)));
    }

    /** The types of a shared log may have views of the same name. */
    static boolean isSameView(ViewStatus first, ViewStatus second) {
        return first.entityType().equals(second.entityType()) && first.name().equals(second.name());
    }

    private Optional<String> contactOf(GroupStatus own, NodeId member) {
        return own.configuration().contactOf(member).or(() -> configuredAddress.apply(member));
    }

    /** Returns a result only if the node's release keeps it from being ready. */
    private CompletionStage<Optional<ReplicaReadiness>> ofRelease(ReplicaStatus replica) {
        GroupStatus own = replica.group();
        List<String> peers = own.configuration().peersOf(own.node()).stream()
                .filter(_ -> ReleaseReadiness.isInDoubt(replica))
                .flatMap(node -> contactOf(own, node).stream())
                .toList();
        return StageResults.successful(peers, contact -> adminClient.status(own.group(), contact, false, timeout))
                .thenApply(replies -> replies.values().stream()
                        .filter(peer -> hasLeader(peer.group())
                                && peer.group().trouble().isEmpty())
                        .toList())
                .thenApply(
                        serving -> ReleaseReadiness.obstacle(replica, serving).map(reason -> notReady(own, reason)));
    }

    /** Either check may wait for a node that is down, so the first one that lets the node ignore the group decides. */
    private CompletionStage<ReplicaReadiness> withoutLeader(GroupStatus own, CompletionStage<Boolean> isRemoved) {
        CompletableFuture<ReplicaReadiness> result = new CompletableFuture<>();
        String role = own.role().name().toLowerCase(Locale.ROOT).replace('_', '-');
        ReplicaReadiness partlyDeployed = new ReplicaReadiness(
                false,
                Optional.of(own.group() + ": it knows no leader, and not all of its members run it."),
                Optional.of(own.group()));
        isRemoved
                .thenApply(removed -> removed && result.complete(notMember(own)))
                .thenAcceptBoth(
                        deployment
                                .isPartlyDeployed(own, timeout)
                                .thenApply(partly -> partly && result.complete(partlyDeployed)),
                        (_, _) -> result.complete(notReady(own, "it is " + role + " and knows no leader.")));
        return result;
    }

    private static ReplicaReadiness seenBy(GroupStatus leader, ReplicaStatus replica) {
        GroupStatus own = replica.group();
        Optional<PeerStatus> seen = leader.peers().stream()
                .filter(peer -> peer.node().equals(own.node()))
                .findFirst();
        if (seen.isEmpty()) {
            return leader.role() == Role.LEADER && !leader.configuration().isMember(own.node())
                    ? notMember(own)
                    : notReady(own, "its leader does not know it as a peer.");
        } else if (seen.get().standing() == PeerStatus.Standing.NEWCOMER
                || seen.get().standing() == PeerStatus.Standing.FORGETFUL) {
            return notReady(own, "it is rejoining and cannot vote yet.");
        }
        // Measured from the commit index, because entries in flight do not count as lag.
        long lag = leader.log().commitIndex() - seen.get().matchIndex();
        if (lag <= MAX_LAG_ENTRIES) {
            return ofAppliedIndex(replica, leader.commitIndex());
        }
        return notReady(
                own,
                seen.get().isMatchKnown()
                        ? "it is " + lag + " entries behind its leader."
                        : "its leader does not know its match index yet.");
    }

    /** Counts only the entries that the replica had when it reported its status, which may be older than {@code commitIndex}. */
    private static ReplicaReadiness ofAppliedIndex(ReplicaStatus replica, long commitIndex) {
        long lag = Math.min(commitIndex, replica.group().lastLog().index()) - replica.appliedIndex();
        return lag <= MAX_LAG_ENTRIES
                ? ReplicaReadiness.READY
                : notReady(replica.group(), "it has yet to apply " + lag + " committed entries.");
    }

    private static ReplicaReadiness notMember(GroupStatus own) {
        return new ReplicaReadiness(false, Optional.of(own.group() + ": the node is not a member."));
    }

    private static CompletionStage<ReplicaReadiness> obstacle(GroupStatus own, String reason) {
        return CompletableFuture.completedFuture(notReady(own, reason));
    }

    private static ReplicaReadiness notReady(GroupStatus own, String reason) {
        return new ReplicaReadiness(true, Optional.of(own.group() + ": " + reason));
    }
}
