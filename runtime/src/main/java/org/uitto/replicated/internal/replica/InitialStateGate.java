package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.StateComparisonMessage;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.Participant;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotOffer;
import org.uitto.replicated.internal.protocol.StateComparisonMessage.SnapshotRequest;
import org.uitto.replicated.internal.state.Snapshotter;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.role.internal.StateMachineNotification.Committed;
import org.uitto.role.internal.StateMachineNotification.LeaderChanged;
import org.uitto.role.internal.StateMachineNotification.LeadershipGained;
import org.uitto.role.internal.StateMachineNotification.ParticipationEnded;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;
import org.uitto.role.internal.StateMachineNotification.StateReplaced;
import org.uitto.role.internal.StateMachineNotification.TransferAbandoned;
import org.uitto.role.internal.StateMachineNotification.TransferBegun;

/**
 * Keeps a replica whose group inherits its initial state from applying entries or leading until it has that state, or a
 * snapshot. If neither arrives, it fetches a snapshot from a peer. A learner that has the state takes a snapshot, because it
 * acknowledges no entries without one. See {@code docs/internals/mechanisms/splitting.md}.
 * It stays closed in a replica that has started {@linkplain ReplicaSetup#isStateless without its state}. Not thread-safe.
 */
final class InitialStateGate {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /** The checks of a member that pass before it acts, because the state usually comes from its own node. */
    private static final int PASSIVE_CHECKS = 1;

    private final ReplicaSetup setup;
    private final ActorContext<ReplicaInput> context;
    private final ActorRef<RaftInput> raft;
    private final Runnable requestRaftStatus;
    private final Snapshotter snapshots;

    /** The commits, and the notices of the current leadership, in their original order. */
    private final List<StateMachineNotification> deferred = new ArrayList<>();

    private boolean isClosed;
    private boolean hasSnapshot;
    private boolean isCheckDue;
    private int checkCount;

    /** The term in which this node leads without a state; 0 if it does not. */
    private long ledTerm;

    /** @param requestRaftStatus requests Raft's status, which arrives at {@link #onRaftStatus} */
    InitialStateGate(
            ReplicaSetup setup,
            StateMachine<?, ?, ?> machine,
            ActorContext<ReplicaInput> context,
            ActorRef<RaftInput> raft,
            Runnable requestRaftStatus,
            Snapshotter snapshots) {
        this.setup = setup;
        this.snapshots = snapshots;
        this.context = context;
        this.raft = raft;
        this.requestRaftStatus = requestRaftStatus;
        Optional<CompletionStage<?>> inherited = machine.load();
        if (inherited.isPresent()) {
            isClosed = true;
            ActorRef<ReplicaInput> self = context.getSelf();
            inherited.get().thenAccept(state -> self.tell(new ReplicaInput.StateInherited(state)));
            scheduleCheck();
        }
    }

    /** Returns whether the replica has no state yet. */
    boolean isClosed() {
        return isClosed || isStateless();
    }

    private boolean isStateless() {
        return setup.isStateless().getAsBoolean();
    }

    /** Returns the notices that the replica, whose gate is closed, must handle now in place of {@code notice}. */
    List<StateMachineNotification> filter(StateMachineNotification notice) {
        boolean changesState =
                notice instanceof SnapshotRestored || notice instanceof StateReplaced || notice instanceof Committed;
        if (changesState && isStateless()) {
            return List.of();
        } else if (notice instanceof SnapshotRestored) {
            open(); // The snapshot covers the deferred commits.
        } else if (notice instanceof StateReplaced replaced) {
            open();
            return replaced.following().isEmpty()
                    ? List.of(replaced.restored())
                    : List.of(replaced.restored(), new Committed(replaced.following()));
        } else if (notice instanceof LeaderChanged || notice instanceof ParticipationEnded) {
            ledTerm = 0;
            deferred.removeIf(earlier -> !(earlier instanceof Committed));
        } else if (notice instanceof Committed || isOfLeadership(notice)) {
            defer(notice);
            return List.of();
        }
        return List.of(notice);
    }

    private static boolean isOfLeadership(StateMachineNotification notice) {
        return notice instanceof LeadershipGained
                || notice instanceof TransferBegun
                || notice instanceof TransferAbandoned;
    }

    private void defer(StateMachineNotification notice) {
        deferred.add(notice);
        if (notice instanceof LeadershipGained gained) {
            ledTerm = gained.term();
        } else if (notice instanceof TransferBegun) {
            raft.tell(new RaftInput.ProposalsHeld(ledTerm));
        }
    }

    /** Opens the gate, and returns the deferred notices. */
    List<StateMachineNotification> open() {
        if (isStateless()) {
            return List.of();
        }
        List<StateMachineNotification> notices = List.copyOf(deferred);
        deferred.clear();
        isClosed = false;
        return notices;
    }

    private void scheduleCheck() {
        context.scheduleOnce(CHECK_INTERVAL, context.getSelf(), new ReplicaInput.CheckInheritedState());
    }

    void onCheck() {
        if (!hasSnapshot && !isStateless()) {
            scheduleCheck();
            if (!isClosed || (!deferred.isEmpty() && ++checkCount > PASSIVE_CHECKS)) {
                isCheckDue = true;
                requestRaftStatus.run();
            }
        }
    }

    void onRaftStatus(GroupStatus status) {
        if (!isCheckDue) {
            return;
        }
        isCheckDue = false;
        if (isClosed) {
            turnToNextPeer(status);
        } else if (status.log().snapshot().isPresent()) {
            hasSnapshot = true;
        } else if (!status.configuration().isVoter(setup.self())) {
            snapshots.request(context.getSystem().ignoreRef());
        }
    }

    /** Asks a peer for a snapshot. A leader also hands over, but must ask too: perhaps only a learner has the state. */
    private void turnToNextPeer(GroupStatus status) {
        Set<NodeId> known = new TreeSet<>(status.configuration().peersOf(setup.self()));
        // The configuration of a learner that acknowledges nothing can be outdated.
        status.leader().filter(leader -> !leader.equals(setup.self())).ifPresent(known::add);
        List<NodeId> peers = List.copyOf(known);
        List<NodeId> voters =
                peers.stream().filter(status.configuration()::isVoter).toList();
        if (status.role() == GroupStatus.Role.LEADER && !voters.isEmpty()) {
            raft.tell(new RaftInput.TransferLeadership(Optional.of(voters.get(checkCount % voters.size()))));
        }
        if (!peers.isEmpty()) {
            var self = new Participant(setup.self(), setup.consistencyCheck().contact());
            var request = new ReplicaInput.Comparison(new SnapshotRequest(self, 1));
            setup.contactOf()
                    .apply(peers.get(checkCount % peers.size()))
                    .ifPresent(contact -> setup.consistencyCheck().network().accept(contact, request));
        }
    }

    /** Fetches a snapshot that a peer offers. Returns whether {@code message} is such an offer. */
    boolean takesOffer(StateComparisonMessage message) {
        if (isClosed && message instanceof SnapshotOffer offer) {
            raft.tell(new RaftInput.ReplaceState(offer.snapshot(), offer.source()));
            return true;
        }
        return false;
    }
}
