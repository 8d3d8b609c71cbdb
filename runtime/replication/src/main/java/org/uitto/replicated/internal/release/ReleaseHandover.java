package org.uitto.replicated.internal.release;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.uitto.log.NodeId;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.role.GroupStatus;

/** Transfers the leadership from a release that cannot serve all data, or enforce all unique constraints, to one that can. Not thread-safe. */
final class ReleaseHandover {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final ReleaseChecks<?> checks;
    private Set<NodeId> candidates = Set.of();
    private boolean isRoundDue;
    private boolean isScheduled;

    ReleaseHandover(ReleaseChecks<?> checks) {
        this.checks = checks;
    }

    /** Asks the voters if that is needed, and repeats it while this node leads. */
    void startRound() {
        candidates = Set.of();
        isRoundDue = checks.unservedCount() > 0;
        if (isRoundDue) {
            checks.host.requestRaftStatus();
        }
    }

    void startRoundUnlessRunning() {
        if (!isRoundDue && !isScheduled) {
            startRound();
        }
    }

    /** Called only on a leader. */
    void onRaftStatus(GroupStatus status) {
        if (!isRoundDue) {
            return;
        }
        isRoundDue = false;
        candidates = Set.copyOf(status.configuration().voters());
        status.configuration().peersOf(status.node()).forEach(checks.rollout::requestReport);
        if (!isScheduled) {
            isScheduled = true;
            checks.setup.actor().scheduleOnce(INTERVAL, checks.setup.actor().getSelf(), new ReplicaInput.RunTask(() -> {
                isScheduled = false;
                startRound();
            }));
        }
    }

    /** A peer with the same release may only have fewer failures because it has not found them yet. */
    void onReport(NodeId peer, long unservedCount, boolean hasOtherRelease) {
        if (candidates.contains(peer)
                && (hasOtherRelease
                        || checks.countParts(PartStatus.State.SUSPENDED) > 0
                        || checks.constraints().unenforceable().count() > 0)
                && unservedCount < checks.unservedCount()) {
            candidates = Set.of();
            checks.host.transferLeadership(Optional.of(peer));
        }
    }
}
