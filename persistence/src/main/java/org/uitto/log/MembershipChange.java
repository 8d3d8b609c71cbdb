package org.uitto.log;

import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A requested change to a group's membership, of any number of nodes at once (paper §6), or to its protocol version.
 *
 * @param voters the nodes to become voters: new nodes, which catch up first, or learners to promote
 * @param learners the new nodes to become learners, which receive the log but do not vote
 * @param removed the members to remove
 * @param forced whether to try even if a majority of the future voters is unreachable now
 * @param version the protocol version to upgrade to, unless the group already has a later one
 */
public record MembershipChange(
        SortedMap<NodeId, Member> voters,
        SortedMap<NodeId, Member> learners,
        SortedSet<NodeId> removed,
        boolean forced,
        int version) {
    /** The empty change, from which others are built. */
    public static final MembershipChange NONE =
            new MembershipChange(new TreeMap<>(), new TreeMap<>(), new TreeSet<>(), false, ProtocolVersion.FIRST);

    public MembershipChange {
        voters = Collections.unmodifiableSortedMap(new TreeMap<>(voters));
        learners = Collections.unmodifiableSortedMap(new TreeMap<>(learners));
        removed = Collections.unmodifiableSortedSet(new TreeSet<>(removed));
    }

    /** Returns a change that also makes {@code node} a voter. */
    public MembershipChange adding(NodeId node, Member member) {
        return new MembershipChange(with(voters, node, member), learners, removed, forced, version);
    }

    /** Returns a change that also promotes the learner {@code node} to voter. */
    public MembershipChange promoting(NodeId node) {
        return adding(node, Member.UNKNOWN);
    }

    /** Returns a change that also adds {@code node} as a learner. */
    public MembershipChange addingLearner(NodeId node, Member member) {
        return new MembershipChange(voters, with(learners, node, member), removed, forced, version);
    }

    /** Returns a change that also removes {@code node}. */
    public MembershipChange removing(NodeId node) {
        SortedSet<NodeId> more = new TreeSet<>(removed);
        more.add(node);
        return new MembershipChange(voters, learners, more, forced, version);
    }

    /**
     * Returns a change that also replaces {@code leaving} with the voter {@code node}. If both are the same node, it
     * stays and gets the address in {@code member}.
     */
    public MembershipChange replacing(NodeId leaving, NodeId node, Member member) {
        return leaving.equals(node) ? adding(node, member) : removing(leaving).adding(node, member);
    }

    /** Returns a change that is tried even if a majority of the future voters is unreachable now. */
    public MembershipChange byForce() {
        return new MembershipChange(voters, learners, removed, true, version);
    }

    /**
     * Returns a change that also upgrades the group to protocol version {@code newVersion}, which all members must
     * support. This cannot be rolled back: nodes that do not support it can no longer participate.
     */
    public MembershipChange agreeingOn(int newVersion) {
        return new MembershipChange(voters, learners, removed, forced, newVersion);
    }

    /** Returns whether this change is complete in {@code present}, and no other is in progress. */
    public boolean isFulfilledBy(Configuration present) {
        return !present.isJoint()
                && present.target().isEmpty()
                && present.version() >= version
                && present.voters().containsAll(voters.keySet())
                && present.members().keySet().containsAll(learners.keySet())
                && haveAddresses(voters, present)
                && haveAddresses(learners, present)
                && removed.stream().noneMatch(present::isMember);
    }

    private static boolean haveAddresses(Map<NodeId, Member> members, Configuration present) {
        return members.entrySet().stream()
                .allMatch(each -> each.getValue()
                        .contact()
                        .filter(contact -> !present.isReachedAt(each.getKey(), contact))
                        .isEmpty());
    }

    /** Returns the members of {@code present} with this change applied. */
    public SortedMap<NodeId, Member> membersAfter(Configuration present) {
        SortedMap<NodeId, Member> after = new TreeMap<>(
                present.withLearners(voters).withLearners(learners).members());
        after.keySet().removeAll(removed);
        return after;
    }

    /** Returns whether this change is in progress in {@code present}. */
    public boolean isUnderWayIn(Configuration present) {
        Set<NodeId> futureVoters = present.isJoint() ? present.voters() : present.target();
        return !futureVoters.isEmpty()
                && present.version() >= version
                && futureVoters.containsAll(voters.keySet())
                && removed.stream().noneMatch(futureVoters::contains);
    }

    private static SortedMap<NodeId, Member> with(Map<NodeId, Member> known, NodeId node, Member member) {
        SortedMap<NodeId, Member> more = new TreeMap<>(known);
        more.put(node, member);
        return more;
    }

    /**
     * Returns the voters after this change is applied to {@code present}, including any change that is already in
     * progress.
     */
    public SortedSet<NodeId> votersAfter(Configuration present) {
        SortedSet<NodeId> after = new TreeSet<>(present.target().isEmpty() ? present.voters() : present.target());
        after.addAll(voters.keySet());
        after.removeAll(removed);
        return after;
    }

    /**
     * Returns the first configuration of this change. {@code present} must not be joint, and {@link #votersAfter} must
     * not be empty.
     */
    public Configuration begunFrom(Configuration present) {
        SortedSet<NodeId> after = votersAfter(present);
        Set<NodeId> leaving = new TreeSet<>(removed);
        leaving.removeAll(present.voters()); // Removed voters are needed until the change is complete.
        return present.withLearners(voters)
                .withLearners(learners)
                .towards(after.equals(present.voters()) ? Set.of() : after)
                .withoutLearners(leaving)
                .speaking(Math.max(present.version(), version));
    }
}
