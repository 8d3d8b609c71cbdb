package org.uitto.replicated.internal.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.ViewStatus;
import org.uitto.replicated.internal.divergence.StateRepair;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetStateError;
import org.uitto.replicated.internal.protocol.ReplicaInput.StateDigested;
import org.uitto.replicated.internal.release.ReleaseChecks;
import org.uitto.replicated.internal.release.UnknownDataTracker;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.Snapshotter;
import org.uitto.role.GroupStatus;

/** Replies to status requests, combining Raft's status with that of the replica. */
final class StatusReporter<Event, State> {
    private final ActorContext<ReplicaInput> context;
    private final Runnable requestRaftStatus;
    private final StateMachine<?, Event, State> machine;
    private final CommittedState<Event, State> applied;
    private final Snapshotter snapshots;
    private final StateRepair repair;
    private final GroupMemoryLimit memory;
    private final ReleaseChecks<State> release;
    private final List<GetReplicaStatus> pending = new ArrayList<>();

    /** @param requestRaftStatus requests Raft's status, which arrives at {@link #onRaftStatus} */
    StatusReporter(
            ActorContext<ReplicaInput> context,
            Runnable requestRaftStatus,
            StateMachine<?, Event, State> machine,
            CommittedState<Event, State> applied,
            Snapshotter snapshots,
            StateRepair repair,
            GroupMemoryLimit memory,
            ReleaseChecks<State> release) {
        this.context = context;
        this.requestRaftStatus = requestRaftStatus;
        this.machine = machine;
        this.applied = applied;
        this.snapshots = snapshots;
        this.repair = repair;
        this.memory = memory;
        this.release = release;
    }

    /** Replies to {@code request} once Raft's status has arrived. */
    void handle(GetReplicaStatus request) {
        pending.add(request);
        requestRaftStatus.run();
    }

    /**
     * Replies with the reason why the state must not be backed up. Skipped data may be missing from this replica's
     * snapshots too.
     */
    void replyWithStateError(GetStateError request) {
        UnknownDataTracker skipped = applied.skipped();
        request.replyTo()
                .tell(repair.backupBlocker()
                        .orElse(
                                !skipped.isBehind()
                                        ? ""
                                        : "Its classes cannot represent " + skipped + ". Update them."));
    }

    /** Replies to the pending requests. */
    void onRaftStatus(GroupStatus group) {
        List<GetReplicaStatus> forDigest = new ArrayList<>();
        for (GetReplicaStatus request : pending) {
            if (request.withDigest()) {
                forDigest.add(request);
            } else {
                request.reply(status(group, ""));
            }
        }
        pending.clear();
        if (!forDigest.isEmpty()) {
            digest(group, forDigest);
        }
    }

    private ReplicaStatus status(GroupStatus group, String digest) {
        UnknownDataTracker skipped = applied.skipped();
        return new ReplicaStatus(
                group.trouble()
                        .or(repair::error)
                        .or(release::error)
                        .or(snapshots::error)
                        .map(error -> group.withTrouble(error, group.nameConflict()))
                        .orElse(group),
                applied.index(),
                snapshots.isInProgress(),
                applied.sessions().count(),
                skipped.isBehind() ? "" : digest,
                machine.failures(applied.state()),
                memory.reached(),
                release.oldVersions(group.log()),
                views(),
                release.status(),
                applied.partStatuses());
    }

    private List<ViewStatus> views() {
        return applied.store()
                .map(store -> Stream.concat(
                                store.views().stream(), machine.constraints(applied.state()).statuses().stream())
                        .toList())
                .orElse(List.of());
    }

    /** Computes the checksum in the background, like a snapshot. */
    private void digest(GroupStatus group, List<GetReplicaStatus> requesters) {
        ReplicaStatus status = status(group, "");
        // A state that this node has not computed completely differs from the others for a known reason.
        boolean isComparable = applied.isComparable()
                && status.failedEntities().count() == 0
                && status.parts().stream()
                        .allMatch(part -> !part.isInLog() || part.state() == PartStatus.State.RUNNING);
        if (!isComparable || !applied.hasState()) {
            requesters.forEach(requester -> requester.reply(status));
            return;
        }
        CompletableFuture<String> digest = snapshots.checksum();
        context.pipeToSelf(
                digest,
                (checksum, failure) ->
                        new StateDigested(failure == null ? status.withDigest(checksum) : status, requesters));
    }
}
