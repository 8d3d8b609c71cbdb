package org.uitto.role.internal;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.core.NewcomerRules;
import org.uitto.core.RoleState;
import org.uitto.log.NodeId;

/**
 * A node while its word does not count, for its storage is not the one by which its peers know it, or may not be. It stores what it is sent, but
 * ignores whoever asks for its vote. Its election timer has it greet again those who may not have heard it. Entered from {@link Recovering}, and
 * from every role when it turns out that the disk has lost something; left for {@link FollowerBehavior}.
 */
final class RejoiningBehavior extends NotLeading<RoleState.Newcomer, NewcomerRules> {
    private final long beganAtNanos;
    private Set<NodeId> saidToBeAwaited = Set.of();
    private boolean hasNamedLeader;

    RejoiningBehavior(RoleContext node, RoleState.Newcomer state) {
        super(node, RoleState.Newcomer.class, state);
        this.beganAtNanos = node.nowNanos();
    }

    /** Whoever starts the nodes of a new cluster by hand reads for minutes what one of them says that waits for the others. */
    @Override
    Behavior<RaftInput> stay() {
        if (state().leader().isPresent()) {
            sayWhoLeads(state().leader().get());
        } else if (node.nowNanos() - beganAtNanos
                >= node.given.settings().electionTimeoutMax().toNanos()) {
            sayWhoIsAwaited();
        }
        return this;
    }

    private void sayWhoLeads(NodeId leader) {
        if (!hasNamedLeader) {
            hasNamedLeader = true;
            node.say()
                    .info(
                            "Node {} has no say in group {} yet: its disk is new to the group, and gets all data from the"
                                    + " others. {} leads",
                            node.given.self(),
                            node.given.group(),
                            leader);
        }
    }

    /** Once, and again when one of them has come. */
    private void sayWhoIsAwaited() {
        Set<NodeId> awaited = new TreeSet<>(node.view().configuration().peersOf(node.given.self()));
        awaited.removeAll(state().confirmedBy());
        if (!awaited.isEmpty() && !awaited.equals(saidToBeAwaited)) {
            saidToBeAwaited = awaited;
            node.say()
                    .info(
                            "Node {} waits for {}: group {} is new here, and begins once all its members have been started",
                            node.given.self(),
                            awaited.stream().map(NodeId::value).collect(Collectors.joining(" and ")),
                            node.given.group());
        }
    }

    @Override
    NewcomerRules rules() {
        return new NewcomerRules(node.view(), state(), node.nowNanos());
    }
}
