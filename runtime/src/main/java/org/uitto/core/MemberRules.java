package org.uitto.core;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition.Refusal;
import org.uitto.log.Configuration;
import org.uitto.log.MembershipChange;
import org.uitto.log.NodeId;
import org.uitto.log.internal.EntryKind;
import org.uitto.log.internal.Payloads;

/**
 * How a leader changes who takes part (paper §6): one configuration after the other, each an entry of the log. Which is next, and whether it is
 * time for it, says {@link Membership}.
 *
 * @param node what the leader may look at
 * @param nowNanos on its monotonic clock
 */
record MemberRules(NodeView node, long nowNanos) {
    private Membership membership(Leader leader) {
        return new Membership(node, leader, nowNanos);
    }

    /**
     * Begins to change who takes part. Who is new learns the log first; what remains to be done is in the
     * configuration, so whoever leads goes on with it, see {@link Membership#nextStep}.
     *
     * @return changes nothing if it is refused, see {@link Membership#refusalOf}
     */
    Transition begun(Leader leader, MembershipChange change) {
        Optional<Refusal> refusal = membership(leader).refusalOf(change);
        return refusal.isPresent()
                ? Transition.to(leader).refused(refusal.get())
                : configured(Transition.to(leader), membership(leader).begun(change));
    }

    /** Says where members are now, for whoever has not heard it from them. */
    Transition relocated(Leader leader, Map<NodeId, String> contacts) {
        return configured(Transition.to(leader), membership(leader).reachedAt(contacts));
    }

    /** After {@code transition}, with the next step of a change that is under way, if it is time for it. */
    Transition goingOn(Transition transition) {
        return transition.writes().isEmpty() && transition.next() instanceof Leader leader
                ? configured(transition, membership(leader).nextStep())
                : transition;
    }

    /** After {@code transition}, taking in the storage that {@code newcomer} has shown, if it can be now. */
    Transition admitting(Transition transition, NodeId newcomer) {
        return configured(transition, membership((Leader) transition.next()).admitting(newcomer));
    }

    /** After {@code transition}, with another configuration in the log, if there is one. The leader goes by it from this moment on. */
    private Transition configured(Transition transition, Optional<Configuration> next) {
        return next.map(configuration -> configured(transition, configuration)).orElse(transition);
    }

    private Transition configured(Transition transition, Configuration next) {
        Leader leader = (Leader) transition.next();
        Progress unknown = new LeaderRejoinRules(node, leader, nowNanos).unknown(Progress.Trust.NEWCOMER);
        Map<NodeId, Progress> progress = new HashMap<>(leader.progress());
        next.peersOf(node.self()).forEach(peer -> progress.putIfAbsent(peer, unknown));
        Transition appended = LeaderRules.appended(
                node, leader.withProgress(progress), Payloads.single(EntryKind.CONFIGURATION, next.toBytes()));
        return transition.next(appended.next()).write(appended.writes().get(0));
    }

    /** After {@code transition}, without those who have left: its heartbeat has told them that it is committed. */
    Transition lettingGo(Transition transition) {
        if (!(transition.next() instanceof Leader leader)) {
            return transition;
        }
        Map<NodeId, Progress> progress = new HashMap<>(leader.progress());
        boolean goes = progress.keySet().removeIf(membership(leader)::hasLeft);
        return goes ? transition.next(leader.withProgress(progress)) : transition;
    }
}
