package org.uitto.core;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition.Refusal;
import org.uitto.log.Configuration;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;

/**
 * The leader's view of a group's membership and of the change in progress (paper §6).
 *
 * <p>A change of voters is a sequence of configurations. The first names the target voters, and the new ones catch up
 * as learners. The second is the joint configuration, which needs both the old and the new majority. The third has only
 * the new voters. Each is a log entry, so any later leader continues the change.
 *
 * @param node the leader's view of its node
 * @param leader the leader's state
 * @param nowNanos the leader's monotonic clock
 */
@InternalApi
public record Membership(NodeView node, Leader leader, long nowNanos) {
    /** Returns whether the log and the replies of {@code peer} count toward a quorum. */
    boolean counts(NodeId peer, Progress progress) {
        return progress.counts() && node.hasExpectedStorage(peer);
    }

    /** Returns {@link #answering()} without the leader. */
    Set<NodeId> responsivePeers() {
        Set<NodeId> peers = answering();
        peers.remove(node.self());
        return peers;
    }

    /**
     * Returns the leader and the peers that count toward a quorum and have replied within the maximum election timeout.
     */
    public Set<NodeId> answering() {
        Set<NodeId> answering = new TreeSet<>(Set.of(node.self()));
        leader.progress().forEach((peer, progress) -> {
            if (!isSilent(progress) && counts(peer, progress)) {
                answering.add(peer);
            }
        });
        return answering;
    }

    /**
     * Returns the responsive members that have actually replied to this leader. A new leader merely assumes that the
     * others are responsive, and one of them may be rejoining.
     */
    private Set<NodeId> confirmedResponsive() {
        Set<NodeId> known = answering();
        leader.progress().forEach((peer, progress) -> {
            if (progress.matchIndex() == 0 && progress.roundAnswered() == 0) {
                known.remove(peer);
            }
        });
        return known;
    }

    /** Returns whether a peer has not replied for the maximum election timeout. */
    boolean isSilent(Progress progress) {
        return nowNanos - progress.heardAtNanos() >= node.limits().electionTimeoutMaxNanos();
    }

    /**
     * Returns whether another configuration may be appended: one at a time, and none before an entry of this term is
     * committed. Otherwise two disjoint majorities could decide (paper §6; Ongaro's correction of 2015).
     */
    private boolean mayReconfigure() {
        return isConfigurationCommitted() && leader.commitIndex() >= leader.noOpIndex();
    }

    private boolean isConfigurationCommitted() {
        return node.log().configurationIndex() <= leader.commitIndex();
    }

    /** Returns why {@code change} cannot start now; empty if it can. */
    public Optional<Refusal> refusalOf(MembershipChange change) {
        Configuration present = node.configuration();
        SortedSet<NodeId> unknown = new TreeSet<>(change.removed());
        change.voters().forEach((voter, member) -> {
            if (member.equals(Member.UNKNOWN)) {
                unknown.add(voter);
            }
        });
        unknown.removeIf(present::isMember);
        SortedSet<NodeId> after = change.votersAfter(present);
        Set<NodeId> reachable = withAddedVoters(change, answering());
        if (!unknown.isEmpty()) {
            return Optional.of(new Refusal(
                    false, unknown + " are not members of the group, whose configuration is " + present + "."));
        } else if (after.isEmpty()) {
            return Optional.of(
                    new Refusal(false, "The change would leave no voters. A group needs at least one voter."));
        } else if (sharedAddress(change).isPresent()) {
            return sharedAddress(change).map(reason -> new Refusal(false, reason));
        } else if (present.isJoint() || !mayReconfigure() || leader.transfer().isPresent()) {
            return Optional.of(new Refusal(
                    true, "Another membership change or a leadership transfer is in progress. Try again in a moment."));
        } else if (!change.forced() && !Configuration.isMajority(after, reachable)) {
            return Optional.of(new Refusal(
                    false,
                    "The voters would be " + after + ", of which only " + intersection(after, reachable)
                            + " are reachable. That is not a majority, so nothing could be committed. Start the"
                            + " others first, or remove them in the same change."));
        } else if (!change.forced()
                && !Configuration.isMajority(after, withAddedVoters(change, confirmedResponsive()))) {
            return Optional.of(new Refusal(
                    true, "The leader is new, and not enough voters have replied to it yet. Try again in a moment."));
        }
        return new ProtocolUpgradeRules(node, confirmedResponsive()).refusalOf(change);
    }

    /** Reports two nodes with the same address: one would receive the messages for the other. */
    private Optional<String> sharedAddress(MembershipChange change) {
        SortedMap<NodeId, Member> after = change.membersAfter(node.configuration());
        SortedMap<NodeId, Member> named = new TreeMap<>(change.voters());
        named.putAll(change.learners());
        return named.entrySet().stream()
                .flatMap(joining -> joining.getValue().contact().stream()
                        .flatMap(contact -> after.entrySet().stream()
                                .filter(other -> !other.getKey().equals(joining.getKey())
                                        && other.getValue().isAt(contact))
                                .map(other -> contact + " is the address of " + other.getKey() + ", so "
                                        + joining.getKey() + " cannot use it. Give the address of " + joining.getKey()
                                        + "; or, if " + other.getKey() + " is permanently lost and " + joining.getKey()
                                        + " takes its place, replace the one with the other in a single change.")))
                .findFirst();
    }

    /** Returns the responsive members plus the voters being added, which the change waits for in any case. */
    private Set<NodeId> withAddedVoters(MembershipChange change, Set<NodeId> answering) {
        Set<NodeId> reachable = new TreeSet<>(answering);
        change.voters().keySet().stream()
                .filter(voter -> !node.configuration().isVoter(voter))
                .forEach(reachable::add);
        return reachable;
    }

    private static SortedSet<NodeId> intersection(Set<NodeId> some, Set<NodeId> others) {
        return some.stream().filter(others::contains).collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the voters after {@code change}. */
    public SortedSet<NodeId> votersAfter(MembershipChange change) {
        return change.votersAfter(node.configuration());
    }

    /** Returns the first configuration of an accepted {@code change}; empty if it changes nothing. */
    Optional<Configuration> firstStep(MembershipChange change) {
        return Optional.of(change.begunFrom(node.configuration())).filter(next -> !next.equals(node.configuration()));
    }

    /**
     * Returns the configuration with the new addresses of members; empty if it is up to date or cannot be changed now.
     */
    Optional<Configuration> withAddresses(Map<NodeId, String> contacts) {
        Configuration present = node.configuration();
        if (present.isJoint()
                || !present.target().isEmpty()
                || !mayReconfigure()
                || leader.transfer().isPresent()) {
            return Optional.empty();
        }
        Set<NodeId> known = confirmedResponsive();
        Map<NodeId, Member> moved = new TreeMap<>();
        contacts.forEach((member, contact) -> {
            if (present.isMember(member) && known.contains(member)) {
                moved.put(member, Member.at(contact));
            }
        });
        return Optional.of(present.withLearners(moved)).filter(next -> !next.equals(present));
    }

    /** Returns the next configuration of a change in progress, if one is due. */
    Optional<Configuration> nextStep() {
        Configuration present = node.configuration();
        boolean isInProgress = present.isJoint() || !present.target().isEmpty();
        if (!isInProgress || !mayReconfigure() || leader.transfer().isPresent()) {
            return Optional.empty();
        }
        if (present.isJoint()) {
            return Optional.of(present.afterJoint());
        }
        return voterWithoutStorage(present)
                .flatMap(this::admitting)
                .or(() -> Optional.of(present.jointWith(present.target())).filter(_ -> areTargetVotersReady(present)));
    }

    /** Returns a former member that is being added again and whose storage is no longer in the configuration. */
    private Optional<NodeId> voterWithoutStorage(Configuration present) {
        return present.target().stream()
                .filter(voter ->
                        !present.isVoter(voter) && present.storageOf(voter).isEmpty())
                .filter(voter -> matchIndex(voter) > 0)
                .findFirst();
    }

    /**
     * Returns whether the target voters have the required entries on disk and form a majority. Entries that were merely
     * sent do not count: a node with a stalled disk still replies, and it would replace a healthy voter.
     */
    private boolean areTargetVotersReady(Configuration present) {
        Set<NodeId> ready = confirmedResponsive();
        ready.removeIf(peer -> present.isVoter(peer) ? !hasStoredChange(peer) : !hasCaughtUp(peer));
        Set<NodeId> joining = new TreeSet<>(present.target());
        joining.removeAll(present.voters());
        return ready.containsAll(joining) && Configuration.isMajority(present.target(), ready) && keepsHistory(present);
    }

    /**
     * Returns whether the event history survives the change. A voter that leaves may have the only copy, and is not asked for it once it is no
     * member. The mere removal of unreachable voters does not wait: nothing can be copied from them.
     */
    private boolean keepsHistory(Configuration present) {
        Set<NodeId> leaving = new TreeSet<>(present.voters());
        leaving.removeAll(present.target());
        if (present.voters().containsAll(present.target())) {
            leaving.retainAll(answering());
        }
        return leaving.isEmpty() || node.isHistoryCopied().test(node.log().configurationIndex());
    }

    /**
     * Returns the last index known to be durable on {@code member}; 0 for a peer that does not count toward a quorum.
     */
    long matchIndex(NodeId member) {
        Progress progress = leader.progress().get(member);
        if (member.equals(node.self())) {
            return leader.durableIndex();
        }
        return progress == null || !counts(member, progress) ? 0 : progress.matchIndex();
    }

    /**
     * Returns whether {@code member} has stored the entry that names the target voters, which shows that its disk has
     * worked since.
     */
    private boolean hasStoredChange(NodeId member) {
        return matchIndex(member) >= node.log().configurationIndex();
    }

    /** Returns whether a learner has stored all committed entries, on a storage that the configuration names. */
    private boolean hasCaughtUp(NodeId learner) {
        Progress progress = leader.progress().get(learner);
        return progress != null
                && progress.trust() == Progress.Trust.COUNTS // A restarted node may have lost data.
                && node.configuration().storageOf(learner).isPresent()
                && (matchIndex(learner) >= leader.commitIndex() || keepsUp(learner, progress));
    }

    /**
     * Returns whether a learner that never fully catches up under continuous load follows closely enough to vote
     * (thesis §4.2.1 uses rounds for the same reason).
     */
    private boolean keepsUp(NodeId learner, Progress progress) {
        return hasStoredChange(learner)
                && progress.nextIndex() > leader.commitIndex()
                && progress.hasBeenSteadyFor(node.limits().electionTimeoutMaxNanos(), node.limits(), nowNanos);
    }

    /**
     * Returns the configuration that names the storage reported by {@code newcomer} in this term, replacing any earlier
     * one. The node does not help to commit it, and counts once it knows that it is committed. Empty if the storage is
     * already named or the configuration cannot be changed now.
     */
    Optional<Configuration> admitting(NodeId newcomer) {
        Configuration present = node.configuration();
        Optional<StorageId> reported = node.storages().latestStart(newcomer).map(NodeIncarnation::storage);
        boolean isNewStorage = present.isMember(newcomer) && !reported.equals(present.storageOf(newcomer));
        return reported.filter(_ -> isNewStorage && mayReconfigure()).map(storage -> present.with(newcomer, storage));
    }

    /**
     * Returns whether replication to {@code peer} can stop: it was removed, and has either stored its removal or is
     * unreachable.
     */
    boolean hasLeft(NodeId peer) {
        Progress progress = leader.progress().get(peer);
        return progress != null
                && !node.configuration().isMember(peer)
                && isConfigurationCommitted()
                && (progress.matchIndex() >= node.log().configurationIndex() || isSilent(progress));
    }

    /** Returns whether a committed configuration excludes this leader from the voters, so that it must step down. */
    boolean isLeaving() {
        return !node.isVoter() && isConfigurationCommitted();
    }
}
