package org.uitto.replicated.internal.release;

import java.time.Duration;
import java.util.Optional;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.log.GroupId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.OldVersions;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReleaseStatus;
import org.uitto.replicated.internal.codec.CheckBudget;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.UseQuery;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.UseReply;
import org.uitto.role.GroupStatus;
import org.uitto.role.LogStatus;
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

    /** The rank of a replica that is still reading or checking its data. */
    static final long UNKNOWN_RANK = Long.MAX_VALUE;

    private static final long SERVES_NOTHING = UNKNOWN_RANK - 1;

    final Setup setup;
    final ReleaseHost host;
    final StateMachineDefinition<?, ?, State> definition;
    final StateMachine<?, ?, State> machine;
    final AppliedState<State> applied;
    final PeerReleases peers = new PeerReleases(this);
    final ReleaseHandover handover = new ReleaseHandover(this);
    final RolloutTracker rollout = new RolloutTracker(this);
    final CompatibilityCheck compatibility = new CompatibilityCheck(this);
    final OldVersionTracker versions;
    private final FirstUseGate gate;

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
        this.gate = new FirstUseGate(this);
        applied.observeVersions(versions);
        setup.version().whenAtLeast(ProtocolVersion.NINTH, () -> execute(peers::startRound));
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
     * Returns how much a leader with this release could not serve: unreadable values, unique constraints that it cannot enforce, and suspended
     * parts. This one number decides which release leads.
     */
    long rank() {
        return compatibility.servesNothing()
                ? SERVES_NOTHING
                : compatibility.unserved().count() + countParts(PartStatus.State.SUSPENDED);
    }

    /** Returns the {@link #rank} for a peer, which must not rely on one that may still rise. */
    long reportedRank() {
        return compatibility.servesNothing() || compatibility.isConclusive() ? rank() : UNKNOWN_RANK;
    }

    long countParts(PartStatus.State state) {
        return applied.partStatuses().stream()
                .filter(part -> part.state() == state)
                .count();
    }

    /** Called when this node is elected, even if it cannot serve. */
    public void onElected() {
        gate.reset();
        peers.startRound();
        rollout.startRound();
        handover.onElected();
    }

    public void onLeadershipLost() {
        gate.reset();
        handover.onLeadershipLost();
    }

    /** Called when this node learns of another leader, or of none. */
    public void onLeaderChanged() {
        if (!peers.isInformed()) {
            peers.startRound();
        }
    }

    /** Called on a leader when a member has started, possibly with another release. */
    public void onPeerStarted() {
        peers.startRound();
    }

    /** Returns whether a leader's commands wait, because it cannot tell yet whether the voters run its release, or serve more. */
    public boolean holdsCommands() {
        return !peers.isInformed() || holdsReads();
    }

    public boolean holdsReads() {
        return handover.holdsRequests();
    }

    public WriteGate writeGate() {
        return gate;
    }

    /** Called on a leader that has applied the entries of earlier terms. */
    public void onLeaderCaughtUp() {
        handover.onElected();
    }

    /** Called after a write was rejected because this release cannot make it safely. */
    public void onRejectedWrite() {

        handover.startRoundUnlessRunning();
    }

    public void onRaftStatus(GroupStatus status) {
        peers.onRaftStatus(status);
        gate.onRaftStatus(status);
        handover.onRaftStatus(status);
        rollout.onRaftStatus(status);
    }

    public void onMessage(ReleaseMessage message) {
        peers.withOwn(own -> {
            if (peers.record(message, own) && message.release() != own) {
                gate.onReleaseChanged();
            }
            switch (message) {
                case ReleaseReport report -> onReport(report, own);
                case UseQuery query -> gate.onQuery(query, own);
                case UseReply reply -> gate.onReply(reply);
            }
        });
    }

    private void onReport(ReleaseReport report, long own) {
        if (report.wantsReply()) {
            peers.report(report.from().contact(), own, false);
        }
        handover.onReport(report, report.release() != own);
        rollout.onReport(report, report.release() != own);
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
        return applied.skipped().isBehind()
                ? Optional.of("Its classes cannot represent " + applied.skipped()
                        + ", which another release of the application has written. It will not lead or serve requests until it runs"
                        + " a release that can read that.")
                : Optional.empty();
    }

    /** See {@link OldVersionTracker#status}. */
    public OldVersions oldVersions(LogStatus log) {
        return versions.status(log);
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

    /** Runs {@code task} on the replica's thread, after {@code delay}. */
    void after(Duration delay, Runnable task) {
        setup.actor().scheduleOnce(delay, setup.actor().getSelf(), new ReplicaInput.RunTask(task));
    }
}
