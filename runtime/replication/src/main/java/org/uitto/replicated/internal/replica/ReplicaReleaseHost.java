package org.uitto.replicated.internal.replica;

import java.util.Optional;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseMessage;
import org.uitto.replicated.internal.release.ReleaseChecks;
import org.uitto.replicated.internal.release.ReleaseHost;
import org.uitto.role.internal.RaftInput;

/** Connects the {@link ReleaseChecks} to the other components of a replica. */
final class ReplicaReleaseHost implements ReleaseHost {
    private final ReplicaContext<?, ?, ?> replica;

    private ReplicaReleaseHost(ReplicaContext<?, ?, ?> replica) {
        this.replica = replica;
    }

    static ReleaseChecks.Setup setupOf(ReplicaContext<?, ?, ?> replica) {
        ConsistencyCheckSetup peers = replica.setup.consistencyCheck();
        return new ReleaseChecks.Setup(
                peers.group(),
                new Participant(replica.setup.self(), peers.contact()),
                replica.actor,
                replica.setup.version(),
                peers.checks(),
                replica.snapshots,
                new ReplicaReleaseHost(replica));
    }

    @Override
    public void requestRaftStatus() {
        replica.requestRaftStatus();
    }

    @Override
    public void transferLeadership(NodeId target) {
        replica.raft.tell(new RaftInput.TransferLeadership(Optional.of(target)));
    }

    @Override
    public Optional<String> contactOf(NodeId member) {
        return replica.setup.contactOf().apply(member);
    }

    @Override
    public void send(String contact, ReleaseMessage message) {
        replica.setup.consistencyCheck().network().accept(contact, new ReplicaInput.Comparison(message));
    }

    @Override
    public void copyState(String contact, long minIndex) {
        replica.exchange.request(contact, minIndex);
    }

    @Override
    public boolean isHalted() {
        return replica.failure != null;
    }

    @Override
    public boolean isStateless() {
        return replica.setup.isStateless().getAsBoolean();
    }

    @Override
    public boolean isOpening() {
        return replica.notices.isOpening();
    }

    @Override
    public boolean hasStateError() {
        return replica.repair.error().isPresent();
    }

    @Override
    public boolean isMemoryLimitReached() {
        return replica.memory.isReached();
    }
}
