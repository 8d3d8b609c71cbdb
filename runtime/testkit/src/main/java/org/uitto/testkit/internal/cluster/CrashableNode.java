package org.uitto.testkit.internal.cluster;

import java.util.Optional;
import org.uitto.core.RoleState;
import org.uitto.core.RoleState.Candidate;
import org.uitto.core.RoleState.Leader;
import org.uitto.core.Transition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.role.internal.RaftInput;
import org.uitto.testkit.Story;
import org.uitto.testkit.internal.invariants.Coverage;
import org.uitto.testkit.internal.invariants.CoverageObserver;
import org.uitto.testkit.internal.invariants.NodeObserver;
import org.uitto.testkit.internal.support.Fault;
import org.uitto.testkit.internal.support.InjectedBug;

/**
 * Observes one incarnation of a node: records its decisions for the coverage and the sequence diagram, and may crash it
 * at any step.
 */
public final class CrashableNode implements NodeObserver {
    private final NodeId node;
    private final InjectedBug bug;
    private final CoverageObserver coverage;
    private final CrashPolicy crashPolicy;
    private final FaultInjector faults;

    /** Decides whether a node crashes in the middle of a step. */
    @FunctionalInterface
    public interface CrashPolicy {
        /**
         * Returns the crash to inject now, if any.
         *
         * @param point the kind of crash that is possible at this point
         * @param isYoungLeader whether the node leads and has committed nothing yet
         * @param crashPointNumber the number of crash points so far in this run
         */
        Optional<PlannedFault> crashAt(Fault point, boolean isYoungLeader, long crashPointNumber);
    }

    CrashableNode(NodeId node, InjectedBug bug, Coverage coverage, CrashPolicy crashPolicy, FaultInjector faults) {
        this.node = node;
        this.bug = bug;
        this.coverage = new CoverageObserver(coverage);
        this.crashPolicy = crashPolicy;
        this.faults = faults;
    }

    /** Returns the node's role; empty before it has one. */
    String role() {
        return coverage.role();
    }

    void maybeCrash(Fault point, boolean isYoungLeader, String at) {
        if (faults.isActive()) {
            crashPolicy
                    .crashAt(point, isYoungLeader, faults.nextCrashPoint())
                    .ifPresent(crash -> faults.crashMidStep(node, crash, at));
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
        return bug.replace(before, decision, log);
    }

    @Override
    public void onTransition(RoleState before, Transition transition, LogView log) {
        coverage.onTransition(before, transition, log);
        recordRoleChange(before, transition.next());
        // A leader that crashes before its first commit leaves the hardest cases behind (paper Figure 8).
        boolean isYoung = transition.next() instanceof Leader leader && leader.commitIndex() < leader.noOpIndex();
        maybeCrash(Fault.CRASH_AT_DECISION, isYoung, role());
    }

    private void recordRoleChange(RoleState before, RoleState after) {
        long term = after.current().term();
        boolean isNewVote = !before.current().equals(after.current());
        if (after instanceof Leader && !(before instanceof Leader)) {
            faults.onLeader(node);
            faults.recordStep(Story.Kind.LEADERSHIP, node, "leads term " + term);
        } else if (before instanceof Leader && !(after instanceof Leader)) {
            faults.recordStep(Story.Kind.LEADERSHIP, node, "steps down");
        }
        if (after instanceof Leader && after.commitIndex() > before.commitIndex()) {
            faults.recordRaftStep(node, "commits up to entry " + after.commitIndex());
        } else if (after instanceof Candidate && isNewVote) {
            faults.recordRaftStep(node, "asks for votes in term " + term);
        } else if (isNewVote) {
            after.current()
                    .votedFor()
                    .ifPresent(other -> faults.recordRaftStep(node, "votes for " + other + " in term " + term));
        }
    }

    @Override
    public void onHalted(RoleState state, String reason, Throwable cause) {
        faults.recordStep(Story.Kind.FAULT, node, "halts: " + reason);
        faults.losses().onCrash(node); // The node restarts the replica, which reads the disk again.
    }

    @Override
    public void onDurable(Persisted persisted) {
        maybeCrash(Fault.CRASH_ONCE_DURABLE, false, role());
    }
}
