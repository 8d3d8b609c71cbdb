package org.uitto.replicated.internal.replica;

import java.util.List;
import java.util.Objects;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.Behavior;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.log.EntryBatch;
import org.uitto.log.LogPosition;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.release.MissingData;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.StateMachineNotification.Committed;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;
import org.uitto.role.internal.StateMachineNotification.StateReplaced;
import org.uitto.store.internal.StoreException;

/** The phases in which a replica has a state, and applies committed entries and snapshots to it. */
abstract sealed class Applying<Command, Event, State> extends Replica<Command, Event, State>
        permits Following, Leading {
    private boolean isSnapshotCheckDue;

    Applying(ReplicaContext<Command, Event, State> replica) {
        super(replica);
    }

    @Override
    void onCheckInheritedState() {
        onSnapshotCheck();
    }

    /** Applies one batch of committed entries. */
    abstract void apply(EntryBatch batch) throws CodecException;

    /** Returns whether this replica has computed the results of {@code batch} as the leader. */
    boolean hasHandled(EntryBatch batch) {
        return false;
    }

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
            checkReplacement();
        }
        onApplied(last);
        replica.snapshots.applied(EntryBatch.lengthBytesOf(committed.batches()));
        replica.snapshotIfRaised();
        replica.comparison.applied();
        replica.memory.onDataChanged();
        return afterCommit();
    }

    private void onApplied(LogPosition last) {
        replica.applied.passToStore();
        replica.updateLineage();
        if (replica.applied.index() >= replica.highestIndex) {
            replica.highestIndex = replica.applied.index();
            replica.events.applied();
        }
        resumeReads();
        replica.signals.applied(last);
        replica.release.onStateChanged();
    }

    @Override
    Behavior<ReplicaInput> afterTask() {
        super.afterTask();
        replica.release.onStateChanged();
        return this;
    }

    /**
     * Restores the state from a snapshot: this node's own at startup, or the leader's if this node has fallen behind.
     */
    @Override
    public Behavior<ReplicaInput> onSnapshotRestored(SnapshotRestored restored) {
        try {
            replica.notices.restore(restored);
        } catch (Throwable e) {
            Throwable cause = StageFailures.causeOf(e);
            return onRestoreFailed(
                    restored,
                    GroupMemoryLimit.isOutOfMemory(cause) ? cause : ApplicationExceptionPolicy.contain(cause));
        }
        if (replica.applied.skipped().needsOtherSnapshot()) {
            return onIncompleteSnapshot(restored);
        } else if (replica.repair.isLost()) {
            replica.repair.onReplaced(Math.max(restored.index(), replica.highestIndex), false);
        }
        replica.events.onRestored();
        replica.repair.verification().end();

        onApplied(restored.position());
        return this;
    }

    private Behavior<ReplicaInput> onIncompleteSnapshot(SnapshotRestored restored) {
        String reason = "The snapshot of this replica lacks " + replica.applied.skipped()
                + ", because another release of the application has written it. The replica serves nothing until it has copied"
                + " the state of a peer. If no peer has the complete state, "
                + (replica.applied.skipped().all().stream()
                                .map(MissingData::ofStored)
                                .allMatch(MissingData::isRemovedField)
                        ? "the removal can no longer be rolled back: deploy a release without these fields, or restore an earlier backup; see docs/reference/class-changes.md."
                        : "those values are lost. Run a release that lacks these fields and lists them in @Removed. To use them again, first take a snapshot on each node with that release.");
        getContext().getLog().warn(reason);
        replica.applied.passToStore(); // The store closes only a state that it has been given.
        replica.applied.discard();
        replica.repair.onLost(reason);
        replica.exchange.exclude(restored.index(), restored.bytes().lengthBytes());
        return AwaitingState.afterLoss(replica, restored.index());
    }

    private Behavior<ReplicaInput> onRestoreFailed(SnapshotRestored restored, Throwable cause) {
        String subject = "The snapshot of the state after index " + restored.index();
        if (GroupMemoryLimit.isOutOfMemory(cause)) {
            return failForMemory(subject + " (" + (restored.bytes().lengthBytes() >> 20) + " MiB serialized)", cause);
        } else if (replica.notices.hasSnapshot()) {
            return new AwaitingState<>(replica);
        } else if (cause instanceof StoreException failure) {
            return onStoreFailed(failure, restored.index());
        } else if (cause instanceof ConfigurationException) {
            return fail(subject + " was written with the disk store. " + cause.getMessage(), cause);
        }
        return fail(subject, "restored", cause);
    }

    /** The log is intact, so a replica with corrupt files keeps its vote, and only needs another snapshot. */
    @Override
    Behavior<ReplicaInput> onStoreFailed(StoreException failure, long snapshotIndex) {
        replica.applied.discard();
        if (failure.kind() != StoreException.Kind.CORRUPT) {
            return fail("The disk store of this replica has failed: " + failure.getMessage(), failure);
        }
        String reason = "The disk store of this replica is corrupt: " + failure.getMessage()
                + ". The replica serves nothing until it has copied the state of a peer. If no peer has one, restore a backup.";
        if (replica.notices.hasSnapshot()) { // Raft may have deleted the files from which a part was starting.
            getContext().getLog().info("A new snapshot replaces a state that cannot be read: {}", failure.getMessage());
        } else {
            getContext().getLog().error(reason, failure);
        }
        replica.repair.onLost(reason);
        replica.setup.folders().distrustLocalFiles();
        return AwaitingState.afterLoss(replica, snapshotIndex);
    }

    /** Replaces a diverged state with the majority's snapshot, and reapplies the entries that follow it. */
    @Override
    public Behavior<ReplicaInput> onStateReplaced(StateReplaced replaced) {
        if (replica.notices.isOpening()) {
            return onOpenedStateReplaced(replaced);
        }
        State before = replica.applied.state();
        long beforeIndex = replica.applied.index();
        long beforeOrigin = replica.applied.origin();
        SnapshotRestored restored = replaced.restored();
        LogPosition last = restored.position();
        try {
            replica.notices.restore(restored);
            if (replica.applied.skipped().needsOtherSnapshot()) {
                return onIncompleteSnapshot(restored);
            }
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

        boolean wasEqual = replica.applied.origin() == beforeOrigin
                && replica.applied.index() == beforeIndex
                && isEqual(before, replica.applied.state());
        replica.repair.onReplaced(replica.applied.index(), wasEqual);
        if (wasEqual) {
            replica.comparison.withdraw();
        }
        replica.comparison.applied();
        onApplied(last);
        return this;
    }

    /** The entries that follow must wait for their entities, like any others. */
    private Behavior<ReplicaInput> onOpenedStateReplaced(StateReplaced replaced) {
        if (!replaced.following().isEmpty()) {
            replica.notices.addFirst(List.of(new Committed(replaced.following())));
        }
        Behavior<ReplicaInput> next = onSnapshotRestored(replaced.restored());
        if (next instanceof Applying) {
            replica.repair.onReplaced(replica.highestIndex, false);
            checkReplacement();
        }
        return next;
    }

    private void checkReplacement() {
        replica.notices.replacement.onApplied(getContext().getSystem());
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
