package org.uitto.role.internal;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.uitto.core.PeerMessage;
import org.uitto.core.PeerMessage.Hello;
import org.uitto.core.RoleState;
import org.uitto.core.Rules;
import org.uitto.core.Transition;
import org.uitto.log.NodeId;
import org.uitto.log.store.LogNotice.LogFailed;
import org.uitto.log.store.LogNotice.Persisted;
import org.uitto.log.store.SnapshotNotice.Fetched;
import org.uitto.log.store.SnapshotNotice.NotSaved;
import org.uitto.log.store.SnapshotNotice.Saved;
import org.uitto.role.internal.PeerIncarnations.SenderStart;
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
 * What all roles do alike: each input goes to the rules of the role, and what they decide is done. What differs is in {@link LeaderBehavior} and
 * {@link NotLeading}.
 *
 * @param <S> what the node knows in this role
 * @param <R> the rules of this role
 */
abstract sealed class RoleBehavior<S extends RoleState, R extends Rules<S>> extends AbstractBehavior<RaftInput>
        permits NotLeading, LeaderBehavior {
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

    /** Takes on the role that a state is of. */
    record Entrance(RoleContext node) implements RoleState.Handler<Behavior<RaftInput>> {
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
            return new LeaderBehavior(node, leader).lead();
        }
    }

    final S state() {
        return state;
    }

    /** The rules of this role, for a decision that is taken now. */
    abstract R rules();

    @Override
    public final Receive<RaftInput> createReceive() {
        return newReceiveBuilder()
                .onMessage(PeerEnvelope.class, this::onPeer)
                .onMessage(LogChanged.class, this::onLog)
                .onMessage(Propose.class, this::onPropose)
                .onMessage(ConfirmReads.class, this::onConfirmReads)
                .onMessage(
                        LeaderQuiescent.class,
                        quiescent -> decide(rules -> rules.onLeaderQuiescent(quiescent.leader())))
                .onMessageEquals(Wake.INSTANCE, () -> decide(Rules::onWake))
                .onMessage(PeerCrashed.class, this::onPeerCrashed)
                .onMessage(
                        SnapshotTaken.class,
                        taken -> same(() -> node.snapshots().save(taken)))
                .onMessage(SnapshotChanged.class, this::onSnapshot)
                .onMessage(GetSnapshot.class, question -> same(node.snapshots()::tellWhichIsInUse))
                .onMessage(
                        ReplaceState.class,
                        request -> same(() -> node.snapshots().fetchState(request)))
                .onMessageEquals(ElectionTimerFired.INSTANCE, this::onElectionTimer)
                .onMessageEquals(HeartbeatTick.INSTANCE, this::onHeartbeatTick)
                .onMessageEquals(ConflictTick.INSTANCE, this::onConflictTick)
                .onMessageEquals(BootstrapTick.INSTANCE, () -> same(node.bootstrapGuard()::tick))
                .onMessage(StateMachineFailed.class, this::onStateMachineFailed)
                .onMessage(ProposalsHeld.class, this::onProposalsHeld)
                .onMessage(TransferLeadership.class, this::onTransferLeadership)
                .onMessage(ChangeMembers.class, this::onChangeMembers)
                .onMessage(GetStatus.class, this::onGetStatus)
                .onMessage(GetEntries.class, request -> same(() -> node.tellEntries(request)))
                .build();
    }

    /** Entries to replicate. */
    abstract Behavior<RaftInput> onPropose(Propose propose);

    /** Reads that wait for a confirmation of leadership. */
    abstract Behavior<RaftInput> onConfirmReads(ConfirmReads confirm);

    /** Whoever proposes holds back what comes, since leadership is being handed over. */
    abstract Behavior<RaftInput> onProposalsHeld(ProposalsHeld held);

    /** An operator's wish, or the user's, that another node lead. */
    abstract Behavior<RaftInput> onTransferLeadership(TransferLeadership request);

    /** An operator's wish that other nodes take part. */
    abstract Behavior<RaftInput> onChangeMembers(ChangeMembers request);

    /** Time for heartbeats. */
    abstract Behavior<RaftInput> onHeartbeatTick();

    /** A peer speaks from another start than before. */
    abstract void onPeerRestarted(NodeId peer, boolean elsewhere);

    /** Whether {@code message} answers what was said last before all came to rest, and so is no reason to wake. */
    abstract boolean isLateAnswer(PeerMessage message);

    private Behavior<RaftInput> onPeer(PeerEnvelope envelope) {
        PeerMessage message = envelope.message();
        node.given.observer().onReceived(envelope);
        if (message.from().equals(node.given.self())) {
            return this; // What this node has said, to another that is said to be here.
        }
        if (Peers.isDiscovery(envelope)) {
            node.peers().onDiscovery(envelope, weight());
            boolean isMissed = state instanceof RoleState.Leader
                    && node.view().configuration().isMember(message.from());
            return isMissed ? decide(rules -> rules.onStranger(message.from())) : this;
        }
        ForeignGroupFilter.Origin origin = node.peers().speakerOf(envelope);
        if (origin != ForeignGroupFilter.Origin.PEER) {
            return onStranger(envelope, origin);
        } else if (node.bootstrapGuard().delays(envelope)) {
            return this;
        }
        boolean isFirst = node.storages().latestStart(message.from()).isEmpty();
        SenderStart start = node.peers().startOf(envelope);
        if (start != SenderStart.SAME) {
            node.forgetWhatWaitsFor(message.from());
        }
        if (start == SenderStart.BYGONE && !(message instanceof Hello)) {
            return decide(rules -> rules.onBygone(message.from(), envelope.start()));
        }
        node.given.transport().heardFrom(message.from(), envelope.contact());
        boolean hasRestarted = start == SenderStart.RESTARTED || start == SenderStart.ELSEWHERE;
        if (hasRestarted) {
            onPeerRestarted(message.from(), start == SenderStart.ELSEWHERE);
        }
        if ((isFirst || hasRestarted) && state instanceof RoleState.Leader) {
            node.given.stateMachine().tell(new RaftNotice.PeerStarted());
        }
        return isLateAnswer(message) ? this : decide(rules -> rules.onMessage(message));
    }

    /** Handles a message that must not reach the rules. Only a recovery halts this node; any other group is reported. */
    private Behavior<RaftInput> onStranger(PeerEnvelope envelope, ForeignGroupFilter.Origin origin) {
        Optional<String> fencing = node.peers().fencing();
        if (fencing.isPresent()) {
            return node.halt(state, fencing.get(), new IllegalStateException(fencing.get()));
        } else if (origin == ForeignGroupFilter.Origin.UNDECLARED) {
            return decide(rules -> rules.onStranger(envelope.message().from()));
        }
        return node.peers().addForeign(envelope) ? onConflictTick() : this;
    }

    /** Bypasses the rules, so that a conflict does not wake a quiescent group. */
    private Behavior<RaftInput> onConflictTick() {
        if (node.peers().notifyForeignNodes(weight())) {
            node.timers.startSingleTimer(
                    ConflictTick.INSTANCE, node.given.settings().electionTimeoutMax());
        }
        return this;
    }

    /** See {@link ForeignNodes}. */
    private int weight() {
        return state.leader().isPresent() ? node.view().configuration().voters().size() : 0;
    }

    /** The process of a peer is gone, as its machine says. */
    Behavior<RaftInput> onPeerCrashed(PeerCrashed crashed) {
        return decide(rules -> rules.onPeerCrashed(crashed.peer()));
    }

    private Behavior<RaftInput> onLog(LogChanged changed) {
        if (changed.notice() instanceof Persisted persisted) {
            node.durable(persisted);
            return decide(rules -> rules.onPersisted(persisted.last(), persisted.saved()));
        }
        if (changed.notice() instanceof LogFailed failed) {
            Behavior<RaftInput> halted = node.halt(state, failed.reason(), failed.cause());
            node.storageFailed(failed.cause());
            return halted;
        }
        throw new IllegalStateException("The log of a running node can't recover again: " + changed.notice());
    }

    private Behavior<RaftInput> onSnapshot(SnapshotChanged changed) {
        Snapshots snapshots = node.snapshots();
        if (changed.notice() instanceof Saved saved) {
            Behavior<RaftInput> next = decide(rules -> rules.onSnapshotSaved(saved.snapshot()));
            snapshots.settle(saved);
            return next;
        } else if (changed.notice() instanceof Fetched fetched) {
            long commitIndex = state.commitIndex();
            boolean replacesState = snapshots.isToReplaceState(fetched.snapshot());
            Behavior<RaftInput> next = decide(rules -> replacesState
                    ? rules.onStateFetched(fetched.snapshot())
                    : rules.onSnapshotFetched(fetched.snapshot()));
            snapshots.settle(fetched, commitIndex);
            return next;
        } else if (changed.notice() instanceof NotSaved notSaved) {
            snapshots.settle(notSaved);
            return this;
        }
        throw new IllegalStateException("A running node reads no snapshot back: " + changed.notice());
    }

    private Behavior<RaftInput> onElectionTimer() {
        if (!node.electionTimeout().hasExpired()) {
            return this;
        }
        // A single first member needs no confirmation, so its election must wait. A newcomer only repeats its hello.
        boolean mustWait = node.bootstrapGuard().isClosed() && !(state instanceof RoleState.Newcomer);
        return mustWait ? same(node.electionTimeout()::restart) : decide(Rules::onElectionTimeout);
    }

    private Behavior<RaftInput> onStateMachineFailed(StateMachineFailed failed) {
        return node.halt(state, failed.reason(), new IllegalStateException(failed.reason()));
    }

    private Behavior<RaftInput> onGetStatus(GetStatus request) {
        request.replyTo()
                .tell(node.status(
                        known(), RoleObserver.roleIn(state), node.peers().conflict(weight())));
        return this;
    }

    /** What this node can say for certain now. */
    RoleState known() {
        return state;
    }

    private Behavior<RaftInput> same(Runnable action) {
        action.run();
        return this;
    }

    /** Has the rules of this role decide and does what they say. */
    Behavior<RaftInput> decide(Function<R, Transition> rule) {
        return orHalt(() -> follow(decided(rule)));
    }

    /** What a rule of this role decides now. */
    final Transition decided(Function<R, Transition> rule) {
        return Rules.decide(rules(), rule);
    }

    /** Whoever can't decide, or can't do what it has decided, takes no further part: what it knows may be wrong. */
    final Behavior<RaftInput> orHalt(Supplier<Behavior<RaftInput>> deciding) {
        try {
            return deciding.get();
        } catch (OutdatedException e) {
            return node.halt(state, e.reason(), e);
        } catch (RuntimeException e) {
            return node.halt(state, "a rule failed: " + e.getMessage(), e);
        }
    }

    /** Does what a decision says and becomes what it says. */
    final Behavior<RaftInput> follow(Transition decision) {
        RoleState next = perform(decision);
        if (role.isInstance(next)) {
            return stay();
        }
        leaveRole();
        return node.enter(next);
    }

    /** Does what a decision says; leaving the role, if it says so, is left to the caller. */
    final RoleState perform(Transition decision) {
        RoleState next = node.perform(state, decision);
        if (role.isInstance(next)) {
            state = role.cast(next);
        }
        return next;
    }

    /** Goes on in this role, with a new state. */
    Behavior<RaftInput> stay() {
        return this;
    }

    /** Puts away what only this role needs. */
    void leaveRole() {}
}
