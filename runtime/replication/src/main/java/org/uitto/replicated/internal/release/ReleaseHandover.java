package org.uitto.replicated.internal.release;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.uitto.log.NodeId;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.role.GroupStatus;

/** Transfers the leadership to a voter with a lower {@linkplain ReleaseChecks#rank rank}. Not thread-safe. */
final class ReleaseHandover {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    /** The time for which the requests of a new leader wait for the rank of a voter that does not reply. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(1);

    private final ReleaseChecks<?> checks;

    /** The members with another release whose rank a new leader awaits, because they may serve what it would reject. */
    private Set<NodeId> awaited = new HashSet<>();

    /** The voters, while this node leads and has not started a transfer. */
    private Set<NodeId> candidates = Set.of();

    private boolean isRoundDue;
    private boolean isScheduled;

    ReleaseHandover(ReleaseChecks<?> checks) {
        this.checks = checks;
    }

    /** Asks the voters if that is needed, and repeats it while this node leads. */
    void startRound() {
        isRoundDue = checks.rank() > 0;
        if (isRoundDue) {
            checks.host.requestRaftStatus();
        }
    }

    void startRoundUnlessRunning() {
        if (!isRoundDue && !isScheduled) {
            startRound();
        }
    }

    /** Starts a round, and holds the requests until it has shown whether this node goes on leading. */
    void onElected() {
        Set<NodeId> others = new HashSet<>(checks.rank() > 0 ? checks.peers.withOtherRelease() : Set.of());
        awaited = others;
        if (!others.isEmpty()) {
            checks.after(MAX_HOLD, others::clear);
        }
        startRound();
    }

    boolean holdsRequests() {
        return !awaited.isEmpty();
    }

    void onLeadershipLost() {
        awaited.clear();
        candidates = Set.of();
    }

    void onRaftStatus(GroupStatus status) {
        boolean leads = status.role() == GroupStatus.Role.LEADER;
        candidates = leads ? Set.copyOf(status.configuration().voters()) : Set.of();
        if (leads && isRoundDue) {
            status.configuration().peersOf(status.node()).forEach(checks.peers::requestReport);
            if (!isScheduled) {
                isScheduled = true;
                checks.after(INTERVAL, () -> {
                    isScheduled = false;
                    startRound();
                });
            }
        }
        isRoundDue = false;
    }

    void onReport(ReleaseReport report, boolean hasOtherRelease) {
        if (candidates.contains(report.from().node())
                && report.rank() < checks.rank()
                && (hasOtherRelease || isFaultOfThisNode())) {
            candidates = Set.of();
            checks.host.transferLeadership(report.from().node());
        } else if (!candidates.isEmpty()) {
            awaited.remove(report.from().node());
        }
    }

    /** Otherwise a peer with the same release may only have fewer failures because it has not found them yet. */
    private boolean isFaultOfThisNode() {
        return checks.countParts(PartStatus.State.SUSPENDED) > 0
                || checks.constraints().unenforceable().count() > 0
                || checks.applied.skipped().isBehind();
    }
}
