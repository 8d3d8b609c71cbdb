package org.uitto.core;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.uitto.core.Consequence.ElectionFailed;
import org.uitto.core.Consequence.EntriesCommitted;
import org.uitto.core.Consequence.HandoverAbandoned;
import org.uitto.core.Consequence.HandoverBegun;
import org.uitto.core.Consequence.LeadershipWon;
import org.uitto.core.Consequence.OtherLeads;
import org.uitto.core.Consequence.Quiesced;
import org.uitto.core.Consequence.SayLost;
import org.uitto.core.Consequence.SayWon;
import org.uitto.core.Consequence.Woken;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.RoleState.Newcomer;
import org.uitto.core.RoleState.PreCandidate;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.PrefixCompacted;
import org.uitto.log.LogMutation.SnapshotInstalled;
import org.uitto.log.NodeId;

/**
 * Derives the events of a transition by comparing the states before and after it, so that no rule has to remember to
 * emit them.
 *
 * @param before the state before the decision; the log is also as it was then
 */
record TransitionEvents(NodeView node, RoleState before, Transition decision, long nowNanos) {
    /** Returns the events in handling order, with those that the rule emitted itself last. */
    @SuppressWarnings("ReferenceEquality")
    List<Consequence> all() {
        RoleState next = decision.next();
        if (next == before) {
            return decision.consequences();
        }
        List<Consequence> all = new ArrayList<>(decision.consequences().size() + 2);
        addQuiescenceEvents(next, all);
        addRejoinEvents(next, all);
        if (next.commitIndex() > before.commitIndex() && !comesWithSnapshot()) {
            all.add(new EntriesCommitted(before.commitIndex() + 1, next.commitIndex()));
        }
        addLeadershipEvents(next, all);
        all.addAll(decision.consequences());
        return all;
    }

    private void addQuiescenceEvents(RoleState next, List<Consequence> all) {
        if (next.isQuiescent() && !before.isQuiescent()) {
            Quiescent quiescent = new Quiescent(
                    next.leader().orElseThrow(), next.term(), node.log().last().index());
            all.add(new Quiesced(
                    quiescent,
                    next instanceof Leader leader
                            ? new Membership(node, leader, nowNanos).responsivePeers()
                            : Set.<NodeId>of()));
        } else if (before.isQuiescent() && !next.isQuiescent()) {
            all.add(new Woken(next instanceof Leader));
        }
    }

    private void addRejoinEvents(RoleState next, List<Consequence> all) {
        boolean wasRejoining = before instanceof Newcomer;
        boolean isRejoining = next instanceof Newcomer;
        if (wasRejoining != isRejoining) {
            all.add(isRejoining ? new SayLost() : new SayWon());
        }
    }

    private void addLeadershipEvents(RoleState next, List<Consequence> all) {
        if (before instanceof Candidate && next instanceof PreCandidate) {
            all.add(new ElectionFailed());
        }
        if (!(next instanceof Leader leads)) {
            if (next.term() != before.term() || !next.leader().equals(before.leader())) {
                all.add(new OtherLeads(next.term(), next.leader()));
            }
        } else if (!(before instanceof Leader led)) {
            all.add(new LeadershipWon(next.term(), next.commitIndex()));
        } else if (led.transfer().isPresent() != leads.transfer().isPresent()) {
            all.add(leads.transfer().isPresent() ? new HandoverBegun() : new HandoverAbandoned());
        }
    }

    /** Returns whether the newly committed entries arrive in a snapshot that replaces the log up to there. */
    private boolean comesWithSnapshot() {
        for (LogMutation write : decision.writes()) {
            boolean replaces = write instanceof SnapshotInstalled
                    || (write instanceof PrefixCompacted compacted
                            && compacted.base().index() > before.commitIndex());
            if (replaces) {
                return true;
            }
        }
        return false;
    }
}
