package org.uitto.replicated.internal.replica;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.uitto.log.NodeId;
import org.uitto.replicated.internal.machine.InheritedState;
import org.uitto.replicated.internal.machine.StateStore;
import org.uitto.replicated.internal.protocol.ReplicaInput;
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
import org.uitto.store.internal.snapshot.SnapshotFolders;

/**
 * The phase of a replica whose group inherits its initial state, until it has that state or a snapshot. If neither
 * arrives, it fetches a snapshot from a peer; see {@code docs/internals/mechanisms/splitting.md}. A replica that has
 * started {@linkplain ReplicaSetup#isStateless without its state} stays in this phase. One whose store is corrupt, or
 * whose snapshot is incomplete, returns to it.
 */
final class AwaitingState<Command, Event, State> extends Replica<Command, Event, State> {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /** The checks of a member that pass before it acts, because the state usually comes from its own node. */
    private static final int PASSIVE_CHECKS = 1;

    /** The commits, and the notices of the current leadership, in their original order. */
    private final List<StateMachineNotification> deferred = new ArrayList<>();

    private boolean isCheckDue;
    private int checkCount;
    private boolean hasFailedToInherit;

    /** The state that this node's replica of the parent group has offered last. */
    private @Nullable InheritedState offered;

    /** The index of a snapshot that Raft has, but that cannot be used. */
    private long lostSnapshotIndex;

    AwaitingState(ReplicaContext<Command, Event, State> replica) {
        super(replica);
    }

    static <Command, Event, State> AwaitingState<Command, Event, State> inheriting(
            ReplicaContext<Command, Event, State> replica) {
        AwaitingState<Command, Event, State> phase = new AwaitingState<>(replica);
        phase.requestInheritedState();
        scheduleCheck(replica.actor);
        return phase;
    }

    /** Returns the phase of a replica that has lost its state. It turns to a peer at once. */
    static <Command, Event, State> AwaitingState<Command, Event, State> afterLoss(
            ReplicaContext<Command, Event, State> replica, long snapshotIndex) {
        AwaitingState<Command, Event, State> phase = new AwaitingState<>(replica);
        phase.lostSnapshotIndex = snapshotIndex;
        phase.onCheck();
        phase.resumeReads();
        return phase;
    }

    private void requestInheritedState() {
        inherit(Objects.requireNonNull(replica.definition.inheritedState()).get(), false);
    }

    /** Opening fails if the other group's replica has stopped. That offers the state again when it restarts. */
    private void inherit(CompletionStage<?> state, boolean isOpened) {
        ActorRef<ReplicaInput> self = replica.actor.getSelf();
        state.whenComplete((inherited, failure) -> self.tell(
                failure == null
                        ? new ReplicaInput.StateInherited(inherited, isOpened)
                        : new ReplicaInput.RunTask(() -> {
                            getContext()
                                    .getLog()
                                    .warn(
                                            "Cannot take the initial state from this node's replica of the parent group: {}",
                                            failure.getMessage());
                            hasFailedToInherit = true;
                        })));
    }

    static void scheduleCheck(ActorContext<ReplicaInput> actor) {
        actor.scheduleOnce(CHECK_INTERVAL, actor.getSelf(), new ReplicaInput.CheckInheritedState());
    }

    @Override
    Behavior<ReplicaInput> onStateInherited(ReplicaInput.StateInherited inherited) {
        return wantsState() && !replica.repair.isLost() ? onInherited(inherited) : super.onStateInherited(inherited);
    }

    @Override
    void onCheckInheritedState() {
        if (wantsState()) {
            onCheck();
        }
    }

    private boolean wantsState() {
        return !replica.setup.isStateless().getAsBoolean();
    }

    @Override
    boolean servesReads() {
        return false;
    }

    private Behavior<ReplicaInput> onInherited(ReplicaInput.StateInherited inherited) {
        if (inherited.state() instanceof InheritedState offer) {
            offered = offer;
            return onInherited(new ReplicaInput.StateInherited(offer.state(), false));
        }
        StateStore<State> store = replica.machine.store();
        if (store != null && store.usesDisk() && !inherited.isOpened()) {
            SnapshotFolders folders = replica.setup.folders();
            inherit(
                    store.open(new StateStore.Saved(inherited.state(), folders.path(folders.reserve(0)), List.of())),
                    true);
            return this;
        }
        replica.restorer.inheritMetadata(Objects.requireNonNull(offered));
        replica.restorer.inherit(inherited.state());
        return handleNotices(follow(deferred));
    }

    /** The snapshot covers the deferred commits. */
    @Override
    public Behavior<ReplicaInput> onSnapshotRestored(SnapshotRestored restored) {
        return follow(List.of(restored));
    }

    @Override
    public Behavior<ReplicaInput> onStateReplaced(StateReplaced replaced) {
        return follow(
                replaced.following().isEmpty()
                        ? List.of(replaced.restored())
                        : List.of(replaced.restored(), new Committed(replaced.following())));
    }

    /** Leaves this phase, and passes {@code notices} to the next ones. */
    private Behavior<ReplicaInput> follow(List<StateMachineNotification> notices) {
        if (!wantsState()) {
            return this;
        }
        replica.exchange.cancel();
        replica.notices.addFirst(notices);
        return new Following<>(replica);
    }

    @Override
    public Behavior<ReplicaInput> onCommitted(Committed committed) {
        if (wantsState() && !replica.repair.isLost()) {
            deferred.add(committed);
        }
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onLeadershipGained(LeadershipGained gained) {
        deferred.add(gained);
        replica.leader.onLeaderChanged(gained.term(), Optional.empty());
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onTransferBegun(TransferBegun begun) {
        deferred.add(begun);
        return super.onTransferBegun(begun);
    }

    @Override
    public Behavior<ReplicaInput> onTransferAbandoned(TransferAbandoned abandoned) {
        deferred.add(abandoned);
        return super.onTransferAbandoned(abandoned);
    }

    @Override
    public Behavior<ReplicaInput> onLeaderChanged(LeaderChanged changed) {
        deferred.removeIf(earlier -> !(earlier instanceof Committed));
        return super.onLeaderChanged(changed);
    }

    @Override
    public Behavior<ReplicaInput> onParticipationEnded(ParticipationEnded ended) {
        return halt(false);
    }

    private void onCheck() {
        scheduleCheck(getContext());
        if (hasFailedToInherit) {
            hasFailedToInherit = false;
            requestInheritedState();
        }
        boolean isLost = replica.repair.isLost();
        if ((isLost || !deferred.isEmpty()) && ++checkCount > (isLost ? 0 : PASSIVE_CHECKS)) {
            isCheckDue = true;
            replica.requestRaftStatus();
        }
    }

    @Override
    void onRaftStatus(GroupStatus status) {
        if (isCheckDue) {
            isCheckDue = false;
            turnToNextPeer(status);
        }
        super.onRaftStatus(status);
    }

    /** Asks a peer for a snapshot. A leader also hands over, but must ask too: perhaps only a learner has the state. */
    private void turnToNextPeer(GroupStatus status) {
        Set<NodeId> known = new TreeSet<>(status.configuration().peersOf(replica.setup.self()));
        // The configuration of a learner that acknowledges nothing can be outdated.
        status.leader().filter(leader -> !leader.equals(replica.setup.self())).ifPresent(known::add);
        List<NodeId> peers = List.copyOf(known);
        List<NodeId> voters =
                peers.stream().filter(status.configuration()::isVoter).toList();
        if (status.role() == GroupStatus.Role.LEADER && !voters.isEmpty()) {
            replica.raft.tell(new RaftInput.TransferLeadership(Optional.of(voters.get(checkCount % voters.size()))));
        }
        if (!peers.isEmpty()) {
            long minIndex = Math.max(1, Math.max(lostSnapshotIndex, replica.snapshots.latestIndex()));
            replica.setup
                    .contactOf()
                    .apply(peers.get(checkCount % peers.size()))
                    .ifPresent(contact -> replica.exchange.request(contact, minIndex));
        }
    }
}
