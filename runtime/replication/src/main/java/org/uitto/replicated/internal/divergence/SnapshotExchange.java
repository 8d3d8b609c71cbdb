package org.uitto.replicated.internal.divergence;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;
import org.uitto.log.SnapshotInfo;
import org.uitto.replicated.SnapshotOutcome;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.StateComparisonMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotOffer;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotRequest;
import org.uitto.replicated.internal.state.Snapshotter;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.GetSnapshot;
import org.uitto.role.internal.RaftInput.ReplaceState;

/** Fetches a peer's snapshot for a replica whose state is missing or has diverged, and serves such requests. Not thread-safe. */
public final class SnapshotExchange implements StateComparisonMessage.SnapshotHandler {
    private final Participant self;
    private final ConsistencyCheckSetup peers;
    private final Snapshotter snapshots;
    private final ActorRef<SnapshotOutcome> ignoreRef;
    private final Consumer<RaftInput> raft;
    private final Set<Identity> unusable = new HashSet<>();
    private boolean acceptsOffers;

    /** The pending request of another replica for a snapshot. */
    private @Nullable SnapshotRequest pendingRequest;

    /** Tells the snapshots of different replicas apart, as far as a replica knows its own. */
    private record Identity(long index, long lengthBytes) {}

    public SnapshotExchange(
            NodeId self,
            ConsistencyCheckSetup peers,
            Snapshotter snapshots,
            ActorRef<SnapshotOutcome> ignoreRef,
            Consumer<RaftInput> raft) {
        this.self = new Participant(self, peers.contact());
        this.peers = peers;
        this.snapshots = snapshots;
        this.ignoreRef = ignoreRef;
        this.raft = raft;
    }

    /** Asks the replica at {@code contact} for a snapshot at {@code minIndex} or later. The caller retries until it has one. */
    public void request(String contact, long minIndex) {
        acceptsOffers = true;
        peers.network().accept(contact, new Comparison(new SnapshotRequest(self, minIndex)));
    }

    /** Ignores the replies to earlier requests. */
    public void cancel() {
        acceptsOffers = false;
    }

    /** Ignores further offers of a snapshot that has turned out to be incomplete. Earlier ones are not requested again. */
    public void exclude(long index, long lengthBytes) {
        unusable.removeIf(snapshot -> snapshot.index() < index);
        unusable.add(new Identity(index, lengthBytes));
    }

    @Override
    public void onSnapshotOffer(SnapshotOffer offer) {
        SnapshotInfo offered = offer.snapshot();
        if (acceptsOffers && !unusable.contains(new Identity(offered.position().index(), offered.lengthBytes()))) {
            raft.accept(new ReplaceState(offered, offer.source()));
        }
    }

    @Override
    public void onSnapshotRequest(SnapshotRequest request) {
        if (snapshots.isStateValid()) {
            pendingRequest = request;
            raft.accept(new GetSnapshot());
        }
    }

    /** Offers the current snapshot to the requester. If it is too old, takes a new one for the requester's retry. */
    public void onSnapshotInUse(Optional<SnapshotInfo> snapshot) {
        SnapshotRequest request = pendingRequest;
        pendingRequest = null;
        if (request == null) {
            return;
        }
        Optional<SnapshotInfo> good = snapshot.filter(info -> info.position().index() >= request.minIndex());
        if (good.isPresent()) {
            peers.network()
                    .accept(request.from().contact(), new Comparison(new SnapshotOffer(self.node(), good.get())));
        } else {
            snapshots.request(ignoreRef);
        }
    }
}
