package org.uitto.replicated.internal.shared;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.internal.machine.Mailboxes;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.machine.StateMachineContext;

/** Passes the notices of a replica to the parts that they concern, and repeats the earlier ones for a part that starts later. Used on the replica's thread. */
final class PartSignals {
    private static final Logger LOG = LoggerFactory.getLogger(PartSignals.class);

    private final StateMachineContext context;
    private final PartRunners runners;

    /** The state with which the last {@code Applied} was signaled. */
    private SharedState signaled = SharedState.EMPTY;

    private ReplicaNotice.@Nullable LineageChanged lineage;
    private ReplicaSignal.@Nullable LeadershipGained gained;
    private @Nullable SharedLeadership leadership;
    private boolean isRecovered;

    PartSignals(StateMachineContext context, PartRunners runners) {
        this.context = context;
        this.runners = runners;
    }

    /** Returns the present leadership; null until it has been signaled. */
    @Nullable
    SharedLeadership leadership() {
        return gained == null ? null : leadership;
    }

    /** During a dispute, each part learns of each entry, because it may have to repair its entities. */
    @SuppressWarnings("unchecked") // The mailboxes of a replica accept the commands of all its layers.
    void onNotice(SharedState state, ReplicaNotice notice) {
        ReplicaSignal signal = notice instanceof ReplicaNotice.Signaled own ? own.signal() : null;
        if (signal instanceof ReplicaSignal.Applied && !context.isDisputed().getAsBoolean()) {
            SharedState earlier = signaled;
            signaled = state;
            state.forEachChangedSince(earlier, row -> {
                PartRunner runner = runners.running(row.name());
                if (runner != null) {
                    deliver(runner, Objects.requireNonNull(state.stateOf(row)), notice);
                }
            });
            return;
        } else if (notice instanceof ReplicaNotice.Elected elected) {
            leadership = new SharedLeadership((Mailboxes<Object>) elected.mailboxes(), context.system());
            runners.forEach(state, this::elect);
            return;
        } else if (notice instanceof ReplicaNotice.LineageChanged changed) {
            lineage = changed;
        } else if (signal instanceof ReplicaSignal.LeadershipGained own) {
            gained = own;
        } else if (signal instanceof ReplicaSignal.LeadershipLost) {
            gained = null;
            leadership = null;
        }
        isRecovered |= signal instanceof ReplicaSignal.RecoveryCompleted;
        runners.forEach(state, (runner, own) -> deliver(runner, own, notice));
    }

    /** Forgets the state, which the replica has discarded. */
    void reset() {
        signaled = SharedState.EMPTY;
    }

    /** Tells a part that has started what the others already know. */
    void catchUp(PartRunner runner, Object state, long appliedIndex) {
        if (lineage != null) {
            deliver(runner, state, lineage);
        }
        deliver(runner, state, new ReplicaNotice.Signaled(new ReplicaSignal.Applied(appliedIndex)));
        if (isRecovered) {
            deliver(runner, state, new ReplicaNotice.Signaled(new ReplicaSignal.RecoveryCompleted()));
        }
        elect(runner, state);
        if (gained != null) {
            deliver(runner, state, new ReplicaNotice.Signaled(gained));
        }
    }

    private void elect(PartRunner runner, Object state) {
        if (leadership != null) {
            String part = runner.row.name();
            deliver(runner, state, new ReplicaNotice.Elected(leadership.mailboxesOf(part, runners.executorOf(part))));
        }
    }

    private void deliver(PartRunner runner, Object state, ReplicaNotice notice) {
        try {
            runner.machine.onNotice(state, notice);
        } catch (Throwable e) {
            LOG.error(
                    "The handler of {} in {} failed", notice, runner.row.name(), ApplicationExceptionPolicy.contain(e));
        }
    }
}
