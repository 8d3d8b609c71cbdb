package org.uitto.replicated.internal.release;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.uitto.failure.internal.Backoff;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.SerializerBindings;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.replicated.internal.protocol.StateOffer;
import org.uitto.role.GroupStatus;

/**
 * Finds out whether all members of the group run this node's release of the application; see {@code docs/internals/mechanisms/releases.md}.
 * It asks them only once something depends on that. After the rollback of a migration, it also copies the state with the lowest origin. Not thread-safe.
 */
final class RolloutTracker {
    private static final Backoff BACKOFF = Backoff.between(Duration.ofMillis(500), Duration.ofSeconds(30));
    private static final Duration COPY_INTERVAL = Duration.ofSeconds(2);

    /** In these roles, a status may have the initial members, which may not be those of the group. */
    private static final Set<GroupStatus.Role> WITHOUT_LOG =
            Set.of(GroupStatus.Role.RECOVERING, GroupStatus.Role.NEWCOMER, GroupStatus.Role.HALTED);

    private final ReleaseChecks<?> checks;

    /** The members that have not named this release since they were last asked. All are asked again, because one may have been rolled back. */
    private final Set<NodeId> awaited = new TreeSet<>();

    private @Nullable CompletableFuture<Long> release;
    private Duration interval = BACKOFF.first();
    private boolean isStarted;
    private boolean isRoundDue;
    private boolean isComplete;
    private boolean hasLogged;
    private boolean isScheduled;

    /** Whether this node leads as the only voter. */
    private boolean isSoleVoter;

    private boolean hasRequestedState;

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
        isStarted = true;
        if (!isScheduled && isAsking()) {
            interval = BACKOFF.first();
            repeat();
        }
    }

    /** A lower origin may appear at any time, with a member that joins or restarts. */
    private boolean isAsking() {
        return isStarted && (!isComplete || checks.applied.origin() != 0);
    }

    private void repeat() {
        isScheduled = isAsking();
        if (isScheduled) {
            interval = hasRequestedState ? COPY_INTERVAL : interval;
            startRound();
            checks.setup
                    .actor()
                    .scheduleOnce(interval, checks.setup.actor().getSelf(), new ReplicaInput.RunTask(this::repeat));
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
        if (!isRoundDue || !isAsking() || WITHOUT_LOG.contains(status.role()) || !members.isMember(status.node())) {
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
        awaited.forEach(this::requestReport);
    }

    void requestReport(NodeId peer) {
        checks.host.contactOf(peer).ifPresent(contact -> withRelease(own -> send(contact, own, true)));
    }

    void onReport(ReleaseReport report) {
        withRelease(own -> {
            checks.handover.onReport(report.from().node(), report.unreadableCount(), report.release() != own);
            if (report.wantsReply()) {
                send(report.from().contact(), own, false);
            }
            if (report.release() == own && report.state().replaces(checks.applied.origin())) {
                onLowerOrigin(report);
            }
            if (!isStarted || isComplete) {
                return;
            } else if (report.release() != own) {
                onOtherRelease(report.from().node(), report.unreadableCount());
            } else if (awaited.remove(report.from().node()) && awaited.isEmpty()) {
                complete();
            }
        });
    }

    /**
     * Both states have all acknowledged values, so the replica serves until it has the copy. A leader cannot install one, so it hands over, but
     * only to a voter that has the state and can serve as much. Any other would hand back, and each election would cancel a copy.
     */
    private void onLowerOrigin(ReleaseReport report) {
        boolean isLeader = !successors.isEmpty();
        boolean mayTakeOver =
                successors.contains(report.from().node()) && report.unreadableCount() <= checks.unservedCount();
        if ((hasRequestedState && report.state().kind() != StateOffer.Kind.OF_SOLE_VOTER)
                || (isLeader && !mayTakeOver)
                || !hasUsableState()) {
            return;
        }
        hasRequestedState = true;
        if (isLeader) {
            checks.host.transferLeadership(Optional.of(report.from().node()));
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
                && checks.applied.skipped().isEmpty();
    }

    private void onOtherRelease(NodeId peer, long unreadableCount) {
        awaited.add(peer);
        if (!hasLogged) {
            hasLogged = true;
            checks.setup
                    .actor()
                    .getLog()
                    .info(
                            "Node {} runs another release of the application, so node {} keeps the stored data of {} unchanged for a rollback."
                                    + " If the class paths of your nodes always differ, set uitto.release; see docs/reference/releases.md.",
                            peer,
                            checks.setup.self().node(),
                            checks.setup.group().value());
        }
        if (successors.contains(peer) && unreadableCount < checks.unservedCount()) {
            successors = Set.of();
            checks.host.transferLeadership(Optional.of(peer));
        }
    }

    private void complete() {
        isComplete = true;
        checks.execute(() -> Optional.ofNullable(checks.machine.store()).ifPresent(StateStore::onRolledOut));
    }

    private void send(String contact, long own, boolean wantsReply) {
        long unreadableCount = checks.compatibility.isConclusive() ? checks.unservedCount() : Long.MAX_VALUE;
        StateOffer state = hasUsableState()
                ? new StateOffer(
                        isSoleVoter ? StateOffer.Kind.OF_SOLE_VOTER : StateOffer.Kind.ORDINARY, checks.applied.origin())
                : StateOffer.NONE;
        checks.host.send(contact, new ReleaseReport(checks.setup.self(), own, unreadableCount, state, wantsReply));
    }

    /** Runs {@code task} later, on the replica's thread. The first use in a process reads the class path. */
    private void withRelease(LongConsumer task) {
        if (release == null) {
            ActorSystem<?> system = checks.setup.actor().getSystem();
            release = CompletableFuture.supplyAsync(
                    () -> releaseOf(system), system.dispatchers().lookup(DispatcherSelector.blocking()));
        }
        var _ = release.thenAccept(own -> checks.execute(() -> task.accept(own)));
    }

    private static long releaseOf(ActorSystem<?> system) {
        String name = system.settings().config().getString("uitto.release");
        SerializerBindings bindings = KryoCodec.get(system).bindings();
        if (name.isEmpty() && bindings.describeSetup(true).isEmpty()) {
            system.log()
                    .warn(
                            "The class loader cannot list the application's classes, so this node cannot tell releases apart, and converts data without waiting for the other members. Set uitto.release; see docs/reference/releases.md.");
        }
        return ReleaseId.of(system);
    }
}
