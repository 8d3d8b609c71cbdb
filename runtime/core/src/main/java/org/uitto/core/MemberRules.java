package org.uitto.core;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition.Refusal;
import org.uitto.log.Configuration;
import org.uitto.log.EntryKind;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;

/**
 * The leader's rules for membership changes (paper §6): a sequence of configurations, each of them a log entry.
 * {@link Membership} decides which configuration comes next, and when.
 *
 * @param node the leader's view of its node
 * @param nowNanos the leader's monotonic clock
 */
record MemberRules(NodeView node, long nowNanos) {
    private Membership membership(Leader leader) {
        return new Membership(node, leader, nowNanos);
    }

    /**
     * Starts a membership change. New members first catch up as learners. The configuration records the remaining
     * steps, so any later leader continues the change, see {@link Membership#nextStep}.
     *
     * @return a transition without changes if the change is refused, see {@link Membership#refusalOf}
     */
    Transition startChange(Leader leader, MembershipChange change) {
        Optional<Refusal> refusal = membership(leader).refusalOf(change);
        return refusal.isPresent()
                ? Transition.to(leader).refused(refusal.get())
                : appendConfiguration(Transition.to(leader), membership(leader).firstStep(change));
    }

    /** Writes the new addresses of members to the configuration, for nodes that have not learned them directly. */
    Transition updateAddresses(Leader leader, Map<NodeId, String> contacts) {
        return appendConfiguration(Transition.to(leader), membership(leader).withAddresses(contacts));
    }

    /** Adds to {@code transition} the next step of a membership change in progress, if one is due. */
    Transition continueChange(Transition transition) {
        return transition.writes().isEmpty() && transition.next() instanceof Leader leader
                ? appendConfiguration(transition, membership(leader).nextStep())
                : transition;
    }

    /**
     * Adds to {@code transition} the admission of the storage that {@code newcomer} has reported, if that is possible
     * now.
     */
    Transition admit(Transition transition, NodeId newcomer) {
        return appendConfiguration(
                transition, membership((Leader) transition.next()).admitting(newcomer));
    }

    /**
     * Adds to {@code transition} the append of a new configuration, if there is one. The leader uses it immediately.
     */
    private Transition appendConfiguration(Transition transition, Optional<Configuration> next) {
        return next.map(configuration -> appendConfiguration(transition, configuration))
                .orElse(transition);
    }

    private Transition appendConfiguration(Transition transition, Configuration next) {
        Leader leader = (Leader) transition.next();
        Progress unknown = new LeaderRejoinRules(node, leader, nowNanos).unknownProgress(Progress.Trust.NEWCOMER);
        Map<NodeId, Progress> progress = new HashMap<>(leader.progress());
        next.peersOf(node.self()).forEach(peer -> progress.putIfAbsent(peer, unknown));
        Transition appended = LeaderRules.appended(
                node, leader.withProgress(progress), Payloads.single(EntryKind.CONFIGURATION, next.toBytes()));
        return transition.next(appended.next()).write(appended.writes().getFirst());
    }

    /**
     * Stops replicating to removed members. The heartbeat in {@code transition} tells them that their removal is
     * committed.
     */
    Transition dropRemovedMembers(Transition transition) {
        if (!(transition.next() instanceof Leader leader)) {
            return transition;
        }
        Map<NodeId, Progress> progress = new HashMap<>(leader.progress());
        boolean anyRemoved = progress.keySet().removeIf(membership(leader)::hasLeft);
        return anyRemoved ? transition.next(leader.withProgress(progress)) : transition;
    }
}
