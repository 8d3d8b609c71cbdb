package org.uitto.replicated.internal.replica;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.uitto.failure.internal.UserFailures;
import org.uitto.kryo.Omission;
import org.uitto.log.EntryBatch;
import org.uitto.log.Lineage;
import org.uitto.log.LogPosition;
import org.uitto.log.ProtocolVersion;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.EffectFactory;
import org.uitto.replicated.Inside;
import org.uitto.replicated.LineageAware;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.behavior.CodeChecksum;
import org.uitto.replicated.internal.behavior.GuardedBehavior;
import org.uitto.replicated.internal.behavior.HostingBehavior;
import org.uitto.replicated.internal.behavior.InterceptedBehavior;
import org.uitto.replicated.internal.behavior.StateGuard;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.divergence.StateComparison;
import org.uitto.replicated.internal.divergence.StateComparison.ComparisonSetup;
import org.uitto.replicated.internal.divergence.StateRepair;
import org.uitto.replicated.internal.protocol.ComparisonMessage;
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
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.Leadership;
import org.uitto.replicated.internal.state.Leadership.LeadershipSetup;
import org.uitto.replicated.internal.state.Snapshotter;
import org.uitto.replicated.internal.state.ValueLimits;
import org.uitto.replicated.internal.tracing.CommandTracing;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.PeerTransport;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.GetStatus;
import org.uitto.role.internal.RaftInput.StateMachineFailed;
import org.uitto.role.internal.RaftNotice;
import org.uitto.role.internal.RaftNotice.Committed;
import org.uitto.role.internal.RaftNotice.LeaderChanged;
import org.uitto.role.internal.RaftNotice.LeadershipGained;
import org.uitto.role.internal.RaftNotice.LogRecovered;
import org.uitto.role.internal.RaftNotice.ParticipationEnded;
import org.uitto.role.internal.RaftNotice.ReadsReady;
import org.uitto.role.internal.RaftNotice.SnapshotEnded;
import org.uitto.role.internal.RaftNotice.SnapshotInUse;
import org.uitto.role.internal.RaftNotice.SnapshotRestored;
import org.uitto.role.internal.RaftNotice.StateReplaced;
import org.uitto.role.internal.RaftNotice.TransferAbandoned;
import org.uitto.role.internal.RaftNotice.TransferBegun;
import org.uitto.tls.internal.operator.OperatorAccess;

/**
 * Runs a replicated behavior on one node: applies what is committed and, while its node leads, handles commands. Its child
 * "raft" takes part in the group.
 */
public final class Replica<Command, Event, State> extends AbstractBehavior<ReplicaInput>
        implements RaftNotice.Handler<Behavior<ReplicaInput>> {
    private final ReplicaSetup setup;
    private final Runnable leaves;
    private final ReplicatedBehavior<Command, Event, State> behavior;
    private final ValueCodec codec;
    private final ReplyBatcher answers;
    private final ValueLimits limits;
    private final ActorRef<RaftInput> raft;
    private final AdminRequestHandler requests;
    private final OutdatedLeaderTransfer givingWay;
    private final CommandEndpoint<Command, Event, State> door;

    // Committed.
    private final CommittedState<Event, State> applied;
    private final ReplicaLineage lineage;
    private final ReadEndpoint<Command, Event, State> reads;
    private final EventEndpoint events;
    private final Snapshotter snapshots;
    private final RunningTimers<Command, State> timers;
    private final SignalDispatcher<State> signals;
    private final StateComparison comparison;
    private final StateRepair repair;
    private final ClockCorrection<Command> clockCorrection;
    private final StatusReporter<Event, State> statuses;

    private Replica(
            ActorContext<ReplicaInput> context,
            TimerScheduler<ReplicaInput> scheduler,
            ReplicaSetup setup,
            ReplicatedBehavior<Command, Event, State> own,
            Runnable leaves) {
        super(context);
        this.setup = setup;
        this.leaves = leaves;
        this.behavior = GuardedBehavior.of(own, StateGuard.sampling(context.getSystem()));
        this.codec = new ValueCodec(context.getSystem());
        this.applied = new CommittedState<>(
                Inside.emptyState(behavior), Inside.eventHandler(behavior), codec, this::tellOmission);
        if (behavior instanceof HostingBehavior host) {
            connect(host);
        }
        this.timers = new RunningTimers<>(
                state -> Inside.timers(behavior, state), scheduler, setup.clock(), context.getLog());
        this.signals = new SignalDispatcher<>(Inside.signalHandler(behavior), timers, applied, context.getLog());

        Runnable overloaded =
                OverloadCounters.of(context, setup.comparing().group().value());
        this.limits = new ValueLimits(setup.settings(), LargeMessages.get(context.getSystem()));
        this.answers = newReplyBatcher(overloaded);

        ActorRef<RaftNotice> notices = context.messageAdapter(RaftNotice.class, FromRaft::new);
        ActorRef<GroupStatus> raftStatus = context.messageAdapter(GroupStatus.class, FromRaftStatus::new);
        this.raft = context.spawn(setup.raft().apply(notices), PeerTransport.RAFT, setup.raftProps());

        CommandTracing tracing = CommandTracing.of(context.getSystem());
        this.door = new CommandEndpoint<>(setup, raft, codec, answers, this::holdsCommands, tracing, limits);
        this.clockCorrection = newClockCorrection(context, scheduler);

        this.lineage = new ReplicaLineage(applied, setup.version(), this::giveLineage);
        this.events = new EventEndpoint(context, raft, applied, setup.keeping(), setup.clock(), lineage);
        this.snapshots = new Snapshotter(
                setup.self(), setup.settings(), applied, context, events::whenRetained, raft::tell, setup.clock());

        this.requests =
                new AdminRequestHandler(setup.self(), context.getSelf(), raft, OperatorAccess.get(context.getSystem()));
        this.givingWay = new OutdatedLeaderTransfer(setup.self(), applied, raft, context);
        this.repair = newStateRepair(context);
        this.reads = newReadEndpoint(overloaded);

        Runnable askRaft = () -> raft.tell(new GetStatus(raftStatus));
        this.statuses = new StatusReporter<>(context, askRaft, applied, snapshots, repair, givingWay);
        this.comparison = new StateComparison(setup.self(), comparisonSetup(own, askRaft), applied, context);

        ActorRef<ReplicaInput> self = context.getSelf();
        setup.version().whenAtLeast(ProtocolVersion.SECOND, () -> self.tell(new ChunkingEnabled()));
        context.watch(raft); // Without it this replica is of no use: let it end too.
    }

    /** Gives the host of entities the clock and the protocol version of this replica. */
    private void connect(HostingBehavior host) {
        host.useClock(setup.clock());
        host.useVersion(setup.version());
        applied.attachHost(host, setup.version());
        if (!(behavior instanceof InterceptedBehavior)) { // The testkit reports the failure of an entity instead.
            host.failures().ifPresent(HostingBehavior.Failures::isolate);
        }
    }

    private ReplyBatcher newReplyBatcher(Runnable overloaded) {
        return new ReplyBatcher(
                setup.settings().maxReplyBytes(),
                gathered -> new CommandResults(gathered, applied.index()),
                overloaded,
                limits);
    }

    private StateRepair newStateRepair(ActorContext<ReplicaInput> context) {
        return new StateRepair(
                new ComparisonMessage.Participant(
                        setup.self(), setup.comparing().contact()),
                setup.comparing(),
                snapshots,
                context,
                raft::tell);
    }

    private ReadEndpoint<Command, Event, State> newReadEndpoint(Runnable overloaded) {
        return new ReadEndpoint<>(
                new WaitingReads<>(
                        applied,
                        Inside.commandHandler(behavior),
                        codec,
                        setup.settings(),
                        limits,
                        setup.clock(),
                        overloaded),
                applied,
                door,
                setup.isLeftOut(),
                repair,
                raft);
    }

    private ClockCorrection<Command> newClockCorrection(
            ActorContext<ReplicaInput> context, TimerScheduler<ReplicaInput> scheduler) {
        return new ClockCorrection<>(
                setup,
                behavior instanceof HostingBehavior host ? host : null,
                door,
                this::holdsCommands,
                context,
                scheduler);
    }

    private ComparisonSetup comparisonSetup(ReplicatedBehavior<Command, Event, State> own, Runnable askRaft) {
        return new ComparisonSetup(
                setup.comparing(),
                new CodeChecksum(own, applied.state())::checksum,
                askRaft,
                door::proposeInternal,
                this::onComparison,
                repair.verification());
    }

    /** The actor that runs {@code behavior}, made anew for each start. */
    public static <Command, Event, State> Behavior<ReplicaInput> create(
            ReplicaSetup setup, ReplicatedBehavior<Command, Event, State> behavior) {
        return create(setup, behavior, () -> {});
    }

    /**
     * The same.
     *
     * @param leaves is run when the behavior has asked for the replica's end, see {@link EffectFactory#stop()}
     */
    public static <Command, Event, State> Behavior<ReplicaInput> create(
            ReplicaSetup setup, ReplicatedBehavior<Command, Event, State> behavior, Runnable leaves) {
        return Behaviors.setup(context -> Behaviors.withTimers(scheduler -> {
            try {
                return new Replica<>(context, scheduler, setup, behavior, leaves);
            } catch (Throwable thrown) { // Pekko would end the process for a LinkageError of emptyState().
                Throwable e = UserFailures.contain(thrown);
                throw new IllegalStateException(
                        "The replica of " + setup.comparing().group().value() + " cannot start: " + e, e);
            }
        }));
    }

    @Override
    public Receive<ReplicaInput> createReceive() {
        return newReceiveBuilder()
                .onMessage(FromRaft.class, message -> message.notice().accept(this))
                .onMessage(CommandBatch.class, stays(door::handle))
                .onMessage(OpenSession.class, stays(door::openSession))
                .onMessage(GetReadIndex.class, stays(door::requestReadIndex))
                .onMessage(GetLeader.class, stays(door::onLeaderQuery))
                .onMessage(ReadBatch.class, stays(reads::handle))
                .onMessage(ChunkingEnabled.class, stays(agreed -> onPiecesAgreed()))
                .onMessage(GetEvents.class, stays(events::request))
                .onMessage(FromRaftStatus.class, stays(answer -> onRaftStatus(answer.status())))
                .onMessage(GetReplicaStatus.class, stays(statuses::handle))
                .onMessage(GetStateError.class, stays(statuses::replyWithStateError))
                .onMessage(StateDigested.class, stays(StateDigested::tell))
                .onMessage(TakeSnapshot.class, stays(request -> snapshots.request(request.replyTo())))
                .onMessage(SnapshotPrepared.class, stays(snapshots::onPrepared))
                .onMessage(RequestTransfer.class, stays(requests::transferLeadership))
                .onMessage(FromTransfer.class, stays(answer -> requests.onTransferReply(answer, door.leader())))
                .onMessage(ChangeMembers.class, stays(requests::changeMembers))
                .onMessage(Comparison.class, stays(message -> onComparison(message.message())))
                .onMessage(RetryOutdatedTransfer.class, stays(this::onGiveWay))
                .onMessage(TimerFired.class, stays(this::onTimerRings))
                .onMessage(ReplicaInput.ContinueClockCorrection.class, stays(tick -> onClockCorrection()))
                .onMessage(StopReplica.class, stop -> onStop())
                .onSignal(PostStop.class, stays(stopped -> snapshots.stop()))
                .build();
    }

    /** What a message does that never ends this replica. */
    private <M> org.apache.pekko.japi.function.Function<M, Behavior<ReplicaInput>> stays(Consumer<M> handler) {
        return message -> {
            handler.accept(message);
            return this;
        };
    }

    private boolean holdsCommands() {
        return signals.awaitsInheritedEntries() || repair.holdsRequests();
    }

    private void onPiecesAgreed() {
        door.enableChunking();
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
    public Behavior<ReplicaInput> onPeerStarted(RaftNotice.PeerStarted started) {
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
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onTransferBegun(TransferBegun begun) {
        door.onTransferStarted();
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onTransferAbandoned(TransferAbandoned abandoned) {
        door.onTransferAborted();
        answerHandOvers(TransferOutcome.Result.ABANDONED);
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
            return this; // It was under way when Raft was told to end.
        }
        boolean wasHolding = signals.awaitsInheritedEntries();
        LogPosition last = LogPosition.ZERO;
        for (EntryBatch batch : committed.batches()) {
            try {
                applied.apply(batch, door.leadership());
            } catch (Throwable e) {
                return unusable("The committed entries " + batch, "applied", UserFailures.contain(e));
            }
            last = batch.last();
        }
        onApplied();
        signals.applied(last);
        snapshots.applied(EntryBatch.lengthBytesOf(committed.batches()));
        comparison.applied();
        clockCorrection.check();
        Behavior<ReplicaInput> next = released();
        if (wasHolding && !signals.awaitsInheritedEntries()) {
            door.handleHeld();
        }
        return next;
    }

    private void updateLineage() {
        lineage.update(door.term(), door.leadership() != null || door.leader().isPresent());
        door.updateLineage(lineage.confirmed());
    }

    private void giveLineage(Lineage latest) {
        try {
            if (behavior instanceof LineageAware aware) {
                aware.onLineage(latest);
            }
        } catch (Throwable e) {
            getContext().getLog().error("The onLineage method of the behavior failed", UserFailures.contain(e));
        }
    }

    private void onApplied() {
        updateLineage();
        events.applied();
        reads.onStateChanged();
    }

    /** Says once of each thing that this node's classes have no place for it. */
    private void tellOmission(Omission omission) {
        getContext()
                .getLog()
                .warn(
                        "Node {} leaves out {}: a newer version of the application has written it{}. The log keeps it, and this node"
                                + " gets it from there as soon as it runs that version. Update it.",
                        setup.self(),
                        omission.text(),
                        applied.skipped()
                                .upToDateNode()
                                .map(node -> " on node " + node)
                                .orElse(""));
    }

    private void onTimerRings(TimerFired timer) {
        Leadership<Command, Event, State> leading = door.leadership();
        if (leading == null) {
            return; // It runs on the next leader.
        } else if (door.isTransferring() || leading.isFull() || repair.holdsRequests()) {
            timers.postpone(timer.key());
            return;
        }
        clockCorrection.check();
        timers.fire(timer.key(), leading.speculativeState())
                .ifPresent(command ->
                        leading.handleInternal(command, getContext().getSystem().ignoreRef()));
        door.flushToRaft(leading);
        answers.send();
    }

    private void onClockCorrection() {
        clockCorrection.step();
        Optional.ofNullable(door.leadership()).ifPresent(door::flushToRaft);
        answers.send();
    }

    private void onGiveWay(RetryOutdatedTransfer reminder) {
        if (reminder.term() == door.term() && door.leader().isEmpty()) {
            givingWay.onLeading(door.term());
        }
    }

    /** Takes the state over from a snapshot, of this node when it starts or of the leader when it had fallen behind. */
    @Override
    public Behavior<ReplicaInput> onSnapshotRestored(SnapshotRestored restored) {
        try {
            applied.restore(restored.position(), restored.bytes());
        } catch (Throwable e) {
            return unusable(
                    "The snapshot of the state after index " + restored.index(), "restored", UserFailures.contain(e));
        }
        events.onRestored();
        repair.verification().end();
        snapshots.onRestored(applied.index(), restored.bytes().lengthBytes());
        onApplied();
        signals.applied(restored.position());
        return this;
    }

    /** Takes the state of the majority over, as it is after all that this replica has applied. */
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
            return unusable(
                    "The state of the majority after index " + restored.index(), "taken over", UserFailures.contain(e));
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
            getContext().getLog().warn("The equals method of the state failed", UserFailures.contain(e));
            return false;
        }
    }

    private void onComparison(ComparisonMessage message) {
        message.dispatch(comparison, repair);
        if (!holdsCommands()) {
            door.handleHeld();
        }
        reads.onStateChanged();
    }

    /** What is committed can't be taken into the state here: this replica must not pretend to have the state. */
    private Behavior<ReplicaInput> unusable(String what, String done, Throwable cause) {
        String reason = what + " can't be " + done + " on this node: "
                + (cause instanceof CodecException ? cause.getMessage() : cause)
                + ". Is a class missing or not registered here, or does the event handler depend on more than its"
                + " arguments?";
        getContext().getLog().error(reason, cause);
        raft.tell(new StateMachineFailed(reason));
        applied.markBroken();
        endLeadership();
        reads.onStateChanged();
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onReadsReady(ReadsReady ready) {
        Leadership<Command, Event, State> leading = door.leadership();
        if (leading != null) {
            for (long ticket : ready.tickets()) {
                if (ticket > 0) {
                    leading.confirmed(ticket);
                } else {
                    leading.leaseConfirmed(ticket).ifPresent(reads::onConfirmed);
                }
            }
        }
        return released();
    }

    private Behavior<ReplicaInput> released() {
        Leadership<Command, Event, State> leading = door.leadership();
        if (leading == null) {
            return this;
        }
        leading.runReadyEffects();
        answers.send();
        if (leading.stopRequested()) {
            getContext()
                    .getLog()
                    .warn(
                            "Node {} ends its replica of {}, as an effect with stop() or thenStop() asks. The group has one node less"
                                    + " until Raft.start brings the replica back.",
                            setup.self(),
                            setup.comparing().group().value());
            leaves.run();
            return onStop();
        }
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onLeadershipGained(LeadershipGained gained) {
        SpeculativeState<State> ahead;
        try {
            ahead = applied.speculate(gained.uncommitted());
        } catch (Throwable e) {
            return unusable("The entries " + gained.uncommitted(), "applied", UserFailures.contain(e));
        }
        long term = gained.term();
        door.onElected(term);
        if (applied.skipped().isBehind()) {
            givingWay.onLeading(term);
            return this; // Nobody is told that this node leads: its answers would be wrong.
        }
        LeadershipSetup parts = new LeadershipSetup(
                codec,
                setup.settings(),
                applied.sessions(),
                applied::index,
                answers,
                setup.clock(),
                getContext().getLog(),
                limits);
        lineage.giveToBehavior(ahead.lineage());
        door.onLeaderReady(new Leadership<>(term, ahead, behavior, parts));
        updateLineage();
        signals.leadershipGained(term, gained.lastIndexOfEarlierTerms());
        comparison.leadershipGained(term);
        repair.onLeadershipChanged(true);
        answerHandOvers(TransferOutcome.Result.ABANDONED); // It is this node again.
        return this;
    }

    @Override
    public Behavior<ReplicaInput> onLeaderChanged(LeaderChanged changed) {
        endLeadership();
        applied.setLeader(changed.leader());
        door.onLeaderChanged(changed.term(), changed.leader());
        reads.onStateChanged();
        updateLineage();
        if (changed.leader().isPresent()) {
            answerHandOvers(TransferOutcome.Result.TRANSFERRED);
        }
        return this;
    }

    private Behavior<ReplicaInput> onStop() {
        endLeadership();
        return Behaviors.stopped();
    }

    private void answerHandOvers(TransferOutcome.Result result) {
        requests.onTransferEnded(
                new TransferOutcome(result, door.leadership() == null ? door.leader() : Optional.of(setup.self())));
    }

    private void endLeadership() {
        Leadership<Command, Event, State> ended = door.close(reads::refuse);
        updateLineage();
        if (ended != null) {
            signals.leadershipLost(ended.term());
            comparison.leadershipLost();
            repair.onLeadershipChanged(false);
            reads.onStateChanged();
        }
    }

    private void onRaftStatus(GroupStatus status) {
        comparison.onStatus(status);
        statuses.onRaftStatus(status);
    }
}
