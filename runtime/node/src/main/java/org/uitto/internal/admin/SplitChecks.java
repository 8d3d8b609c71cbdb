package org.uitto.internal.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.log.Configuration;
import org.uitto.log.GroupId;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.shared.SharedLog;
import org.uitto.role.GroupStatus;
import org.uitto.role.PeerStatus;

/** Examines the Raft groups of a split: whether it can start, make its cut, and release its handover. Thread-safe. */
public final class SplitChecks {
    /** A member that has not replied for this long counts as down. */
    private static final long MAX_SILENCE_MILLIS = 3_000;

    /** The relation of this node to a group. */
    public enum Participation {
        /** It is a member and knows the leader, so it learns of all commits. */
        FOLLOWING,
        /** It is a member according to its log, but knows no leader, or is rejoining. */
        LEADERLESS,
        NONE
    }

    /** The log index that {@link #votersBehind} waits for: the leader's last one at the first call. */
    public static final class ReplicationTarget {
        private final AtomicLong index = new AtomicLong(Long.MAX_VALUE);
    }

    private final RemoteSplitGroups groups;

    /** The first status of each replica that showed a compaction which was not known to be durable. */
    private final Map<Map.Entry<GroupId, NodeId>, GroupStatus> compacting = new ConcurrentHashMap<>();

    public SplitChecks(RemoteSplitGroups groups) {
        this.groups = groups;
    }

    public MoveChecks moves() {
        return new MoveChecks(groups);
    }

    /** Adds addresses at which to look for {@code group}, whose members this node's settings need not list. */
    public void learn(String group, Collection<String> addresses) {
        groups.search().contacts().apply(new GroupId(group)).learn(addresses);
    }

    /** Supplies the slices that a recovery has forbidden this node's replica to serve; null if there are none. */
    public Supplier<@Nullable BitSet> fenceOf(String group) {
        GroupId id = new GroupId(group);
        return () -> groups.fences().get(id);
    }

    /** Returns the groups that the nodes at {@code contacts} run. */
    public CompletionStage<Set<String>> groupsOn(Collection<String> contacts) {
        return StageResults.all(contacts.stream().map(groups::directory).toList())
                .thenApply(replies -> replies.stream()
                        .flatMap(Optional::stream)
                        .flatMap(node -> node.groups().stream())
                        .map(GroupId::value)
                        .collect(Collectors.toSet()));
    }

    /** Returns the log of each part that the nodes at {@code contacts} have in one of {@code running}, or are to have. */
    public CompletionStage<Map<String, String>> partsOn(Collection<String> contacts, Set<String> running) {
        return StageResults.all(running.stream()
                        .filter(group -> SharedLog.mayBeLog(new GroupId(group)))
                        .map(log -> StageResults.successful(contacts, contact -> groups.status(log, contact)))
                        .toList())
                .thenApply(logs -> {
                    Map<String, String> parts = new TreeMap<>();
                    logs.stream()
                            .flatMap(replies -> replies.values().stream())
                            .forEach(status -> status.parts()
                                    .forEach(part -> parts.put(
                                            part.group(), status.group().group().value())));
                    return parts;
                });
    }

    public CompletionStage<Participation> participation(String group) {
        return groups.local(group)
                .thenApply(status -> status.filter(own -> own.configuration().isMember(own.node()))
                        .map(own -> isFollowing(own) ? Participation.FOLLOWING : Participation.LEADERLESS)
                        .orElse(Participation.NONE));
    }

    /** Returns false if the log of {@code group} on this node does not list it. Sends no message. */
    public boolean mayBeMember(String group) {
        return groups.mayBeMember().test(new GroupId(group));
    }

    /** A rejoining node remembers its last leader forever, even if it was removed before it received any entry. */
    private static boolean isFollowing(GroupStatus own) {
        return own.leader().isPresent() && own.role() != GroupStatus.Role.NEWCOMER;
    }

    /**
     * Returns the addresses of the parent's voters, by node id.
     *
     * @return empty while a group has no leader or the parent's members are changing; fails with an
     *     {@link IllegalStateException} if a voter is down, or a member skips data
     */
    public CompletionStage<Optional<Map<String, String>>> membersForSplit(String firstGroup, String parent) {
        return groups.leader(firstGroup)
                .thenCombine(groups.leaderAtItsAddress(parent), (first, status) -> {
                    first.ifPresent(SplitChecks::votersThatAreUp);
                    return first.flatMap(_ -> status)
                            .filter(leader -> !leader.configuration().isJoint()
                                    && leader.configuration().target().isEmpty())
                            .map(SplitChecks::votersThatAreUp);
                })
                .thenCompose(voters -> voters.isEmpty()
                        ? completedFuture(voters)
                        : requireCompleteStates(parent).thenApply(_ -> voters));
    }

    /**
     * Fails with an {@link IllegalStateException} if a voter of the group cannot read its state, and so would not hand it over.
     */
    private CompletionStage<Void> requireCompleteStates(String group) {
        return groups.leader(group)
                .thenCompose(leader -> StageResults.successful(
                        leader.stream()
                                .flatMap(status -> status.configuration().voters().stream()
                                        .flatMap(node -> status.configuration().contactOf(node).stream()))
                                .toList(),
                        address -> groups.status(group, address)))
                .thenAccept(replies -> {
                    List<NodeId> nodes = replies.values().stream()
                            .filter(status -> status.release().skipsData())
                            .map(status -> status.group().node())
                            .toList();
                    if (!nodes.isEmpty()) {
                        throw new UnreadableDataException(nodes, group);
                    }
                });
    }

    /** Refuses a split, because the release of some voters cannot read the state of a group. */
    public static final class UnreadableDataException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        private UnreadableDataException(List<NodeId> nodes, Object group) {
            super("The split is refused, because the nodes " + nodes + " cannot read data of " + group
                    + " that another release of the application has written. Nothing has moved. Deploy a release that can read it;"
                    + " see docs/operate/releases.md.");
        }
    }

    private static Map<String, String> votersThatAreUp(GroupStatus leader) {
        Configuration members = leader.configuration();
        List<NodeId> down = leader.peers().stream()
                .filter(peer -> members.isVoter(peer.node())
                        && !leader.quiescent()
                        && peer.heardMillisAgo() > MAX_SILENCE_MILLIS)
                .map(PeerStatus::node)
                .toList();
        if (!down.isEmpty()) {
            throw new IllegalStateException(
                    "The voters " + down + " of " + leader.group()
                            + " do not reply. A split needs all voters of its group and of the type's first group. Start or replace them.");
        }
        Map<String, String> voters = new TreeMap<>();
        members.voters()
                .forEach(
                        node -> voters.put(node.value(), members.contactOf(node).orElse("")));
        return voters;
    }

    /**
     * Returns whether the new group has bootstrapped on nodes that will all get its state from the parent. A group with a
     * snapshot is not new, but left over from an earlier history of the type. Gives the group its parent's protocol version and learners first.
     */
    public CompletionStage<Boolean> isReadyForCut(String parent, String group) {
        return isReady(parent, group, child -> child.log().snapshot().isEmpty());
    }

    /** Like {@link #isReadyForCut}, for the new group of a move, which has a state from its start and may take snapshots. */
    public CompletionStage<Boolean> isReadyForCopy(String parent, String group) {
        return isReady(parent, group, _ -> true);
    }

    private CompletionStage<Boolean> isReady(String parent, String group, Predicate<GroupStatus> isNew) {
        return groups.leader(parent)
                .thenCombine(
                        groups.leader(group),
                        (from, to) -> from.isPresent()
                                        && to.isPresent()
                                        && isNew.test(to.get())
                                        && canInherit(from.get(), to.get())
                                ? inherit(from.get(), to.get())
                                : completedFuture(false))
                .thenCompose(isReady -> isReady)
                .thenCompose(isReady ->
                        isReady ? requireCompleteStates(parent).thenApply(_ -> true) : completedFuture(false));
    }

    private static boolean canInherit(GroupStatus parent, GroupStatus child) {
        return isBootstrapped(child)
                && parent.configuration()
                        .members()
                        .keySet()
                        .containsAll(child.configuration().voters());
    }

    /** Returns whether the child has its parent's protocol version and learners, and requests them if not. */
    private CompletionStage<Boolean> inherit(GroupStatus parent, GroupStatus child) {
        Configuration from = parent.configuration();
        Configuration to = child.configuration();
        // The version comes first, because a learner that is down would prevent an upgrade.
        MembershipChange change = to.version() < from.version()
                ? MembershipChange.NONE.agreeingOn(from.version())
                : missingLearners(from, to);
        return change.equals(MembershipChange.NONE)
                ? completedFuture(true)
                : groups.changeMembers(child.group().value(), change).thenApply(_ -> false);
    }

    /** Returns whether the new group has at least its parent's protocol version, and requests that if not. */
    public CompletionStage<Boolean> inheritVersion(String parent, String group) {
        return groups.leader(parent)
                .thenCombine(groups.leader(group), (from, to) -> {
                    if (from.isEmpty() || to.isEmpty()) {
                        return completedFuture(false);
                    }
                    return to.get().configuration().version()
                                    < from.get().configuration().version()
                            ? inherit(from.get(), to.get())
                            : completedFuture(to.get().commitIndex() >= to.get().configurationIndex());
                })
                .thenCompose(hasVersion -> hasVersion);
    }

    private static MembershipChange missingLearners(Configuration parent, Configuration child) {
        MembershipChange change = MembershipChange.NONE;
        for (NodeId node : parent.members().keySet()) {
            if (isLearner(parent, node) && !child.isMember(node)) {
                change = change.addingLearner(node, new Member(parent.contactOf(node), Optional.empty()));
            }
        }
        return change;
    }

    /** Returns whether a member neither votes nor is about to. */
    private static boolean isLearner(Configuration members, NodeId node) {
        return !members.isVoter(node) && !members.target().contains(node);
    }

    /** Returns whether a member of {@code group} that replies is taking a snapshot. */
    public CompletionStage<Boolean> isTakingSnapshot(String group) {
        return requireLeader(group)
                .thenCompose(leader -> LeaderSearch.contactsIn(leader).stream()
                        .map(address -> groups.status(group, address)
                                .handle((status, _) -> status != null && status.snapshotUnderWay()))
                        .reduce(completedFuture(false), (one, other) -> one.thenCombine(other, Boolean::logicalOr)));
    }

    /**
     * Returns the voters that have not stored all entries which were committed before the first call with {@code target}.
     * Once there are none, these entries survive a recovery from any single voter.
     *
     * @return fails with an {@link IllegalStateException} if the group has no leader
     */
    public CompletionStage<List<String>> votersBehind(String group, ReplicationTarget target) {
        return behind(group, target, Configuration::isVoter);
    }

    /** Like {@link #votersBehind}, but includes the learners. */
    public CompletionStage<List<String>> membersBehind(String group, ReplicationTarget target) {
        return behind(group, target, Configuration::isMember);
    }

    private CompletionStage<List<String>> behind(
            String group, ReplicationTarget target, BiPredicate<Configuration, NodeId> counts) {
        return requireLeader(group).thenApply(leader -> {
            long index = target.index.accumulateAndGet(leader.lastLog().index(), Math::min);
            Stream<NodeId> followers = leader.peers().stream()
                    .filter(peer -> counts.test(leader.configuration(), peer.node()) && peer.matchIndex() < index)
                    .map(PeerStatus::node);
            return Stream.concat(
                            Stream.of(leader.node()).filter(_ -> leader.log().durableIndex() < index), followers)
                    .map(NodeId::value)
                    .toList();
        });
    }

    private static boolean isBootstrapped(GroupStatus leader) {
        return leader.configurationIndex() > 0
                && leader.commitIndex() >= leader.configurationIndex()
                && leader.peers().stream()
                        .filter(peer -> !isLearner(leader.configuration(), peer.node()))
                        .allMatch(peer -> peer.matchIndex() >= leader.configurationIndex()
                                && peer.standing() != PeerStatus.Standing.NEWCOMER
                                && peer.standing() != PeerStatus.Standing.FORGETFUL);
    }

    /**
     * Returns the members of a new group that could still need the handover, and asks them for snapshots. An empty list
     * means that every present and future member has, or will get, a snapshot. A learner that is down gets it from the leader later.
     *
     * @return fails with an {@link IllegalStateException} if the group has no leader, or its leader or members change
     */
    public CompletionStage<List<String>> membersWithoutSnapshot(String parent, String group) {
        // The leader is checked first, and must still lead afterwards. It cannot have sent anyone a log without a
        // snapshot in between.
        return requireLeader(group)
                .thenCompose(before -> unconfirmed(before).thenCompose(nodes -> {
                    if (!isCompacted(before)) {
                        return connect(parent, before).thenApply(_ -> nodes);
                    }
                    return requireLeader(group).thenApply(after -> {
                        if (after.term() != before.term()
                                || after.configurationIndex() != before.configurationIndex()) {
                            throw new IllegalStateException("The leader or the members of " + group + " are changing");
                        } else if (nodes.isEmpty()) {
                            compacting
                                    .keySet()
                                    .removeIf(replica -> replica.getKey().equals(after.group()));
                        }
                        return nodes;
                    });
                }));
    }

    private CompletionStage<GroupStatus> requireLeader(String group) {
        return groups.leader(group)
                .thenApply(leader ->
                        leader.orElseThrow(() -> new IllegalStateException("Group " + group + " has no leader")));
    }

    private CompletionStage<List<String>> unconfirmed(GroupStatus leader) {
        String group = leader.group().value();
        CompletionStage<List<String>> all = completedFuture(List.of());
        for (Map.Entry<NodeId, Member> member : leader.configuration().members().entrySet()) {
            String address = member.getValue().contact().orElse("");
            CompletionStage<GroupStatus> status = member.getKey().equals(leader.node())
                    ? completedFuture(leader)
                    : groups.status(group, address).thenApply(ReplicaStatus::group);
            all = all.thenCombine(
                    status.handle((own, _) -> own == null
                            ? isLearner(leader.configuration(), member.getKey())
                            : own.node().equals(member.getKey()) && isDurablyCompacted(own)),
                    (nodes, isCompacted) -> {
                        if (isCompacted) {
                            return nodes;
                        }
                        if (!compacting.containsKey(Map.entry(leader.group(), member.getKey()))) {
                            groups.requestSnapshot(group, address);
                        }

                        List<String> more = new ArrayList<>(nodes);
                        more.add(member.getKey().value());
                        return more;
                    });
        }
        return all;
    }

    /** Writes become durable in order, so the compaction is durable if no write is pending, or a later entry is durable. */
    private boolean isDurablyCompacted(GroupStatus status) {
        Map.Entry<GroupId, NodeId> replica = Map.entry(status.group(), status.node());
        if (!isCompacted(status)) {
            compacting.remove(replica);
            return false;
        }
        GroupStatus first = compacting.merge(
                replica, status, (earlier, now) -> earlier.incarnation() == now.incarnation() ? earlier : now);
        return status.disk().writesUnderWay() == 0
                || status.log().durableIndex() > first.lastLog().index();
    }

    private static boolean isCompacted(GroupStatus status) {
        return status.log().base().index() > 0;
    }

    /** Adds the parent's leader to the new group as a learner if they share no node, because no member may have the state. */
    private CompletionStage<?> connect(String parent, GroupStatus leader) {
        return groups.leader(parent)
                .thenCompose(from -> from.filter(status -> Collections.disjoint(
                                status.configuration().members().keySet(),
                                leader.configuration().members().keySet()))
                        .flatMap(status -> status.configuration()
                                .contactOf(status.node())
                                .map(address -> MembershipChange.NONE.addingLearner(status.node(), Member.at(address))))
                        .map(change -> groups.changeMembers(leader.group().value(), change)
                                .thenApply(_ -> true))
                        .orElse(completedFuture(false)));
    }
}
