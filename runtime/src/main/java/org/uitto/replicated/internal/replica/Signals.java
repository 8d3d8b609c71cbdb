package org.uitto.replicated.internal.replica;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.uitto.failure.internal.UserFailures;
import org.uitto.log.LogPosition;
import org.uitto.replicated.Inside;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.internal.state.CommittedState;

/**
 * Tells a behavior what happens to its replica, each time with the committed state. What is said of the past, that the log is
 * recovered or that all earlier leaders' commands are in the state, is said once it is so. Not thread-safe.
 */
final class Signals<State> {
    private final SignalHandler<State> handler;
    private final RunningTimers<?, State> timers;
    private final CommittedState<?, State> applied;
    private final Logger log;

    /** What the log ended with when the replica started; null before that is known, and once all of it is applied. */
    private @Nullable LogPosition recovering;

    /** The term of a leadership that the behavior is yet to be told of; 0 if there is none. */
    private long gainedTerm;

    /** The last entry that is older than that leadership. */
    private long olderUpToIndex;

    /**
     * @param timers hear the same as the behavior, after it
     * @param applied where the committed state is
     */
    Signals(
            SignalHandler<State> handler,
            RunningTimers<?, State> timers,
            CommittedState<?, State> applied,
            Logger log) {
        this.handler = handler;
        this.timers = timers;
        this.applied = applied;
        this.log = log;
    }

    /** The log was read back, and ends with {@code last}. */
    void recovered(LogPosition last) {
        recovering = last;
        noteRecovery(LogPosition.ZERO);
    }

    /** The state is what the log says up to {@code last}. */
    void applied(LogPosition last) {
        tell(new ReplicaSignal.Applied(applied.index()));
        noteRecovery(last);
        noteLeadership();
    }

    /**
     * A later term than that of the log's end means that the rest of that log was cut off by another leader: it never was
     * committed, and the log may stay shorter than it was for as long as nobody writes.
     */
    private void noteRecovery(LogPosition last) {
        if (recovering != null && (applied.index() >= recovering.index() || last.term() > recovering.term())) {
            recovering = null;
            tell(new ReplicaSignal.RecoveryCompleted());
        }
    }

    /**
     * This node leads from now on.
     *
     * @param olderUpToIndex the last entry that the log holds of earlier terms
     */
    void leadershipGained(long term, long olderUpToIndex) {
        this.gainedTerm = term;
        this.olderUpToIndex = olderUpToIndex;
        noteLeadership();
    }

    private void noteLeadership() {
        if (gainedTerm > 0 && applied.index() >= olderUpToIndex) {
            long term = gainedTerm;
            gainedTerm = 0;
            tell(new ReplicaSignal.LeadershipGained(term));
        }
    }

    /** Whether the behavior is yet to be told that this node leads: until then it is given no commands. */
    boolean awaitsOlder() {
        return gainedTerm > 0;
    }

    /** The leadership of {@code term} is over. Whoever was not told of it need not know. */
    void leadershipLost(long term) {
        boolean wasTold = gainedTerm == 0;
        gainedTerm = 0;
        if (wasTold) {
            tell(new ReplicaSignal.LeadershipLost(term));
        }
    }

    private void tell(ReplicaSignal signal) {
        try {
            Inside.signal(handler, applied.state(), signal);
        } catch (Throwable e) {
            log.error("The handler of signal {} failed", signal, UserFailures.contain(e));
        }
        timers.onSignal(applied.state(), signal);
    }
}
