package org.uitto.replicated.internal.replica;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.kryo.Omission;
import org.uitto.log.EntryBatch;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.ProtocolVersion;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.divergence.StateComparison;
import org.uitto.replicated.internal.divergence.StateComparison.ComparisonSetup;
import org.uitto.replicated.internal.divergence.StateRepair;
import org.uitto.replicated.internal.machine.StateMachine;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.machine.StateMachineDefinition;
import org.uitto.replicated.internal.memory.GroupMemoryLimit;
import org.uitto.replicated.internal.protocol.MemoryReport;
import org.uitto.replicated.internal.protocol.OverloadCounters;
import org.uitto.replicated.internal.protocol.ProxyInput.CommandResults;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChangeMembers;
import org.uitto.replicated.internal.protocol.ReplicaInput.ChunkingEnabled;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromRaft;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromRaftStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.FromTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetEvents;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReplicaStatus;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetStateError;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.RequestTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.RetryOutdatedTransfer;
import org.uitto.replicated.internal.protocol.ReplicaInput.SnapshotPrepared;
import org.uitto.replicated.internal.protocol.ReplicaInput.StateDigested;
import org.uitto.replicated.internal.protocol.ReplicaInput.StopReplica;
import org.uitto.replicated.internal.protocol.ReplicaInput.TakeSnapshot;
import org.uitto.replicated.internal.protocol.ReplicaInput.TimerFired;
import org.uitto.replicated.internal.protocol.StateComparisonMessage;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.EventAndReplySizeLimits;
import org.uitto.replicated.internal.state.LeaderTermState;
import org.uitto.replicated.internal.state.LeaderTermState.LeadershipSetup;
import org.uitto.replicated.internal.state.Snapshotter;
import org.uitto.replicated.internal.tracing.CommandTracing;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.StateMachineFailed;
import org.uitto.role.internal.StateMachineNotification;
import org.uitto.role.internal.StateMachineNotification.Committed;
import org.uitto.role.internal.StateMachineNotification.LeaderChanged;
import org.uitto.role.internal.StateMachineNotification.LeadershipGained;
import org.uitto.role.internal.StateMachineNotification.LogRecovered;
import org.uitto.role.internal.StateMachineNotification.ParticipationEnded;
import org.uitto.role.internal.StateMachineNotification.ReadsReady;
import org.uitto.role.internal.StateMachineNotification.SnapshotEnded;
import org.uitto.role.internal.StateMachineNotification.SnapshotInUse;
import org.uitto.role.internal.StateMachineNotification.SnapshotRestored;
import org.uitto.role.internal.StateMachineNotification.StateReplaced;
import org.uitto.role.internal.StateMachineNotification.TransferAbandoned;
import org.uitto.role.internal.StateMachineNotification.TransferBegun;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * The state machine actor of one node: applies committed entries to a replicated behavior and, while the node is the
 * leader, handles commands. Its child "raft" runs the Raft protocol.
 */
public final class Replica<Command, Event, State> extends AbstractBehavior<ReplicaInput>
        implements StateMachineNotification.Handler<Behavior<ReplicaInput>> {
    private final ReplicaSetup setup;
    private final Runnable onSelfStop;
    private final StateMachine<Command, Event, State> machine;
    private final ValueCodec codec;
    private final ReplyBatcher replies;
    private final EventAndReplySizeLimits limits;
    private final ActorRef<RaftInput> raft;
    private final AdminRequestHandler requests;
    private final OldVersionLeaderStepDown outdatedLeader;
    private final CommandEndpoint<Command, Event, State> commands;

    private final CommittedState<Event, State> applied;
    private final LogLineageTracker lineage;
    private final ReadEndpoint<Command, Event, State> reads;
    private final EventEndpoint events;
    private final Snapshotter snapshots;
    private final RunningTimers<Command, State> timers;
    private final SignalDispatcher<State> signals;
    private final StateComparison comparison;
    private final StateRepair repair;
    private final ClockCorrection<Command, State> clockCorrection;
    private final StatusReporter<Event, State> statuses;
    private final InitialStateGate gate;
    private final GroupMemoryLimit memory;

    private Replica(
            ActorContext<ReplicaInput> context,
            TimerScheduler<ReplicaInput> scheduler,
            ReplicaSetup setup,
            ReplicatedBehavior<Command, Event, State> own,
            Runnable onSelfStop) {
        super(context);
        this.setup = setup;
        this.onSelfStop = onSelfStop;
        this.memory = new GroupMemoryLimit(
                setup.self(),
                context,
                scheduler,
                this::leaderContact,
                setup.consistencyCheck().network());
        this.machine = StateMachineDefinition.of(own)
                .create(new StateMachineContext(
                        context.getSystem(),
                        setup.clock(),
                        setup.version()::get,
                        memory::isReached,
                        this::isStateTrusted,
                        null));
        this.codec = new ValueCodec(context.getSystem());
        this.applied = new CommittedState<>(machine, codec, this::logOmission);
        this.timers = new RunningTimers<>(machine.lifecycle()::timers, scheduler, setup.clock(), context.getLog());
        this.signals = new SignalDispatcher<>(machine.lifecycle(), timers, applied, context.getLog());

        Runnable overloaded =
                OverloadCounters.of(context, setup.consistencyCheck().group().value());
        this.limits = new EventAndReplySizeLimits(setup.settings(), LargeMessages.get(context.getSystem()));
        this.replies = newReplyBatcher(overloaded);

        ActorRef<StateMachineNotification> notices =
                context.messageAdapter(StateMachineNotification.class, FromRaft::new);
        ActorRef<GroupStatus> raftStatus = context.messageAdapter(GroupStatus.class, FromRaftStatus::new);
        this.raft = context.spawn(setup.raft().apply(notices), PeerTransport.RAFT, setup.raftProps());

        CommandTracing tracing = CommandTracing.of(context.getSystem());
        this.commands = new CommandEndpoint<>(setup, raft, codec, replies, this::holdsCommands, tracing, limits);
        this.clockCorrection = newClockCorrection(context, scheduler);
        applied.checkRoomWith(memory::requireRoom);

        this.lineage = new LogLineageTracker(applied, setup.version(), this::passLineageToBehavior);
        this.events = new EventEndpoint(context, raft, applied, setup.retention(), setup.clock(), lineage);
        this.snapshots = new Snapshotter(
                setup.self(), setup.settings(), applied, context, events::whenRetained, raft::tell, setup.clock());

        this.requests =
                new AdminRequestHandler(setup.self(), context.getSelf(), raft, OperatorAccess.get(context.getSystem()));
        this.outdatedLeader = new OldVersionLeaderStepDown(setup.self(), applied, raft, context);
        this.repair = newStateRepair(context);
        Runnable requestRaftStatus = () -> raft.tell(new GetStatus(raftStatus));
        this.gate = new InitialStateGate(setup, machine, context, raft, requestRaftStatus, snapshots);
        this.reads = newReadEndpoint(overloaded);
        this.statuses =
                new StatusReporter<>(context, requestRaftStatus, applied, snapshots, repair, outdatedLeader, memory);
        this.comparison = new StateComparison(setup.self(), comparisonSetup(requestRaftStatus), applied, context);

        ActorRef<ReplicaInput> self = context.getSelf();
        setup.version().whenAtLeast(ProtocolVersion.SECOND, () -> self.tell(new ChunkingEnabled()));
        context.watch(raft); // The replica cannot work without its Raft actor, so it stops with it.
    }

    private boolean isStateTrusted() {
        return applied.skipped().isEmpty() && repair.error().isEmpty();
    }

    private ReplyBatcher newReplyBatcher(Runnable overloaded) {
        return new ReplyBatcher(
                setup.settings().maxReplyBytes(),
                results -> new CommandResults(results, applied.index()),
                overloaded,
                limits);
    }

    private StateRepair newStateRepair(ActorContext<ReplicaInput> context) {
        return new StateRepair(
                new StateComparisonMessage.Participant(
                        setup.self(), setup.consistencyCheck().contact()),
                setup.consistencyCheck(),
                snapshots,
                context,
                raft::tell);
    }

    private ReadEndpoint<Command, Event, State> newReadEndpoint(Runnable overloaded) {
        return new ReadEndpoint<>(
                new WaitingReads<>(
                        applied,
                        machine::handle,
                        codec,
                        setup.settings(),
                        limits,
                        setup.clock(),
                        overloaded,
                        this::dispute),
                applied,
                commands,
                () -> gate.isClosed() || setup.isNonMember().getAsBoolean(),
                repair,
                raft);
    }

    private ClockCorrection<Command, State> newClockCorrection(
            ActorContext<ReplicaInput> context, TimerScheduler<ReplicaInput> scheduler) {
        return new ClockCorrection<>(
                setup, machine.lifecycle(), commands, () -> holdsCommands() || isDisputed(), context, scheduler);
    }

    private ComparisonSetup comparisonSetup(Runnable requestRaftStatus) {
        return new ComparisonSetup(
                setup.consistencyCheck(),
                requestRaftStatus,
                commands::proposeInternal,
                this::onComparison,
                repair.verification(),
                this::isDisputed);
    }

    /** Creates the actor that runs {@code behavior}. Each start needs a new behavior instance. */
    public static <Command, Event, State> Behavior<ReplicaInput> create(
            ReplicaSetup setup, ReplicatedBehavior<Command, Event, State> behavior) {
        return create(setup, behavior, () -> {});
    }

    /**
     * Creates the actor that runs {@code behavior}.
     *
     * @param onSelfStop runs when the behavior requests that the replica stop; see {@link EffectFactory#stop()}
     */
    public static <Command, Event, State> Behavior<ReplicaInput> create(
            ReplicaSetup setup, ReplicatedBehavior<Command, Event, State> behavior, Runnable onSelfStop) {
        return Behaviors.setup(context -> Behaviors.withTimers(scheduler -> {
            try {
                return new Replica<>(context, scheduler, setup, behavior, onSelfStop);
            } catch (Throwable thrown) { // Pekko would exit the JVM for a LinkageError from emptyState().
                Throwable e = ApplicationExceptionPolicy.contain(thrown);
                throw new IllegalStateException(
                        "The replica of " + setup.consistencyCheck().group().value() + " cannot start: " + e, e);
            }
        }));
    }

    /** Returns the state machine, for a simulation that checks it between two messages. */
    public CommittedState<Event, State> committedState() {
        return applied;
    }

    @Override
    public Receive<ReplicaInput> createReceive() {
        return newReceiveBuilder()
                .onMessage(FromRaft.class, message -> onNotice(message.notice()))
                .onMessage(CommandBatch.class, MemoryReport::isOne, handling(memory::onReport))
                .onMessage(CommandBatch.class, handling(commands::handle))
                .onMessage(ReplicaInput.Acknowledgement.class, onLeader(commands::onAcknowledgement))
                .onMessage(
                        ReplicaInput.Flushed.class,
                        onLeader((leading, flushed) -> leading.deliveries().onFlushed(flushed)))
                .onMessage(
                        ReplicaInput.CheckDeliveries.class,
                        onLeader((leading, check) -> leading.deliveries().onCheck(check)))
                .onMessage(ReplicaInput.FreeIdleSessions.class, onLeader(LeaderTermState::freeIdleSessions))
                .onMessage(OpenSession.class, handling(commands::openSession))
                .onMessage(GetReadIndex.class, handling(commands::requestReadIndex))
                .onMessage(GetLeader.class, handling(commands::onLeaderQuery))
                .onMessage(ReadBatch.class, handling(reads::handle))
                .onMessage(ChunkingEnabled.class, handling(agreed -> onChunkingEnabled()))
                .onMessage(GetEvents.class, handling(events::request))
                .onMessage(ReplicaInput.GetErasure.class, handling(events::request))
                .onMessage(FromRaftStatus.class, handling(reply -> onRaftStatus(reply.status())))
                .onMessage(GetReplicaStatus.class, handling(statuses::handle))
                .onMessage(GetStateError.class, handling(statuses::replyWithStateError))
                .onMessage(StateDigested.class, handling(StateDigested::tell))
                .onMessage(TakeSnapshot.class, handling(request -> snapshots.request(request.replyTo())))
                .onMessage(SnapshotPrepared.class, handling(snapshots::onPrepared))
                .onMessage(RequestTransfer.class, handling(requests::transferLeadership))
                .onMessage(FromTransfer.class, handling(reply -> requests.onTransferReply(reply, commands.leader())))
                .onMessage(ChangeMembers.class, handling(requests::changeMembers))
                .onMessage(Comparison.class, handling(message -> onComparison(message.message())))
                .onMessage(RetryOutdatedTransfer.class, handling(this::onRetryOutdatedTransfer))
                .onMessage(TimerFired.class, handling(this::onTimerFired))
                .onMessage(ReplicaInput.ContinueClockCorrection.class, handling(tick -> onClockCorrection()))
                .onMessage(ReplicaInput.StateInherited.class, this::onStateInherited)
                .onMessage(ReplicaInput.CheckInheritedState.class, handling(check -> gate.onCheck()))
                .onMessage(StopReplica.class, stop -> onStop())
                .onMessage(ReplicaInput.CheckMemory.class, handling(check -> onCheckMemory()))
                .onSignal(PostStop.class, handling(stopped -> {
                    snapshots.stop();
                    memory.stop();
                }))
                .build();
    }

    /** Adapts a handler that never stops this replica. */
    private <M> org.apache.pekko.japi.function.Function<M, Behavior<ReplicaInput>> handling(Consumer<M> handler) {
        return message -> {
            handler.accept(message);
            return this;
        };
    }

    /** Adapts a handler that only a leader runs, and after which side effects may be ready. */
    private <M> org.apache.pekko.japi.function.Function<M, Behavior<ReplicaInput>> onLeader(
            BiConsumer<LeaderTermState<Command, Event, State>, M> handler) {
        return message -> {
            Optional.ofNullable(commands.leadership()).ifPresent(leading -> handler.accept(leading, message));
            return runReadyEffects();
        };
    }

    private Behavior<ReplicaInput> onNotice(StateMachineNotification notice) {
        return gate.isClosed() ? handleAll(gate.filter(notice)) : notice.accept(this);
    }

    private Behavior<ReplicaInput> onStateInherited(ReplicaInput.StateInherited inherited) {
        if (!gate.isClosed()) {
            return this;
        }
        applied.inherit(inherited.state());
        return handleAll(gate.open());
    }

    /** Handles notices that the gate has released. None stops the replica, because it has handled no command yet. */
    private Behavior<ReplicaInput> handleAll(List<StateMachineNotification> notices) {
        notices.forEach(notice -> notice.accept(this));
        return this;
    }

    private boolean holdsCommands() {
        return signals.awaitsInheritedEntries() || repair.holdsRequests();
    }

    private Optional<String> dispute() {
        return repair.dispute();
    }

    private boolean isDisputed() {
        return dispute().isPresent();
    }

    /** Returns the address of the leader, if this node is a member and follows one. */
    private Optional<String> leaderContact() {
        return setup.isNonMember().getAsBoolean()
                ? Optional.empty()
                : commands.leader().flatMap(setup.contactOf());
    }

    private void onCheckMemory() {
        memory.check();
        snapshots.setHeapFull(memory.isReachedHere());
    }

    private void onChunkingEnabled() {
        commands.enableChunking();
        snapshots.allowAnySize();
    }

    @Override
    public Behavior<ReplicaInput> onLogRecovered(LogRecovered recovered) {
        applied.setReplayEnd(recovered.last().index());
        signals.onRecovered(recovered.last());
        comparison.onRecovered(recovered.last(), !setup.version().isAtLeast(ProtocolVersion.THIRD));
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onPeerStarted(StateMachineNotification.PeerStarted started) {
        comparison.peerStarted();
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onSnapshotInUse(SnapshotInUse inUse) {
        repair.onSnapshotInUse(inUse.snapshot());
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onSnapshotEnded(SnapshotEnded ended) {
        snapshots.onEnded(ended.trouble());
        memory.onDataChanged();
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onTransferBegun(TransferBegun begun) {
        commands.onTransferStarted();
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onTransferAbandoned(TransferAbandoned abandoned) {
        commands.onTransferAborted();
        completeTransfers(TransferOutcome.Result.ABANDONED);
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onParticipationEnded(ParticipationEnded ended) {
        snapshots.stop();
        endLeadership();
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onCommitted(Committed committed) {
        if (applied.isBroken()) {
            return this; // The notice was in flight when Raft was told to stop.
        }
        boolean wasHolding = signals.awaitsInheritedEntries();
        LogPosition last = LogPosition.ZERO;
        for (EntryBatch batch : committed.batches()) {
            try {
                applied.apply(batch, commands.leadership());
            } catch (Throwable e) {
                return applied.isReplaying() && GroupMemoryLimit.isOutOfMemory(e)
                        ? haltForMemory("The state after index " + batch.lastIndex(), e)
                        : halt("The committed entries " + batch, "applied", ApplicationExceptionPolicy.contain(e));
            }
            last = batch.last();
        }
        onApplied();
        signals.applied(last);
        snapshots.applied(EntryBatch.lengthBytesOf(committed.batches()));
        comparison.applied();
        clockCorrection.check();
        memory.onDataChanged();
        Behavior<ReplicaInput> next = runReadyEffects();
        if (wasHolding && !signals.awaitsInheritedEntries()) {
            commands.handleHeld();
        }
        return next;
    }

    private void updateLineage() {
        lineage.update(
                commands.term(),
                commands.leadership() != null || commands.leader().isPresent());
        commands.updateLineage(lineage.confirmed());
    }

    private void passLineageToBehavior(Lineage latest) {
        try {
            machine.lifecycle().onLineage(latest);
        } catch (Throwable e) {
            getContext()
                    .getLog()
                    .error("The onLineage method of the behavior failed", ApplicationExceptionPolicy.contain(e));
        }
    }

    private void onApplied() {
        updateLineage();
        events.applied();
        reads.onStateChanged();
    }

    /** Logs data that this node's classes cannot represent, once for each omission. */
    private void logOmission(Omission omission) {
        getContext()
                .getLog()
                .warn(
                        "Node {} skips {}, which a newer version of the application has written{}. The log keeps the data, and this node"
                                + " recovers it once it runs that version. Update it.",
                        setup.self(),
                        omission.text(),
                        applied.skipped()
                                .upToDateNode()
                                .map(node -> " on node " + node)
                                .orElse(""));
    }

    private void onTimerFired(TimerFired timer) {
        LeaderTermState<Command, Event, State> leadership = commands.leadership();
        if (leadership == null) {
            return; // The timer continues on the next leader.
        } else if (commands.isTransferring() || leadership.isFull() || repair.holdsRequests() || isDisputed()) {
            timers.postpone(timer.key());
            return;
        }
        clockCorrection.check();
        timers.fire(timer.key(), leadership.speculativeState())
                .ifPresent(command -> leadership.handleInternal(
                        command, getContext().getSystem().ignoreRef()));
        commands.flushToRaft(leadership);
        replies.send();
    }

    private void onClockCorrection() {
        clockCorrection.step();
        Optional.ofNullable(commands.leadership()).ifPresent(commands::flushToRaft);
        replies.send();
    }

    private void onRetryOutdatedTransfer(RetryOutdatedTransfer reminder) {
        if (reminder.term() == commands.term() && commands.leader().isEmpty()) {
            outdatedLeader.onLeading(commands.term());
        }
    }

    /**
     * Restores the state from a snapshot: this node's own at startup, or the leader's if this node has fallen behind.
     */
    @Override
    public Behavior<ReplicaInput> onSnapshotRestored(SnapshotRestored restored) {
        try {
            applied.restore(restored.position(), restored.bytes());
        } catch (Throwable e) {
            String subject = "The snapshot of the state after index " + restored.index();
            return GroupMemoryLimit.isOutOfMemory(e)
                    ? haltForMemory(subject + " (" + (restored.bytes().lengthBytes() >> 20) + " MiB serialized)", e)
                    : halt(subject, "restored", ApplicationExceptionPolicy.contain(e));
        }
        events.onRestored();
        repair.verification().end();
        snapshots.onRestored(applied.index(), restored.bytes().lengthBytes());
        onApplied();
        signals.applied(restored.position());
        return this;
    }

    /** Replaces a diverged state with the majority's snapshot, and reapplies the entries that follow it. */
    @Override
    public Behavior<ReplicaInput> onStateReplaced(StateReplaced replaced) {
        State before = applied.state();
        long beforeIndex = applied.index();
        SnapshotRestored restored = replaced.restored();
        LogPosition last = restored.position();
        try {
            applied.restore(restored.position(), restored.bytes());
            for (EntryBatch batch : replaced.following()) {
                applied.apply(batch, null);
                last = batch.last();
            }
        } catch (Throwable e) {
            return halt(
                    "The state of the majority after index " + restored.index(),
                    "installed",
                    ApplicationExceptionPolicy.contain(e));
        }
        snapshots.onRestored(restored.index(), restored.bytes().lengthBytes());
        boolean wasEqual = applied.index() == beforeIndex && isEqual(before, applied.state());
        repair.onReplaced(applied.index(), wasEqual);
        if (wasEqual) {
            comparison.withdraw();
        }
        comparison.applied();
        onApplied();
        signals.applied(last);
        return this;
    }

    private boolean isEqual(State one, State other) {
        try {
            return Objects.equals(one, other);
        } catch (Throwable e) {
            getContext().getLog().warn("The equals method of the state failed", ApplicationExceptionPolicy.contain(e));
            return false;
        }
    }

    private void onComparison(StateComparisonMessage message) {
        if (gate.takesOffer(message)) {
            return;
        }
        message.dispatch(comparison, repair);
        if (!holdsCommands()) {
            commands.handleHeld();
        }
        reads.onStateChanged();
    }

    /** Halts the replica, because committed data cannot be applied here and it must not serve an incorrect state. */
    private Behavior<ReplicaInput> halt(String subject, String action, Throwable cause) {
        String reason = subject + " cannot be " + action + " on this node: "
                + (cause instanceof CodecException ? cause.getMessage() : cause)
                + ". Is a class missing or not registered here, or does the event handler depend on more than its"
                + " arguments?";
        return halt(reason, cause);
    }

    /** Halts the replica instead of the process, which would fail again at each restart. */
    private Behavior<ReplicaInput> haltForMemory(String subject, Throwable cause) {
        applied.discard();
        snapshots.stop();
        return halt(
                subject + " does not fit into this node's heap of "
                        + (Runtime.getRuntime().maxMemory() >> 20)
                        + " MiB. Its data is intact. Restart the node with a larger -Xmx; see docs/operate/sizing.md.",
                cause);
    }

    private Behavior<ReplicaInput> halt(String reason, Throwable cause) {
        getContext().getLog().error(reason, cause);
        raft.tell(new StateMachineFailed(reason));
        applied.markBroken();
        endLeadership();
        reads.onStateChanged();
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onReadsReady(ReadsReady ready) {
        LeaderTermState<Command, Event, State> leadership = commands.leadership();
        if (leadership != null) {
            for (long ticket : ready.tickets()) {
                if (ticket > 0) {
                    leadership.confirmed(ticket);
                } else {
                    leadership.leaseConfirmed(ticket).ifPresent(reads::onConfirmed);
                }
            }
        }
        return runReadyEffects();
    }

    private Behavior<ReplicaInput> runReadyEffects() {
        LeaderTermState<Command, Event, State> leadership = commands.leadership();
        if (leadership == null) {
            return this;
        }
        leadership.runReadyEffects();
        commands.releaseTransfer();
        if (leadership.stopRequested()) {
            getContext()
                    .getLog()
                    .warn(
                            "Node {} stops its replica of {}, as requested by an effect with stop() or thenStop(). The group has one node fewer"
                                    + " until Raft.start restarts the replica.",
                            setup.self(),
                            setup.consistencyCheck().group().value());
            onSelfStop.run();
            return onStop();
        }
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onLeadershipGained(LeadershipGained gained) {
        SpeculativeState<State> speculative;
        try {
            speculative = applied.speculate(gained.uncommitted());
        } catch (Throwable e) {
            return halt("The entries " + gained.uncommitted(), "applied", ApplicationExceptionPolicy.contain(e));
        }
        long term = gained.term();
        commands.onElected(term);
        if (applied.skipped().isBehind()) {
            outdatedLeader.onLeading(term);
            return this; // Proxies are not notified of this leader, because its replies would be wrong.
        }
        LeadershipSetup parts = new LeadershipSetup(
                codec,
                setup.settings(),
                applied.sessions(),
                applied::index,
                replies,
                setup.clock(),
                getContext(),
                limits,
                memory,
                this::dispute,
                () -> setup.version().isAtLeast(ProtocolVersion.FOURTH));
        lineage.giveToBehavior(speculative.lineage());
        commands.onLeaderReady(new LeaderTermState<>(term, speculative, machine, parts));
        updateLineage();
        signals.leadershipGained(term, gained.lastIndexOfEarlierTerms());
        comparison.leadershipGained(term);
        repair.onLeadershipChanged(true);
        completeTransfers(TransferOutcome.Result.ABANDONED); // This node was re-elected.
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onLeaderChanged(LeaderChanged changed) {
        endLeadership();
        applied.setLeader(changed.leader());
        commands.onLeaderChanged(changed.term(), changed.leader());
        memory.onLeaderChanged();
        reads.onStateChanged();
        updateLineage();
        if (changed.leader().isPresent()) {
            completeTransfers(TransferOutcome.Result.TRANSFERRED);
        }
        return this;
    }

    private Behavior<ReplicaInput> onStop() {
        endLeadership();
        return Behaviors.stopped();
    }

    private void completeTransfers(TransferOutcome.Result result) {
        requests.onTransferEnded(new TransferOutcome(
                result, commands.leadership() == null ? commands.leader() : Optional.of(setup.self())));
    }

    private void endLeadership() {
        LeaderTermState<Command, Event, State> ended = commands.close(reads::refuse);
        updateLineage();
        if (ended != null) {
            signals.leadershipLost(ended.term());
            comparison.leadershipLost();
            repair.onLeadershipChanged(false);
            reads.onStateChanged();
        }
    }

    private void onRaftStatus(GroupStatus status) {
        gate.onRaftStatus(status);
        comparison.onStatus(status);
        statuses.onRaftStatus(status);
    }
}
