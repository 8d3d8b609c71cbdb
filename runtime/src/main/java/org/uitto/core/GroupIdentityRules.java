package org.uitto.core;

import java.util.Collection;
import java.util.Optional;
import org.uitto.core.RoleState.Leader;
import org.uitto.log.LogMutation.StorageSaved;
import org.uitto.log.NodeId;
import org.uitto.log.internal.GroupIdentity;

/**
 * How a group comes to its {@link GroupIdentity}, and each node to know it. The first leader of a group draws it, and each later one says
 * it in the first entry of its term. A node goes by it as soon as it knows such an entry to be committed, at the latest when it compacts
 * its log, and then for ever: so nobody goes by one that was drawn in vain.
 *
 * <p>A group of version 0.1 has none. It gets one from its first leader of a later version that can be sure of that: one whose log goes
 * back to the beginning, or one to which all members have said that they know of none.
 *
 * @param node what a node may look at
 */
record GroupIdentityRules(NodeView node) {
    private Optional<GroupIdentity> recorded() {
        return node.storages().record().group();
    }

    /** Whose log this is, as far as this node can tell for certain or has it from a leader before it. */
    Optional<GroupIdentity> known() {
        return recorded().or(() -> node.log().identityAt(Long.MAX_VALUE));
    }

    /** What a leader that knows of no identity is to say of its log; empty if it knows one, or can't tell yet. */
    Optional<GroupIdentity> toBeSaid(Leader leader) {
        if (known().isPresent()) {
            return Optional.empty();
        }
        Collection<NodeId> peers = node.configuration().peersOf(node.self());
        Optional<GroupIdentity> told = peers.stream()
                .filter(node::isOnItsStorage)
                .flatMap(peer -> node.storages().groupOf(peer).stream())
                .findFirst();
        // What this log has compacted the others have as well, and all but what this leader has just begun with they
        // know to be committed.
        boolean nobodyKnows = peers.stream()
                .allMatch(peer -> node.storages().tellsItsGroup(peer)
                        && node.storages().groupOf(peer).isEmpty()
                        && leader.progress().containsKey(peer)
                        && leader.progress().get(peer).matchIndex() >= leader.noOpIndex());
        boolean isNew = nobodyKnows || node.log().base().index() == 0;
        return told.or(() -> isNew
                ? Optional.of(GroupIdentity.drawn(node.storages().unusedName().value()))
                : Optional.empty());
    }

    /**
     * After {@code transition}, knowing whose log this is if that is certain by now: by what was known to be committed before, since what
     * follows may be replaced; or, on a node that began with a snapshot and lacks the entry, by the leader.
     */
    Transition noted(RoleState before, Transition transition) {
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
                        new StorageRules(node, before).recordAfter(transition).of(identity))))
                .orElse(transition);
    }
}
