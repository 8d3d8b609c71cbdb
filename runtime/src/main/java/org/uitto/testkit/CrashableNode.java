package org.uitto.testkit;

import java.util.Optional;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.internal.RaftInput;

/** One life of a node: what it decides is counted, and told in the story of its run, until its fate ends it at any of its steps. */
final class CrashableNode implements NodeObserver {
    private final NodeId node;
    private final InjectedBug sabotage;
    private final CoverageWatch coverage;
    private final Fate fate;
    private final FaultInjector faults;

    /** Whether and when a node dies in the midst of what it does. */
    @FunctionalInterface
    interface Fate {
        /**
         * What the node dies of, if it does.
         *
         * @param moment what it could die of now
         * @param isYoungLeader whether it leads and has committed nothing yet
         * @param chance counts how often a node could have died in this run
         */
        Optional<PlannedFault> dies(Fault moment, boolean isYoungLeader, long chance);
    }

    CrashableNode(NodeId node, InjectedBug sabotage, Coverage coverage, Fate fate, FaultInjector faults) {
        this.node = node;
        this.sabotage = sabotage;
        this.coverage = new CoverageWatch(coverage);
        this.fate = fate;
        this.faults = faults;
    }

    /** The node's role; empty before it has one. */
    String role() {
        return coverage.role();
    }

    void perhapsDie(Fault moment, boolean isYoungLeader, String at) {
        if (faults.areAtWork()) {
            fate.dies(moment, isYoungLeader, faults.nextChance())
                    .ifPresent(death -> faults.strikeInMidst(node, death, at));
        }
    }

    @Override
    public void onInput(RaftInput input) {
        coverage.onInput(input);
    }

    @Override
    public void onStarted(RoleState initial, LogView log) {
        coverage.onStarted(initial, log);
    }

    @Override
    public Transition onDecision(RoleState before, Transition decision, LogView log) {
        return sabotage.instead(before, decision, log);
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        coverage.onTransition(before, transition, log);
        tell(before, transition.next());
        // Before its first commit a leader leaves the most behind for others to get wrong (paper Figure 8).
        boolean isYoung = transition.next() instanceof Leader leader && leader.commitIndex() < leader.noOpIndex();
        perhapsDie(Fault.CRASH_AT_DECISION, isYoung, role());
    }

    private void tell(RoleState before, RoleState after) {
        long term = after.current().term();
        boolean isNewVote = !before.current().equals(after.current());
        if (after instanceof Leader && !(before instanceof Leader)) {
            faults.leads(node);
            faults.tell(Story.Kind.LEADERSHIP, node, "leads term " + term);
        } else if (before instanceof Leader && !(after instanceof Leader)) {
            faults.tell(Story.Kind.LEADERSHIP, node, "leads no more");
        }
        if (after instanceof Leader && after.commitIndex() > before.commitIndex()) {
            faults.tellOfRaft(node, "commits up to entry " + after.commitIndex());
        } else if (after instanceof Candidate && isNewVote) {
            faults.tellOfRaft(node, "asks for votes in term " + term);
        } else if (isNewVote) {
            after.current()
                    .votedFor()
                    .ifPresent(other -> faults.tellOfRaft(node, "votes for " + other + " in term " + term));
        }
    }

    @Override
    public void onHalted(RoleState state, String reason, Throwable cause) {
        faults.tell(Story.Kind.FAULT, node, "takes part no more: " + reason);
    }

    @Override
    public void onDurable(Persisted persisted) {
        perhapsDie(Fault.CRASH_ONCE_DURABLE, false, role());
    }
}
