package org.uitto.core;

import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.uitto.core.Transition.Refusal;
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
                older.add(peer);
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
