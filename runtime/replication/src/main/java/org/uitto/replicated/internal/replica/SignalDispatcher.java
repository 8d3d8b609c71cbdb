package org.uitto.replicated.internal.replica;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.log.LogPosition;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.state.CommittedState;

/**
 * Delivers replica signals to a behavior, with the committed state. {@code RecoveryCompleted} and
 * {@code LeadershipGained} are delayed until the entries that they vouch for are applied. Not thread-safe.
 */
final class SignalDispatcher<State> {
    private final StateMachine<?, ?, State> machine;
    private final ReplicaTimers<?, State> timers;
    private final CommittedState<?, State> applied;
    private final Logger log;

    /** The end of the log at startup; null until it is known, and again once it is applied. */
    private @Nullable LogPosition recovering;

    /** The term of a leadership that has not been signaled yet; 0 if there is none. */
    private long gainedTerm;

    /** The index of the last entry before that leadership. */
    private long inheritedUpToIndex;

    /**
     * @param timers receive each signal after the behavior
     * @param applied holds the committed state
     */
    SignalDispatcher(
            StateMachine<?, ?, State> machine,
            ReplicaTimers<?, State> timers,
            CommittedState<?, State> applied,
            Logger log) {
        this.machine = machine;
        this.timers = timers;
        this.applied = applied;
        this.log = log;
    }

    /** Records that the log was recovered and ends at {@code last}. */
    void onRecovered(LogPosition last) {
        recovering = last;
        checkRecovery(LogPosition.ZERO);
    }

    /** Records that the log is applied up to {@code last}. */
    void applied(LogPosition last) {
        deliver(new ReplicaSignal.Applied(applied.index()));
        checkRecovery(last);
        checkLeadership();
    }

    /**
     * Recovery is also complete once an entry of a later term is applied. A new leader has then truncated the
     * uncommitted rest of the recovered log, which may stay shorter until the next write.
     */
    private void checkRecovery(LogPosition last) {
        if (recovering != null && (applied.index() >= recovering.index() || last.term() > recovering.term())) {
            recovering = null;
            deliver(new ReplicaSignal.RecoveryCompleted());
        }
    }

    /**
     * Records that this node has become the leader.
     *
     * @param inheritedUpToIndex the index of the last entry of earlier terms
     */
    void leadershipGained(long term, long inheritedUpToIndex) {
        this.gainedTerm = term;
        this.inheritedUpToIndex = inheritedUpToIndex;
        checkLeadership();
    }

    private void checkLeadership() {
        if (gainedTerm > 0 && applied.index() >= inheritedUpToIndex) {
            long term = gainedTerm;
            gainedTerm = 0;
            deliver(new ReplicaSignal.LeadershipGained(term));
        }
    }

    /**
     * Returns whether {@code LeadershipGained} is still pending. The behavior gets no commands until it is delivered.
     */
    boolean awaitsInheritedEntries() {
        return gainedTerm > 0;
    }

    /** Records the end of the leadership of {@code term}, which is signaled only if its start was. */
    void leadershipLost(long term) {
        boolean wasSignaled = gainedTerm == 0;
        gainedTerm = 0;
        if (wasSignaled) {
            deliver(new ReplicaSignal.LeadershipLost(term));
        }
    }

    private void deliver(ReplicaSignal signal) {
        try {
            machine.onNotice(applied.state(), new ReplicaNotice.Signaled(signal));
        } catch (Throwable e) {
            log.error("The handler of signal {} failed", signal, ApplicationExceptionPolicy.contain(e));
        }
        timers.onSignal(applied.state(), signal);
    }
}
