package org.uitto.role.internal;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.RoleState;
import org.uitto.core.Rules;
import org.uitto.core.Transition;
import org.uitto.log.NodeId;
import org.uitto.log.internal.LogView;
import org.uitto.log.store.LogNotice;
import org.uitto.log.store.LogNotice.LogFailed;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.SnapshotNotice;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.PeerIncarnations.SenderIncarnation;
import org.uitto.role.internal.RaftInput.BootstrapTick;
import org.uitto.role.internal.RaftInput.ChangeMembers;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.RaftInput.ConflictTick;
import org.uitto.role.internal.RaftInput.ElectionTimerFired;
import org.uitto.role.internal.RaftInput.GetEntries;
import org.uitto.role.internal.RaftInput.GetSnapshot;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.HeartbeatTick;
import org.uitto.role.internal.RaftInput.LeaderQuiescent;
import org.uitto.role.internal.RaftInput.LogChanged;
import org.uitto.role.internal.RaftInput.PeerCrashed;
import org.uitto.role.internal.RaftInput.PeerEnvelope;
import org.uitto.role.internal.RaftInput.ProposalsHeld;
import org.uitto.role.internal.RaftInput.Propose;
import org.uitto.role.internal.RaftInput.ReplaceState;
import org.uitto.role.internal.RaftInput.SnapshotChanged;
import org.uitto.role.internal.RaftInput.SnapshotTaken;
import org.uitto.role.internal.RaftInput.StateMachineFailed;
import org.uitto.role.internal.RaftInput.TransferLeadership;
import org.uitto.role.internal.RaftInput.Wake;

/**
 * The base class of all roles: passes each input to the rules of the role, and executes the resulting transition. The
 * differences are in {@link LeaderBehavior} and {@link NonLeaderBehavior}.
 *
 * @param <S> the state of this role
 * @param <R> the rules of this role
 */
abstract sealed class RoleBehavior<S extends RoleState, R extends Rules<S>> extends AbstractBehavior<RaftInput>
        permits NonLeaderBehavior, LeaderBehavior {
    final RoleContext node;
    private final Class<S> role;

    /** The only mutable field of a role; its value is immutable. */
    private S state;

    RoleBehavior(RoleContext node, Class<S> role, S state) {
        super(node.actor);
        this.node = node;
        this.role = role;
        this.state = state;
    }

    /** Creates the behavior for a role's state. */
    record BehaviorFactory(RoleContext node) implements RoleState.Handler<Behavior<RaftInput>> {
        @Override
        public Behavior<RaftInput> onNewcomer(RoleState.Newcomer newcomer) {
            return new RejoiningBehavior(node, newcomer);
        }

        @Override
        public Behavior<RaftInput> onFollower(RoleState.Follower follower) {
            return new FollowerBehavior(node, follower);
        }

        @Override
        public Behavior<RaftInput> onPreCandidate(RoleState.PreCandidate preCandidate) {
            return new PreCandidateBehavior(node, preCandidate);
        }

        @Override
        public Behavior<RaftInput> onCandidate(RoleState.Candidate candidate) {
            return new CandidateBehavior(node, candidate);
        }

        @Override
        public Behavior<RaftInput> onLeader(RoleState.Leader leader) {
            return new LeaderBehavior(node, leader).start();
        }
    }

    final S state() {
        return state;
    }

    /** Returns the rules of this role for a decision at the current time. */
    abstract R rules();

    @Override
    public final Receive<RaftInput> createReceive() {
        return newReceiveBuilder().onAnyMessage(this::onInput).build();
    }

    private Behavior<RaftInput> onInput(RaftInput input) {
        return switch (input) {
            case PeerEnvelope envelope -> onPeer(envelope);
            case LogChanged changed -> onLog(changed);
            case Propose propose -> onPropose(propose);
            case ConfirmReads confirm -> onConfirmReads(confirm);
            case RaftInput.RequestReadIndex request -> onRequestReadIndex(request);
            case LeaderQuiescent _ when node.peers().versions().isGroupOld() -> this; // It needs an election.
            case LeaderQuiescent quiescent -> onLeaderQuiescent(quiescent);
            case Wake _ -> decide(Rules::onWake);
            case PeerCrashed crashed -> onPeerCrashed(crashed);
            case SnapshotTaken taken -> same(() -> node.snapshots().save(taken));
            case SnapshotChanged changed -> onSnapshot(changed);
            case GetSnapshot _ -> same(node.snapshots()::reportCurrent);
            case ReplaceState request -> same(() -> node.snapshots().fetchState(request, state.leader()));
            case ElectionTimerFired _ -> onElectionTimer();
            case HeartbeatTick _ -> onHeartbeatTick();
            case ConflictTick _ -> onConflictTick();
            case BootstrapTick _ -> same(node.bootstrapGuard()::tick);
            case StateMachineFailed failed -> onStateMachineFailed(failed);
            case ProposalsHeld held -> onProposalsHeld(held);
            case RaftInput.AnnounceCommits request -> same(() -> announceCommits(request));
            case TransferLeadership request -> onTransferLeadership(request);
            case ChangeMembers request -> onChangeMembers(request);
            case GetStatus request -> onGetStatus(request);
            case RaftInput.TrimLog request -> onTrimLog(request);
            case RaftInput.PurgeLog request -> same(() -> node.purge().purgeLog(request));
            case RaftInput.PurgeSnapshots request -> same(() -> node.purge().purgeSnapshots(request));
            case RaftInput.GetStoredLog request -> same(() -> node.purge().describe(request));
            case GetEntries request -> same(() -> node.replyWithEntries(request));
            case RaftInput.StartPermit _ -> Behaviors.unhandled(); // It precedes the first role.
        };
    }

    /** Only a leader has commits to announce. */
    void announceCommits(RaftInput.AnnounceCommits request) {}

    /** Handles entries to replicate. */
    abstract Behavior<RaftInput> onPropose(Propose propose);

    /** Handles reads that wait for a confirmation of leadership. */
    abstract Behavior<RaftInput> onConfirmReads(ConfirmReads confirm);

    /** Refused: only a follower has a leader to ask. */
    Behavior<RaftInput> onRequestReadIndex(RaftInput.RequestReadIndex request) {
        return same(() -> request.onReply().accept(0));
    }

    /** Handles a message from a peer that has passed all checks of its sender. */
    Behavior<RaftInput> onPeerMessage(PeerMessage message) {
        return decide(rules -> rules.onMessage(message));
    }

    /** Handles the proposer's acknowledgement of a leadership transfer. */
    abstract Behavior<RaftInput> onProposalsHeld(ProposalsHeld held);

    /** Handles a request for a leadership transfer, from an operator or the application. */
    abstract Behavior<RaftInput> onTransferLeadership(TransferLeadership request);

    /** Handles an operator's request for a membership change. */
    abstract Behavior<RaftInput> onChangeMembers(ChangeMembers request);

    abstract Behavior<RaftInput> onHeartbeatTick();

    /** Handles the first message from a new incarnation of a peer. */
    abstract void onPeerRestarted(NodeId peer, boolean onNewStorage);

    /**
     * Returns whether {@code message} replies to the last heartbeat before quiescence, and so does not wake the group.
     */
    abstract boolean isLateReply(PeerMessage message);

    private Behavior<RaftInput> onPeer(PeerEnvelope envelope) {
        PeerMessage message = envelope.message();
        node.setup.observer().onReceived(envelope);
        if (message.from().equals(node.setup.self())) {
            return this; // Its own message, sent to a peer that is configured with this node's address.
        }
        if (Peers.isDiscovery(envelope)) {
            node.peers().onDiscovery(envelope, weight());
            boolean isAbsentMember = state instanceof RoleState.Leader
                    && node.view().configuration().isMember(message.from());
            return isAbsentMember ? decide(rules -> rules.onStranger(message.from())) : this;
        }
        ForeignGroupFilter.Origin origin = node.peers().originOf(envelope);
        if (origin != ForeignGroupFilter.Origin.PEER) {
            return onForeignMessage(envelope, origin);
        } else if (node.peers().versions().needsDeclaration(envelope)) {
            return onForeignMessage(envelope, ForeignGroupFilter.Origin.UNDECLARED);
        } else if (node.peers().versions().drops(envelope)
                || node.bootstrapGuard().delays(envelope)) {
            return this;
        }
        boolean isFirst = node.storages().latestStart(message.from()).isEmpty();
        SenderIncarnation start = node.peers().classifyIncarnation(envelope);
        if (start != SenderIncarnation.SAME) {
            node.dropPendingMessagesTo(message.from());
        }
        if (start == SenderIncarnation.STALE && !(message instanceof Hello)) {
            return decide(rules -> rules.onBygone(message.from(), envelope.start()));
        }
        node.setup.transport().heardFrom(message.from(), envelope.contact());
        boolean hasRestarted = start == SenderIncarnation.RESTARTED || start == SenderIncarnation.NEW_STORAGE;
        if (hasRestarted) {
            onPeerRestarted(message.from(), start == SenderIncarnation.NEW_STORAGE);
        }
        if ((isFirst || hasRestarted) && state instanceof RoleState.Leader) {
            node.setup.stateMachine().tell(new StateMachineNotification.PeerStarted());
        }
        boolean isDropped =
                message instanceof PeerMessage.AppendEntries && node.snapshots().isLogFull();
        return isDropped || isLateReply(message) ? this : onPeerMessage(message);
    }

    /** Handles a message that must not reach the rules. Only a recovery halts this node; any other group is reported. */
    private Behavior<RaftInput> onForeignMessage(PeerEnvelope envelope, ForeignGroupFilter.Origin origin) {
        Optional<String> fencing = node.peers().fencingReason();
        if (fencing.isPresent() && hasNoData()) {
            node.peers().forgetFencing();
            return decide(Rules::onStorageDeclaredLost);
        } else if (fencing.isPresent()) {
            return node.halt(state, fencing.get(), new IllegalStateException(fencing.get()));
        } else if (origin == ForeignGroupFilter.Origin.UNDECLARED) {
            node.peers().onUndeclared(envelope);
            return decide(rules -> rules.onStranger(envelope.message().from()));
        }
        return node.peers().addForeign(envelope) ? onConflictTick() : this;
    }

    /** Returns whether a new storage id does all that wiping this node's disk would. */
    private boolean hasNoData() {
        return node.view().log().last().term() == 0
                && node.storages().record().group().isEmpty();
    }

    /** Bypasses the rules, so that a conflict does not wake a quiescent group. */
    private Behavior<RaftInput> onConflictTick() {
        if (node.peers().notifyForeignNodes(weight())) {
            node.timers.startSingleTimer(
                    ConflictTick.INSTANCE, node.setup.settings().electionTimeoutMax());
        }
        return this;
    }

    /** See {@link GroupNameConflictTracker}. */
    private int weight() {
        return state.leader().isPresent() ? node.view().configuration().voters().size() : 0;
    }

    private Behavior<RaftInput> onLeaderQuiescent(LeaderQuiescent notice) {
        if (state.leader().isEmpty()) {
            node.setup.transport().heardFromUndeclared(notice.leader().leader(), notice.address());
        }
        return decide(rules -> rules.onLeaderQuiescent(notice.leader()));
    }

    /** Handles a report that the process of a peer is gone. */
    Behavior<RaftInput> onPeerCrashed(PeerCrashed crashed) {
        return decide(rules -> rules.onPeerCrashed(crashed.peer()));
    }

    private Behavior<RaftInput> onLog(LogChanged changed) {
        return switch (changed.notice()) {
            case Persisted persisted -> {
                node.onDurable(persisted);
                yield decide(rules -> rules.onPersisted(persisted.last(), persisted.saved()));
            }
            case LogFailed failed -> {
                Behavior<RaftInput> halted = node.halt(state, failed.reason(), failed.cause());
                node.storageFailed(failed.cause());
                yield halted;
            }
            case LogNotice.Recovered _ ->
                throw new IllegalStateException(
                        "Unexpected message from the log store after the replica has loaded its log at startup: "
                                + changed.notice());
        };
    }

    private Behavior<RaftInput> onSnapshot(SnapshotChanged changed) {
        SnapshotCoordinator snapshots = node.snapshots();
        return switch (changed.notice()) {
            case Saved saved -> {
                Behavior<RaftInput> next =
                        decide(rules -> rules.onSnapshotSaved(saved.snapshot(), snapshots.maxBaseIndex()));
                snapshots.complete(saved, node.whenDurable());
                yield next;
            }
            case Fetched fetched -> {
                long commitIndex = state.commitIndex();
                boolean replacesState = snapshots.isStateReplacement(fetched.snapshot());
                Behavior<RaftInput> next = decide(rules -> replacesState
                        ? rules.onStateFetched(fetched.snapshot())
                        : rules.onSnapshotFetched(fetched.snapshot()));
                snapshots.complete(fetched, commitIndex);
                yield next;
            }
            case NotSaved notSaved -> {
                snapshots.complete(notSaved);
                yield this;
            }
            case SnapshotNotice.Loaded _, SnapshotNotice.Unreadable _ ->
                throw new IllegalStateException(
                        "Unexpected message from the snapshot store after the replica has loaded its log at startup: "
                                + changed.notice());
        };
    }

    private Behavior<RaftInput> onTrimLog(RaftInput.TrimLog request) {
        LogView log = node.view().log();
        return log.snapshot()
                        .filter(snapshot ->
                                snapshot.position().index() > log.base().index())
                        .isPresent()
                ? decide(rules -> rules.onLogTooLarge(request.keptBytes()))
                : same(request.needsSnapshot());
    }

    private Behavior<RaftInput> onElectionTimer() {
        if (!node.electionTimeout().hasExpired()) {
            return this;
        }
        // A single initial member needs no confirmation, so its election must wait. A rejoining node only repeats its
        // hello.
        boolean mustWait = node.bootstrapGuard().isClosed() && !(state instanceof RoleState.Newcomer);
        return mustWait || node.setup.transport().isConfirmedNonMember()
                ? same(node.electionTimeout()::restart)
                : decide(Rules::onElectionTimeout);
    }

    private Behavior<RaftInput> onStateMachineFailed(StateMachineFailed failed) {
        Behavior<RaftInput> halted = node.halt(
                state,
                failed.reason(),
                failed.storageFailure().orElseGet(() -> new IllegalStateException(failed.reason())));
        failed.storageFailure().ifPresent(node::storageFailed);
        return halted;
    }

    private Behavior<RaftInput> onGetStatus(GetStatus request) {
        GroupStatus status = node.status(reportedState(), GroupStatus.Role.of(state), Optional.empty());
        Optional<String> conflict = node.peers().conflict(weight());
        request.replyTo()
                .tell(conflict.map(text -> status.withTrouble(text, true))
                        .or(() -> node.peers().versions().obstacle().map(status::withTrouble))
                        .orElse(status));
        return this;
    }

    /** Returns the state to report in the status. */
    RoleState reportedState() {
        return state;
    }

    private Behavior<RaftInput> same(Runnable action) {
        action.run();
        return this;
    }

    /** Evaluates a rule of this role and executes its transition. */
    Behavior<RaftInput> decide(Function<R, Transition> rule) {
        return orHalt(() -> performAndSwitch(evaluate(rule)));
    }

    /** Evaluates a rule of this role without executing its transition. */
    final Transition evaluate(Function<R, Transition> rule) {
        return Rules.decide(rules(), rule);
    }

    /** Runs {@code deciding}, and halts the replica if that throws, because its state may then be wrong. */
    final Behavior<RaftInput> orHalt(Supplier<Behavior<RaftInput>> deciding) {
        try {
            return deciding.get();
        } catch (UnsupportedProtocolVersionException e) {
            return node.halt(state, e.reason(), e);
        } catch (RuntimeException e) {
            return node.halt(state, "a rule failed: " + e.getMessage(), e);
        }
    }

    /** Executes a transition and returns the behavior of the next state. */
    final Behavior<RaftInput> performAndSwitch(Transition decision) {
        RoleState next = perform(decision);
        if (role.isInstance(next)) {
            return stay();
        }
        leaveRole();
        return node.enter(next);
    }

    /** Executes a transition. The caller must handle a role change. */
    final RoleState perform(Transition decision) {
        RoleState next = node.perform(state, decision);
        if (role.isInstance(next)) {
            state = role.cast(next);
        }
        return next;
    }

    /** Continues in this role after a transition. */
    Behavior<RaftInput> stay() {
        return this;
    }

    /** Releases the resources of this role. */
    void leaveRole() {}
}
