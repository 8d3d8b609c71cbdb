package org.uitto.replicated.internal.replica;

import java.util.Objects;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ReceiveBuilder;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.log.EntryBatch;
import org.uitto.log.LogPosition;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.StateMachineNotification.Committed;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;
import org.uitto.role.internal.StateMachineNotification.StateReplaced;

/** The phases in which a replica has a state, and applies committed entries and snapshots to it. */
abstract sealed class Applying<Command, Event, State> extends Replica<Command, Event, State>
        permits Following, Leading {
    private boolean isSnapshotCheckDue;

    Applying(ReplicaContext<Command, Event, State> replica) {
        super(replica);
    }

    @Override
    ReceiveBuilder<ReplicaInput> ownCases(ReceiveBuilder<ReplicaInput> cases) {
        return cases.onMessage(ReplicaInput.CheckInheritedState.class, handling(check -> onSnapshotCheck()));
    }

    /** Applies one batch of committed entries. */
    abstract void apply(EntryBatch batch) throws CodecException;

    /** Continues after the entries of one notice are applied. */
    Behavior<ReplicaInput> afterCommit() {
        return this;
    }

    @Override
    public final Behavior<ReplicaInput> onCommitted(Committed committed) {
        LogPosition last = LogPosition.ZERO;
        for (EntryBatch batch : committed.batches()) {
            try {
                apply(batch);
            } catch (Throwable e) {
                return replica.applied.isReplaying() && GroupMemoryLimit.isOutOfMemory(e)
                        ? failForMemory("The state after index " + batch.lastIndex(), e)
                        : fail("The committed entries " + batch, "applied", ApplicationExceptionPolicy.contain(e));
            }
            last = batch.last();
        }
        onApplied(last);
        replica.snapshots.applied(EntryBatch.lengthBytesOf(committed.batches()));
        replica.comparison.applied();
        replica.memory.onDataChanged();
        return afterCommit();
    }

    private void onApplied(LogPosition last) {
        replica.updateLineage();
        replica.events.applied();
        resumeReads();
        replica.signals.applied(last);
    }

    /**
     * Restores the state from a snapshot: this node's own at startup, or the leader's if this node has fallen behind.
     */
    @Override
    public Behavior<ReplicaInput> onSnapshotRestored(SnapshotRestored restored) {
        try {
            replica.applied.restore(restored.position(), restored.bytes());
        } catch (Throwable e) {
            String subject = "The snapshot of the state after index " + restored.index();
            return GroupMemoryLimit.isOutOfMemory(e)
                    ? failForMemory(subject + " (" + (restored.bytes().lengthBytes() >> 20) + " MiB serialized)", e)
                    : fail(subject, "restored", ApplicationExceptionPolicy.contain(e));
        }
        replica.events.onRestored();
        replica.repair.verification().end();
        replica.snapshots.onRestored(replica.applied.index(), restored.bytes().lengthBytes());
        onApplied(restored.position());
        return this;
    }

    /** Replaces a diverged state with the majority's snapshot, and reapplies the entries that follow it. */
    @Override
    public Behavior<ReplicaInput> onStateReplaced(StateReplaced replaced) {
        State before = replica.applied.state();
        long beforeIndex = replica.applied.index();
        SnapshotRestored restored = replaced.restored();
        LogPosition last = restored.position();
        try {
            replica.applied.restore(restored.position(), restored.bytes());
            for (EntryBatch batch : replaced.following()) {
                replica.applied.apply(batch, null);
                last = batch.last();
            }
        } catch (Throwable e) {
            return fail(
                    "The state of the majority after index " + restored.index(),
                    "installed",
                    ApplicationExceptionPolicy.contain(e));
        }
        replica.snapshots.onRestored(restored.index(), restored.bytes().lengthBytes());
        boolean wasEqual = replica.applied.index() == beforeIndex && isEqual(before, replica.applied.state());
        replica.repair.onReplaced(replica.applied.index(), wasEqual);
        if (wasEqual) {
            replica.comparison.withdraw();
        }
        replica.comparison.applied();
        onApplied(last);
        return this;
    }

    private boolean isEqual(State one, State other) {
        try {
            return Objects.equals(one, other);
        } catch (Throwable e) {
            getContext().getLog().warn("The equals method of the state failed", ApplicationExceptionPolicy.contain(e));
            return false;
        }
    }

    /** Halts the replica instead of the process, which would fail again at each restart. */
    private Behavior<ReplicaInput> failForMemory(String subject, Throwable cause) {
        replica.applied.discard();
        replica.snapshots.stop();
        return fail(
                subject + " does not fit into this node's heap of "
                        + (Runtime.getRuntime().maxMemory() >> 20)
                        + " MiB. Its data is intact. Restart the node with a larger -Xmx; see docs/operate/sizing.md.",
                cause);
    }

    /** A learner that has inherited its state takes a snapshot, because it acknowledges no entries without one. */
    private void onSnapshotCheck() {
        if (replica.snapshots.latestIndex() == 0 || replica.snapshots.isInProgress()) {
            AwaitingState.scheduleCheck(getContext());
            isSnapshotCheckDue = true;
            replica.requestRaftStatus();
        }
    }

    @Override
    void onRaftStatus(GroupStatus status) {
        if (isSnapshotCheckDue
                && status.log().snapshot().isEmpty()
                && !status.configuration().isVoter(replica.setup.self())) {
            replica.snapshots.request(getContext().getSystem().ignoreRef());
        }
        isSnapshotCheckDue = false;
        super.onRaftStatus(status);
    }
}
