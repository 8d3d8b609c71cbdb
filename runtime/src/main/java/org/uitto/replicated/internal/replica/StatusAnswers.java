package org.uitto.replicated.internal.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.replicated.ReplicaStatus;
import org.uitto.replicated.internal.codec.SkippedData;
import org.uitto.replicated.internal.divergence.StateRepair;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetStateError;
import org.uitto.replicated.internal.protocol.ReplicaInput.StateDigested;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.SnapshotTaking;
import org.uitto.role.GroupStatus;

/** Answers how a replica stands: what Raft says, and what the replica knows beside it. */
final class StatusAnswers<Event, State> {
    private final ActorContext<ReplicaInput> context;
    private final Runnable askRaft;
    private final CommittedState<Event, State> applied;
    private final SnapshotTaking snapshots;
    private final StateRepair repair;
    private final OutdatedLeaderTransfer givingWay;
    private final List<GetReplicaStatus> asked = new ArrayList<>();

    /** @param askRaft has Raft say how it stands, which is then told to {@link #onRaftStatus} */
    StatusAnswers(
            ActorContext<ReplicaInput> context,
            Runnable askRaft,
            CommittedState<Event, State> applied,
            SnapshotTaking snapshots,
            StateRepair repair,
            OutdatedLeaderTransfer givingWay) {
        this.context = context;
        this.askRaft = askRaft;
        this.applied = applied;
        this.snapshots = snapshots;
        this.repair = repair;
        this.givingWay = givingWay;
    }

    /** Answers {@code request} once Raft has said its part. */
    void ask(GetReplicaStatus request) {
        asked.add(request);
        askRaft.run();
    }

    /** What its classes have no place for is in no snapshot of this replica either. */
    void tellStateTrouble(GetStateError question) {
        SkippedData gaps = applied.skipped();
        question.replyTo()
                .tell(repair.objectionToBackup()
                        .orElse(gaps.isEmpty() ? "" : "Its classes have no place for " + gaps + ". Update them."));
    }

    /** Raft says how it stands. */
    void onRaftStatus(GroupStatus group) {
        List<ActorRef<ReplicaStatus>> forDigest = new ArrayList<>();
        for (GetReplicaStatus request : asked) {
            if (request.withDigest()) {
                forDigest.add(request.replyTo());
            } else {
                request.replyTo().tell(status(group, ""));
            }
        }
        asked.clear();
        if (!forDigest.isEmpty()) {
            digest(group, forDigest);
        }
    }

    private ReplicaStatus status(GroupStatus group, String digest) {
        SkippedData gaps = applied.skipped();
        return new ReplicaStatus(
                group.trouble()
                        .or(repair::trouble)
                        .or(givingWay::error)
                        .or(snapshots::trouble)
                        .map(group::withTrouble)
                        .orElse(group),
                applied.index(),
                snapshots.isUnderWay(),
                applied.sessions().count(),
                gaps.isEmpty() ? digest : "",
                applied.failedEntities());
    }

    /** Like a snapshot, the checksum is made while this replica goes on. */
    private void digest(GroupStatus group, List<ActorRef<ReplicaStatus>> askers) {
        ReplicaStatus status = status(group, "");
        boolean isWhole = applied.isComparable(); // Else it is another state than that of the others, and no fault.
        if (!isWhole || !applied.hasState()) {
            askers.forEach(asker -> asker.tell(status));
            return;
        }
        CompletableFuture<String> digest = snapshots.checksum();
        context.pipeToSelf(
                digest,
                (checksum, failure) ->
                        new StateDigested(failure == null ? status.withDigest(checksum) : status, askers));
    }
}
