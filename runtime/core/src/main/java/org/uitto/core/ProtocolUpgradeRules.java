package org.uitto.core;

import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.uitto.core.Transition.Refusal;
import org.uitto.log.Configuration;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;

/**
 * Decides when a group may upgrade its protocol version: once every member is reachable and supports that version. Not
 * in the paper. The agreed version is part of the configuration and is committed like any other configuration change. A
 * node that is added later and does not support it stops itself.
 *
 * @param node the leader's view of its node
 * @param responsive the members that are known to reply to the leader
 */
record ProtocolUpgradeRules(NodeView node, Set<NodeId> responsive) {

    /** The number of terms in which the first leader needs the declarations of all members. */
    private static final int TERMS_TO_WAIT = 3;

    /**
     * Returns the version of a new group: the highest that all members accept. If a member has declared none, the result is empty in
     * the first terms, and then the oldest version, so that a majority can elect a leader.
     */
    static OptionalInt initialVersion(NodeView node, long term) {
        SortedSet<Integer> declared = new TreeSet<>(Set.of(node.storages().initialVersion()));
        node.configuration()
                .peersOf(node.self())
                .forEach(peer -> declared.add(node.storages().versionOf(peer)));
        int oldest = node.storages().oldestVersion();
        boolean isLowest = !declared.subSet(1, oldest + 1).isEmpty();
        boolean hasWaited = term > TERMS_TO_WAIT && node.storages().initialVersion() != 0;
        if (isLowest || (declared.contains(0) && hasWaited)) {
            return OptionalInt.of(oldest);
        }
        return declared.contains(0) ? OptionalInt.empty() : OptionalInt.of(declared.first());
    }

    /**
     * Returns the configuration with which a new leader raises an old group to the oldest version that it works with; empty for any
     * other group. The members stay the same, so the entry need not wait for the commit of an earlier configuration.
     */
    static Optional<Configuration> raise(NodeView node) {
        int oldest = node.storages().oldestVersion();
        return node.log()
                .configurationAt(Long.MAX_VALUE)
                .filter(present -> present.version() < oldest)
                .map(present -> present.speaking(oldest));
    }

    /**
     * Returns why the group cannot upgrade to the version of {@code change}; empty if it can, or if the version is not
     * newer.
     */
    Optional<Refusal> refusalOf(MembershipChange change) {
        if (change.version() <= node.configuration().version()) {
            return Optional.empty();
        }
        SortedSet<NodeId> older = new TreeSet<>();
        SortedSet<NodeId> silent = new TreeSet<>();
        for (NodeId peer : node.configuration().peersOf(node.self())) {
            int version = node.storages().versionOf(peer);
            if (!responsive.contains(peer) || version == 0) {
                silent.add(peer);
            } else if (version < change.version()) {
                // A peer that has no group identity yet declares the version to start with, and may support more.
                boolean isStarting = node.storages().tellsItsGroup(peer)
                        && node.storages().groupOf(peer).isEmpty();
                (isStarting ? silent : older).add(peer);
            }
        }
        if (!older.isEmpty()) {
            return Optional.of(new Refusal(
                    false,
                    older + " do not support protocol version " + change.version() + " yet. Update them first."));
        }
        return silent.isEmpty()
                ? Optional.empty()
                : Optional.of(new Refusal(
                        true,
                        silent + " have not reported whether they support protocol version " + change.version()
                                + ". Start them first, or remove them if they are permanently lost."));
    }
}
