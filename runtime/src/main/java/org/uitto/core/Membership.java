package org.uitto.core;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition.Refusal;
import org.uitto.log.Configuration;
import org.uitto.log.Member;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.StorageId;
import org.uitto.log.internal.NodeIncarnation;

/**
 * Who takes part in a group, and what is to become of that, as its leader sees it (paper §6).
 *
 * <p>A change of the voters goes from configuration to configuration: first the voters to be are named, and those who are new
 * learn the log; once they have, both the old and the new majority decide; then the new alone. Each step is an entry of the
 * log, so whoever leads goes on from there.
 *
 * @param node what the leader may look at
 * @param leader what it knows
 * @param nowNanos on its monotonic clock
 */
public record Membership(NodeView node, Leader leader, long nowNanos) {
    /** Whether what {@code peer} has and answers counts. */
    boolean counts(NodeId peer, Progress progress) {
        return progress.counts() && node.isOnItsStorage(peer);
    }

    /** Those of {@link #answering()} that the leader hears. */
    Set<NodeId> answeringPeers() {
        Set<NodeId> peers = answering();
        peers.remove(node.self());
        return peers;
    }

    /** The leader, and those whose word counts and who have answered within the longest election timeout. */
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
     * Those among them who have answered this very leader. It takes the others for answering because it is new, and one of them may be
     * a newcomer whose word does not count.
     */
    private Set<NodeId> knownToAnswer() {
        Set<NodeId> known = answering();
        leader.progress().forEach((peer, progress) -> {
            if (progress.matchIndex() == 0 && progress.roundAnswered() == 0) {
                known.remove(peer);
            }
        });
        return known;
    }

    /** Whether nothing was heard of a peer for the longest election timeout. */
    boolean isSilent(Progress progress) {
        return nowNanos - progress.heardAtNanos() >= node.limits().electionTimeoutMaxNanos();
    }

    /**
     * Whether the log may take another configuration: one at a time, and none before an entry of this term is committed, lest
     * two majorities without a common node decide (paper §6; Ongaro's correction of 2015).
     */
    private boolean mayReconfigure() {
        return isSettled() && leader.commitIndex() >= leader.noOpIndex();
    }

    private boolean isSettled() {
        return node.log().configurationIndex() <= leader.commitIndex();
    }

    /** Why {@code change} can't be begun now; empty if it can. */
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
        Set<NodeId> within = with(change, answering());
        if (!unknown.isEmpty()) {
            return Optional.of(
                    new Refusal(false, unknown + " are no members of the group, which has " + present + "."));
        } else if (after.isEmpty()) {
            return Optional.of(new Refusal(false, "Nobody would be left to decide. A group needs at least one voter."));
        } else if (sharedAddress(change).isPresent()) {
            return sharedAddress(change).map(reason -> new Refusal(false, reason));
        } else if (present.isJoint() || !mayReconfigure() || leader.transfer().isPresent()) {
            return Optional.of(new Refusal(
                    true, "Another change of members, or of the leader, is under way. Try again in a moment."));
        } else if (!change.forced() && !Configuration.isMajority(after, within)) {
            return Optional.of(new Refusal(
                    false,
                    "The voters would be " + after + ". Of them only " + intersection(after, within)
                            + " can be reached, and that is no majority: nothing could be committed any more. Bring the"
                            + " others up first, or have them leave in the same change."));
        } else if (!change.forced() && !Configuration.isMajority(after, with(change, knownToAnswer()))) {
            return Optional.of(new Refusal(
                    true, "The leader is new, and not enough voters have answered it yet. Try again in a moment."));
        }
        return new AgreementRules(node, knownToAnswer()).refusalOf(change);
    }

    /** Two nodes can't be at one address: one of them would hear what is meant for the other. */
    private Optional<String> sharedAddress(MembershipChange change) {
        SortedMap<NodeId, Member> after = change.membersAfter(node.configuration());
        SortedMap<NodeId, Member> named = new TreeMap<>(change.voters());
        named.putAll(change.learners());
        return named.entrySet().stream()
                .flatMap(coming -> coming.getValue().contact().stream()
                        .flatMap(contact -> after.entrySet().stream()
                                .filter(other -> !other.getKey().equals(coming.getKey())
                                        && other.getValue().isAt(contact))
                                .map(other -> contact + " is the address of " + other.getKey() + ", so "
                                        + coming.getKey()
                                        + " can't be there. Give the address of " + coming.getKey() + "; or, if "
                                        + other.getKey() + " is gone for good and " + coming.getKey()
                                        + " has come in its place, replace the one by the other in one change.")))
                .findFirst();
    }

    /** Who can be reached, and those who are yet to come: they are waited for in any case. */
    private Set<NodeId> with(MembershipChange change, Set<NodeId> answering) {
        Set<NodeId> within = new TreeSet<>(answering);
        change.voters().keySet().stream()
                .filter(voter -> !node.configuration().isVoter(voter))
                .forEach(within::add);
        return within;
    }

    private static SortedSet<NodeId> intersection(Set<NodeId> some, Set<NodeId> others) {
        return some.stream().filter(others::contains).collect(Collectors.toCollection(TreeSet::new));
    }

    /** The voters that there are to be after {@code change}. */
    public SortedSet<NodeId> votersAfter(MembershipChange change) {
        return change.votersAfter(node.configuration());
    }

    /** The configuration with which {@code change}, which is not refused, begins; empty if all is as it is to be. */
    Optional<Configuration> begun(MembershipChange change) {
        return Optional.of(change.begunFrom(node.configuration())).filter(next -> !next.equals(node.configuration()));
    }

    /** The configuration in which members that have moved are where they are; empty if it says so, or can't be changed now. */
    Optional<Configuration> reachedAt(Map<NodeId, String> contacts) {
        Configuration present = node.configuration();
        if (present.isJoint()
                || !present.target().isEmpty()
                || !mayReconfigure()
                || leader.transfer().isPresent()) {
            return Optional.empty();
        }
        Set<NodeId> known = knownToAnswer();
        Map<NodeId, Member> moved = new TreeMap<>();
        contacts.forEach((member, contact) -> {
            if (present.isMember(member) && known.contains(member)) {
                moved.put(member, Member.at(contact));
            }
        });
        return Optional.of(present.withLearners(moved)).filter(next -> !next.equals(present));
    }

    /** The next configuration on the way to one that is under way, if it is time for it. */
    Optional<Configuration> nextStep() {
        Configuration present = node.configuration();
        boolean isUnderWay = present.isJoint() || !present.target().isEmpty();
        if (!isUnderWay || !mayReconfigure() || leader.transfer().isPresent()) {
            return Optional.empty();
        }
        if (present.isJoint()) {
            return Optional.of(present.afterJoint());
        }
        return unnamed(present)
                .flatMap(this::admitting)
                .or(() -> Optional.of(present.jointWith(present.target())).filter(joint -> areReady(present)));
    }

    /** One of those who are coming that was here before, on a storage that the configuration does not name any more. */
    private Optional<NodeId> unnamed(Configuration present) {
        return present.target().stream()
                .filter(voter ->
                        !present.isVoter(voter) && present.storageOf(voter).isEmpty())
                .filter(voter -> matchIndex(voter) > 0)
                .findFirst();
    }

    /**
     * Whether those who are to decide have what they need for it on their disks, and are enough to do so. What was sent to them says
     * nothing: a node whose disk hangs answers, and a voter that is good would be let go for it.
     */
    private boolean areReady(Configuration present) {
        Set<NodeId> ready = knownToAnswer();
        ready.removeIf(peer -> present.isVoter(peer) ? !hasTheChange(peer) : !hasCaughtUp(peer));
        Set<NodeId> coming = new TreeSet<>(present.target());
        coming.removeAll(present.voters());
        return ready.containsAll(coming) && Configuration.isMajority(present.target(), ready) && keepsHistory(present);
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

    /** Up to where a node's own disk, or that of a peer whose word counts, is known to have the log; else 0. */
    long matchIndex(NodeId member) {
        Progress progress = leader.progress().get(member);
        if (member.equals(node.self())) {
            return leader.durableIndex();
        }
        return progress == null || !counts(member, progress) ? 0 : progress.matchIndex();
    }

    /** Whether {@code member}'s disk has the entry that says who is to decide: so it has worked since. */
    private boolean hasTheChange(NodeId member) {
        return matchIndex(member) >= node.log().configurationIndex();
    }

    /** Whether a learner has all that is committed on its disk, and its storage is one that counts from now on. */
    private boolean hasCaughtUp(NodeId learner) {
        Progress progress = leader.progress().get(learner);
        return progress != null
                && progress.trust() == Progress.Trust.COUNTS // One that has started anew may have lost what it had.
                && node.configuration().storageOf(learner).isPresent()
                && (matchIndex(learner) >= leader.commitIndex() || keepsUp(learner, progress));
    }

    /**
     * Whether a learner that is never quite level, since more is committed all the time, follows so closely that it might as well vote
     * (thesis §4.2.1 goes by rounds for the same reason).
     */
    private boolean keepsUp(NodeId learner, Progress progress) {
        return hasTheChange(learner)
                && progress.nextIndex() > leader.commitIndex()
                && progress.hasBeenSteadyFor(node.limits().electionTimeoutMaxNanos(), node.limits(), nowNanos);
    }

    /**
     * The configuration that takes in the storage which {@code newcomer} has shown, instead of the one that counted before, if
     * any did. The newcomer, which has shown it in this very term, does not help to commit that, and counts once it knows that
     * it is committed. Empty if there is nothing to take in, or it can't be now.
     */
    Optional<Configuration> admitting(NodeId newcomer) {
        Configuration present = node.configuration();
        Optional<StorageId> shown = node.storages().latestStart(newcomer).map(NodeIncarnation::storage);
        boolean isNews = present.isMember(newcomer) && !shown.equals(present.storageOf(newcomer));
        return shown.filter(storage -> isNews && mayReconfigure()).map(storage -> present.with(newcomer, storage));
    }

    /** Whether {@code peer}, which is still sent the log, is no member any more, and knows so or can't be told. */
    boolean hasLeft(NodeId peer) {
        Progress progress = leader.progress().get(peer);
        return progress != null
                && !node.configuration().isMember(peer)
                && isSettled()
                && (progress.matchIndex() >= node.log().configurationIndex() || isSilent(progress));
    }

    /** Whether this node leads a group whose other members decide without it, and is to make way. */
    boolean isLeaving() {
        return !node.isVoter() && isSettled();
    }
}
