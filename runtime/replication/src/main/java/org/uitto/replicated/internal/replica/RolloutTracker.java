package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.SerializerBindings;
import org.uitto.log.Configuration;
import org.uitto.log.NodeId;
import org.uitto.log.ProtocolVersion;
import org.uitto.replicated.internal.divergence.ConsistencyCheckSetup;
import org.uitto.replicated.internal.machine.ReleaseId;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.ReleaseReport;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput;

/**
 * Finds out whether all members of the group run this node's release of the application; see {@code docs/internals/mechanisms/releases.md}.
 * It asks them only once something depends on that. After the rollback of a migration, it also copies the state with the lowest origin. Not thread-safe.
 */
final class RolloutTracker {
    private static final Duration FIRST_INTERVAL = Duration.ofMillis(500);
    private static final Duration COPY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration MAX_INTERVAL = Duration.ofSeconds(30);

    private final ReplicaContext<?, ?, ?> replica;

    /** The members that have not named this release since they were last asked. All are asked again, because one may have been rolled back. */
    private final Set<NodeId> awaited = new TreeSet<>();

    private @Nullable CompletableFuture<Long> release;
    private Duration interval = FIRST_INTERVAL;
    private boolean isStarted;
    private boolean isRoundDue;
    private boolean isComplete;
    private boolean hasLogged;
    private boolean isScheduled;

    /** Whether this node leads as the only voter. It cannot install a state, so it reports a negative origin, and its learners copy its state. */
    private boolean isSoleVoter;

    private boolean hasRequestedState;

    /** The voters to which this node may transfer its leadership in this round. */
    private Set<NodeId> successors = Set.of();

    RolloutTracker(ReplicaContext<?, ?, ?> replica) {
        this.replica = replica;
    }

    /** Returns whether all members have run this release at some time since the replica started. */
    boolean isComplete() {
        return isComplete;
    }

    /** Starts to ask the members, unless it has. */
    void start() {
        isStarted = true;
        if (!isScheduled && isAsking()) {
            interval = FIRST_INTERVAL;
            repeat();
        }
    }

    /** A lower origin may appear at any time, with a member that joins or restarts. */
    private boolean isAsking() {
        return isStarted && (!isComplete || replica.applied.origin() != 0);
    }

    private void repeat() {
        isScheduled = isAsking();
        if (isScheduled) {
            interval = hasRequestedState ? COPY_INTERVAL : interval;
            startRound();
            replica.actor.scheduleOnce(interval, replica.actor.getSelf(), new ReplicaInput.RunTask(this::repeat));
            interval = Collections.min(List.of(interval.multipliedBy(2), MAX_INTERVAL));
        }
    }

    /** Asks the members now, if the replica is waiting for them. */
    void startRound() {
        if (isAsking()) {
            isRoundDue = true;
            replica.requestRaftStatus();
        }
    }

    void onRaftStatus(GroupStatus status) {
        Configuration members = status.configuration();
        if (!isRoundDue
                || !isAsking()
                || status.role() == GroupStatus.Role.NEWCOMER
                || !members.isMember(status.node())) {
            return;
        }
        isRoundDue = false;
        successors = status.role() == GroupStatus.Role.LEADER ? Set.copyOf(members.voters()) : Set.of();
        awaited.clear();
        isSoleVoter = successors.size() == 1;
        hasRequestedState = false;
        if (Math.max(members.version(), replica.setup.version().get()) >= ProtocolVersion.SIXTH) {
            awaited.addAll(members.peersOf(status.node()));
        }
        if (awaited.isEmpty() && !isComplete) {
            complete();
        }
        awaited.forEach(this::requestReport);
    }

    void requestReport(NodeId peer) {
        replica.setup.contactOf().apply(peer).ifPresent(contact -> withRelease(own -> send(contact, own, true)));
    }

    void onReport(ReleaseReport report) {
        withRelease(own -> {
            replica.handover.onReport(report.from().node(), report.unreadableCount(), report.release() != own);
            if (report.wantsReply()) {
                send(report.from().contact(), own, false);
            }
            if (report.release() == own
                    && report.origin() < replica.applied.origin()
                    && -report.origin() != replica.applied.origin()) {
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

    /** Both states have all acknowledged values, so the replica serves until it has the copy. A leader cannot install one. */
    private void onLowerOrigin(ReleaseReport report) {
        if ((hasRequestedState && report.origin() >= 0) || isSoleVoter || !hasUsableState()) {
            return;
        }
        hasRequestedState = true;
        if (successors.size() > 1) {
            replica.raft.tell(new RaftInput.TransferLeadership(
                    Optional.of(report.from().node()).filter(successors::contains)));
        }
        replica.exchange.request(
                report.from().contact(), Math.min(replica.applied.index(), replica.snapshots.latestIndex() + 1));
    }

    private boolean hasUsableState() {
        return replica.applied.index() > 0
                && replica.failure == null
                && !replica.notices.isOpening()
                && replica.repair.error().isEmpty()
                && replica.applied.skipped().isEmpty();
    }

    private void onOtherRelease(NodeId peer, long unreadableCount) {
        awaited.add(peer);
        if (!hasLogged) {
            hasLogged = true;
            replica.actor
                    .getLog()
                    .info(
                            "Node {} runs another release of the application, so node {} keeps the stored data of {} unchanged for a rollback."
                                    + " If the class paths of your nodes always differ, set uitto.release; see docs/reference/releases.md.",
                            peer,
                            replica.setup.self(),
                            replica.setup.consistencyCheck().group().value());
        }
        if (successors.contains(peer)
                && unreadableCount < replica.release.unserved().count()) {
            successors = Set.of();
            replica.raft.tell(new RaftInput.TransferLeadership(Optional.of(peer)));
        }
    }

    private void complete() {
        isComplete = true;

        replica.execute(() -> replica.applied.store().ifPresent(StateStore::onRolledOut));
    }

    private void send(String contact, long own, boolean wantsReply) {
        ConsistencyCheckSetup peers = replica.setup.consistencyCheck();
        long unreadableCount =
                replica.release.isConclusive() ? replica.release.unserved().count() : Long.MAX_VALUE;
        peers.network()
                .accept(
                        contact,
                        new ReplicaInput.Comparison(new ReleaseReport(
                                new Participant(replica.setup.self(), peers.contact()),
                                own,
                                unreadableCount,
                                hasUsableState() ? (isSoleVoter ? -1 : 1) * replica.applied.origin() : Long.MAX_VALUE,
                                wantsReply)));
    }

    /** Runs {@code task} later, on the replica's thread. The first use in a process reads the class path. */
    private void withRelease(LongConsumer task) {
        if (release == null) {
            ActorSystem<?> system = replica.actor.getSystem();
            release = CompletableFuture.supplyAsync(
                    () -> releaseOf(system), system.dispatchers().lookup(DispatcherSelector.blocking()));
        }
        var unused = release.thenAccept(own -> replica.execute(() -> task.accept(own)));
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
