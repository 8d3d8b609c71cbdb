package org.uitto.replicated.internal.release;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.failure.internal.Backoff;
import org.uitto.kryo.KryoCodec;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.replicated.PartStatus;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.replicated.internal.protocol.StateOffer;
import org.uitto.role.GroupStatus;

/**
 * Finds out whether all members of the group run this node's release of the application; see {@code docs/internals/mechanisms/releases.md}.
 * It asks them only once something depends on that. After a rollback, it also copies the state of a peer that
 * has a lower origin, or that lacks the values which only this node has stored. Not thread-safe.
 */
final class RolloutTracker {
    private static final Backoff BACKOFF = Backoff.between(Duration.ofMillis(500), Duration.ofSeconds(30));
    private static final Duration COPY_INTERVAL = Duration.ofSeconds(2);

    /** A further copy would not help if this many snapshots were unreadable. */
    private static final int MAX_RESTORES = 3;

    private final ReleaseChecks<?> checks;

    /** The members that have not named this release since they were last asked. All are asked again, because one may have been rolled back. */
    private final Set<NodeId> awaited = new TreeSet<>();

    private Duration interval = BACKOFF.first();
    private boolean isStarted;
    private boolean isRoundDue;
    private boolean isComplete;
    private boolean hasLogged;
    private boolean isScheduled;

    /** Whether this node leads as the only voter. */
    private boolean isSoleVoter;

    private boolean hasRequestedState;
    private int restoreCount;

    /** The voters to which this node may transfer its leadership in this round. */
    private Set<NodeId> successors = Set.of();

    RolloutTracker(ReleaseChecks<?> checks) {
        this.checks = checks;
    }

    /** Returns whether all members have run this release at some time since the replica started. */
    boolean isComplete() {
        return isComplete;
    }

    /** Starts to ask the members, unless it has. */
    void start() {
        if (!isStarted) {
            warnIfReleaseIsUnknown();
        }
        isStarted = true;
        if (!isScheduled && isAsking()) {
            interval = BACKOFF.first();
            repeat();
        }
    }

    /** A lower origin may appear at any time, with a member that joins or restarts. */
    private boolean isAsking() {
        return isStarted && (!isComplete || checks.applied.origin() != 0 || wantsReadableState());
    }

    void onRestoring() {
        restoreCount++;
    }

    /** A canary that was rolled back may have taken a snapshot with values that no other member has stored. */
    private boolean wantsReadableState() {
        return restoreCount > 0 && restoreCount < MAX_RESTORES && checks.compatibility.hasForeignValues();
    }

    private void repeat() {
        isScheduled = isAsking();
        if (isScheduled) {
            interval = hasRequestedState ? COPY_INTERVAL : interval;
            startRound();
            checks.after(interval, this::repeat);
            interval = BACKOFF.next(interval);
        }
    }

    /** Asks the members now, if the replica is waiting for them. */
    void startRound() {
        if (isAsking()) {
            isRoundDue = true;
            checks.host.requestRaftStatus();
        }
    }

    void onRaftStatus(GroupStatus status) {
        Configuration members = status.configuration();
        if (!isRoundDue
                || !isAsking()
                || PeerReleases.WITHOUT_LOG.contains(status.role())
                || !members.isMember(status.node())) {
            return;
        }
        isRoundDue = false;
        successors = status.role() == GroupStatus.Role.LEADER ? Set.copyOf(members.voters()) : Set.of();
        awaited.clear();
        isSoleVoter = successors.size() == 1;
        hasRequestedState = false;
        awaited.addAll(members.peersOf(status.node()));
        if (awaited.isEmpty() && !isComplete) {
            complete();
        }
        awaited.forEach(checks.peers::requestReport);
    }

    void onReport(ReleaseReport report, boolean hasOtherRelease) {
        if (!hasOtherRelease && hasBetterState(report)) {
            copyState(report);
        }
        if (!isStarted || isComplete) {
            return;
        } else if (hasOtherRelease) {
            onOtherRelease(report.from().node());
        } else if (awaited.remove(report.from().node()) && awaited.isEmpty()) {
            complete();
        }
    }

    private boolean hasBetterState(ReleaseReport report) {
        return (report.state().replaces(checks.applied.origin()) && hasUsableState())
                || (report.state().kind() != StateOffer.Kind.NONE
                        && report.rank() <= checks.countParts(PartStatus.State.SUSPENDED)
                        && !checks.host.isOpening()
                        && wantsReadableState());
    }

    /**
     * Both states have all acknowledged values, so the replica serves until it has the copy. A leader cannot install one, so it hands over, but
     * only to a voter that has the state and can serve as much. Any other would hand back, and each election would cancel a copy.
     */
    private void copyState(ReleaseReport report) {
        boolean isLeader = !successors.isEmpty();
        boolean mayTakeOver = successors.contains(report.from().node()) && report.rank() <= checks.rank();
        if ((hasRequestedState && report.state().kind() != StateOffer.Kind.OF_SOLE_VOTER)
                || (isLeader && !mayTakeOver)) {
            return;
        }
        hasRequestedState = true;
        if (isLeader) {
            checks.host.transferLeadership(report.from().node());
        }
        checks.host.copyState(
                report.from().contact(),
                Math.min(checks.applied.index(), checks.setup.snapshots().latestIndex() + 1));
    }

    private boolean hasUsableState() {
        return checks.applied.index() > 0
                && !checks.host.isHalted()
                && !checks.host.isOpening()
                && !checks.host.hasStateError()
                && !checks.applied.skipped().isBehind();
    }

    private void onOtherRelease(NodeId peer) {
        awaited.add(peer);
        if (!hasLogged) {
            hasLogged = true;
            checks.setup
                    .actor()
                    .getLog()
                    .info(
                            "Node {} runs another release of the application, so node {} keeps the stored data of {} unchanged for a rollback."
                                    + " If the class paths of your nodes always differ, set uitto.release; see docs/operate/releases.md.",
                            peer,
                            checks.setup.self().node(),
                            checks.setup.group().value());
        }
    }

    private void complete() {
        isComplete = true;
        checks.execute(() -> Optional.ofNullable(checks.machine.store()).ifPresent(StateStore::onRolledOut));
    }

    /** Returns whether the peers may copy this replica's state. */
    StateOffer offer() {
        return hasUsableState()
                ? new StateOffer(
                        isSoleVoter ? StateOffer.Kind.OF_SOLE_VOTER : StateOffer.Kind.ORDINARY, checks.applied.origin())
                : StateOffer.NONE;
    }

    private void warnIfReleaseIsUnknown() {
        ActorSystem<?> system = checks.setup.actor().getSystem();
        checks.peers.withOwn(_ -> {
            if (system.settings().config().getString("uitto.release").isEmpty()
                    && KryoCodec.get(system).bindings().describeSetup(true).isEmpty()) {
                system.log()
                        .warn(
                                "The class loader cannot list the application's classes, so this node cannot tell releases apart, and converts data without waiting for the other members. Set uitto.release; see docs/operate/releases.md.");
            }
        });
    }
}
