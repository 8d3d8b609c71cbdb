package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput;

/** Transfers the leadership from a release that cannot serve all data, or enforce all unique constraints, to one that can. Not thread-safe. */
final class ReleaseHandover {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final ReplicaContext<?, ?, ?> replica;
    private Set<NodeId> candidates = Set.of();
    private boolean isRoundDue;
    private boolean isScheduled;

    ReleaseHandover(ReplicaContext<?, ?, ?> replica) {
        this.replica = replica;
    }

    /** Asks the voters if that is needed, and repeats it while this node leads. */
    void startRound() {
        candidates = Set.of();
        isRoundDue = replica.setup.version().isAtLeast(ProtocolVersion.SIXTH)
                && replica.release.unserved().count() > 0;
        if (isRoundDue) {
            replica.requestRaftStatus();
        }
    }

    /** Called only on a leader. */
    void onRaftStatus(GroupStatus status) {
        if (!isRoundDue) {
            return;
        }
        isRoundDue = false;
        candidates = Set.copyOf(status.configuration().voters());
        status.configuration().peersOf(status.node()).forEach(replica.rollout::requestReport);
        if (!isScheduled) {
            isScheduled = true;
            replica.actor.scheduleOnce(INTERVAL, replica.actor.getSelf(), new ReplicaInput.RunTask(() -> {
                isScheduled = false;
                startRound();
            }));
        }
    }

    /** A peer with the same release may only have fewer failures because it has not found them yet. */
    void onReport(NodeId peer, long unservedCount, boolean hasOtherRelease) {
        if (candidates.contains(peer)
                && (hasOtherRelease
                        || replica.applied.constraints().unenforceable().count() > 0)
                && unservedCount < replica.release.unserved().count()) {
            candidates = Set.of();
            replica.raft.tell(new RaftInput.TransferLeadership(Optional.of(peer)));
        }
    }
}
