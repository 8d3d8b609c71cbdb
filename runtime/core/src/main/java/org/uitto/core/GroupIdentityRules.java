package org.uitto.core;

import java.util.Collection;
import java.util.Optional;
import org.uitto.core.RoleState.Leader;
import org.uitto.log.GroupIdentity;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.NodeId;

/**
 * Assigns a group its {@link GroupIdentity} and lets every node learn it. The first leader of a group generates it at
 * random, and each later leader repeats it in the first entry of its term. A node adopts it permanently as soon as it
 * knows such an entry to be committed, at the latest when it compacts its log, so no node adopts an identity that was
 * never committed.
 *
 * <p>A group created by Uitto 0.1 has no identity. It gets one from the first newer leader that can be sure of that:
 * one whose log was never compacted, or one to which all members have reported that they know of none.
 *
 * @param node the view of this node
 */
record GroupIdentityRules(NodeView node) {
    private Optional<GroupIdentity> recorded() {
        return node.storages().record().group();
    }

    /** Returns the identity that this node has recorded, or else the one that an earlier leader wrote to the log. */
    Optional<GroupIdentity> known() {
        return recorded().or(() -> node.log().identityAt(Long.MAX_VALUE));
    }

    /** Returns the identity that a leader without one should append; empty if it has one or cannot decide yet. */
    Optional<GroupIdentity> identityToAppend(Leader leader) {
        if (known().isPresent()) {
            return Optional.empty();
        }
        Collection<NodeId> peers = node.configuration().peersOf(node.self());
        Optional<GroupIdentity> reported = peers.stream()
                .filter(node::hasExpectedStorage)
                .flatMap(peer -> node.storages().groupOf(peer).stream())
                .findFirst();
        // The peers also have the compacted part of this log, and know every entry before this leader's first to be
        // committed.
        boolean noPeerKnows = peers.stream()
                .allMatch(peer -> node.storages().tellsItsGroup(peer)
                        && node.storages().groupOf(peer).isEmpty()
                        && leader.progress().containsKey(peer)
                        && leader.progress().get(peer).matchIndex() >= leader.noOpIndex());
        boolean isNew = noPeerKnows || node.log().base().index() == 0;
        return reported.or(() -> isNew
                ? Optional.of(
                        GroupIdentity.fromRandom(node.storages().unusedName().value()))
                : Optional.empty());
    }

    /**
     * Adds a write of the identity to {@code transition} once the identity is certain. It is taken from the entries
     * that were committed before the transition, since later ones may be replaced, or from the leader if this node
     * started from a snapshot and lacks the entry.
     */
    Transition recordIdentity(RoleState before, Transition transition) {
        if (recorded().isPresent()) {
            return transition;
        }
        Optional<GroupIdentity> byLeader = node.log().base().index() == 0
                ? Optional.empty()
                : before.leader().filter(leader -> !leader.equals(node.self())).flatMap(node.storages()::groupOf);
        return node.log()
                .identityAt(before.commitIndex())
                .or(() -> byLeader)
                .map(identity -> transition.write(new StorageSaved(
                        new StorageRules(node, before).recordAfter(transition).withGroup(identity))))
                .orElse(transition);
    }
}
