package org.uitto.replicated.internal.release;

import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.log.GroupId;
import org.uitto.log.LogPosition;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.AgreedProtocolVersion;

/** All checks of the application's release for one state machine of a replica. Belongs to the replica's thread. */
public final class ReleaseChecks<State> {

    /** The access that the checks need to the replica, whatever its state machine is. */
    public record Setup(
            GroupId group,
            Participant self,
            ActorContext<ReplicaInput> actor,
            AgreedProtocolVersion version,
            CheckBudget budget,
            SnapshotControl snapshots,
            ReleaseHost host) {}

    final Setup setup;
    final ReleaseHost host;
    final StateMachineDefinition<?, ?, State> definition;
    final StateMachine<?, ?, State> machine;
    final AppliedState<State> applied;
    final ReleaseHandover handover = new ReleaseHandover(this);
    final RolloutTracker rollout = new RolloutTracker(this);
    final CompatibilityCheck compatibility = new CompatibilityCheck(this);
    final OldVersionTracker versions;
    private final OldVersionLeaderStepDown outdatedLeader;

    public ReleaseChecks(
            Setup setup,
            StateMachineDefinition<?, ?, State> definition,
            StateMachine<?, ?, State> machine,
            AppliedState<State> applied) {
        this.setup = setup;
        this.host = setup.host();
        this.definition = definition;
        this.machine = machine;
        this.applied = applied;
        this.versions = new OldVersionTracker(this);
        this.outdatedLeader = new OldVersionLeaderStepDown(setup.self().node(), applied, host, setup.actor());
        applied.observeVersions(versions);
    }

    /** Must precede the reading of the group's data, whose rules depend on the protocol version. */
    public void beforeNotice() {
        compatibility.beforeNotice();
    }

    /** Called after entries were applied, or a task of the store has ended. */
    public void onStateChanged() {
        versions.proceed();
        compatibility.logIfIncompatible();
    }

    /** Called when a part of a shared log has started, or has failed to. */
    public void onPartsChanged() {
        versions.checkAgain();
    }

    /**
     * Returns how much a leader with this release could not serve. A suspended part counts here, but keeps no node from
     * being ready.
     */
    long unservedCount() {
        return compatibility.unserved().count() + countParts(PartStatus.State.SUSPENDED);
    }

    long countParts(PartStatus.State state) {
        return applied.partStatuses().stream()
                .filter(part -> part.state() == state)
                .count();
    }

    /** Called when this node starts to lead. */
    public void onElected() {
        rollout.startRound();
        handover.startRound();
    }

    /** Called on a leader that has applied the entries of earlier terms. */
    public void onLeaderCaughtUp() {
        handover.startRound();
    }

    /**
     * Called when this node is elected although it has skipped events, and at each
     * {@link ReplicaInput.RetryOutdatedTransfer}.
     */
    public void onElectedWhileBehind(long term) {
        outdatedLeader.onLeading(term);
    }

    /** Called after a write was rejected because this release cannot make it safely. */
    public void onRejectedWrite() {
        outdatedLeader.onRejectedWrite();
        compatibility.onRejectedWrite();
        handover.startRoundUnlessRunning();
    }

    public void onRaftStatus(GroupStatus status) {
        rollout.onRaftStatus(status);
    }

    /** Precedes {@link #onRaftStatus} on a leader. */
    public void onRaftStatusOfLeader(GroupStatus status) {
        handover.onRaftStatus(status);
    }

    public void onReport(ReleaseReport report) {
        rollout.onReport(report);
    }

    /** Records that the replica is going to halt, because its code cannot apply an entry or restore a snapshot. */
    public void onUnusableData() {
        compatibility.onUnusableData();
    }

    public void onHalted() {
        compatibility.logIfIncompatible();
    }

    public boolean hasUnreadableValues() {
        return compatibility.unreadable().count() > 0;
    }

    /** Returns the error to report to the operator if this node has skipped events. */
    public Optional<String> error() {
        return outdatedLeader.error();
    }

    /** See {@link OldVersionTracker#status}. */
    public OldVersions oldVersions(Optional<LogPosition> snapshot) {
        return versions.status(snapshot);
    }

    public ReleaseStatus status() {
        return compatibility.status();
    }

    StateMachine.Constraints constraints() {
        return machine.constraints(applied.state());
    }

    long failedEntityCount() {
        return machine.failures(applied.state()).count();
    }

    /** Runs {@code task} on the replica's thread. Thread-safe. */
    void execute(Runnable task) {
        setup.actor().getSelf().tell(new ReplicaInput.RunTask(task));
    }
}
