package org.uitto.replicated.internal.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.jspecify.annotations.Nullable;
import org.uitto.log.EntryBatch;
import org.uitto.log.EntryKind;
import org.uitto.log.Payloads;
import org.uitto.replicated.TransferOutcome;
import org.uitto.replicated.internal.codec.ValueCodec.CodecException;
import org.uitto.replicated.internal.machine.ReplicaNotice;
import org.uitto.replicated.internal.protocol.ProxyInput.ReadIndexReply;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.Comparison;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.TimerFired;
import org.uitto.replicated.internal.session.LeaderSession;
import org.uitto.replicated.internal.session.SpeculativeState;
import org.uitto.replicated.internal.state.LeaderTermState;
import org.uitto.replicated.internal.state.LeaderTermState.LeadershipSetup;
import org.uitto.replicated.internal.state.ProposalThrottle;
import org.uitto.replicated.internal.tracing.CommandTracing;
import org.uitto.role.GroupStatus;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.RaftInput.Propose;
import org.uitto.role.internal.StateMachineNotification.LeaderChanged;
import org.uitto.role.internal.StateMachineNotification.LeadershipGained;
import org.uitto.role.internal.StateMachineNotification.PeerStarted;
import org.uitto.role.internal.StateMachineNotification.ReadsReady;
import org.uitto.role.internal.StateMachineNotification.TransferAbandoned;
import org.uitto.role.internal.StateMachineNotification.TransferBegun;
import org.uitto.store.internal.StoreException;

/**
 * The phase of a replica that handles commands and timers, for one term. It passes them to its {@link LeaderTermState}, or
 * holds them while they cannot be handled yet.
 */
final class Leading<Command, Event, State> extends Applying<Command, Event, State> {
    private final long term;
    private final LeaderTermState<Command, Event, State> leadership;
    private final CommandBatchHandler<Command, Event, State> batches;
    private final ClockCorrection<Command, State> clockCorrection;
    private final List<CommandBatch> held = new ArrayList<>();
    private long lastIndexOfEarlierTerms;
    private boolean isTransferring;
    private boolean isFlushQueued;

    /** Whether Raft waits for the notice that the transfer may proceed. */
    private boolean holdsTransfer;

    private Leading(ReplicaContext<Command, Event, State> replica, long term, SpeculativeState<State> speculative) {
        super(replica);
        this.term = term;
        LeadershipSetup parts = new LeadershipSetup(
                replica.definition.addressing(),
                replica.codec,
                replica.setup.settings(),
                replica.applied.sessions(),
                replica.applied::index,
                replica.replies,
                replica.setup.clock(),
                replica.actor,
                replica.limits,
                replica.memory,
                replica.repair::dispute,
                replica.release.writeGate());
        this.leadership = new LeaderTermState<>(term, speculative, replica.machine, parts);
        this.batches = new CommandBatchHandler<>(
                replica.codec,
                replica.setup.consistencyCheck().group(),
                replica.setup.self(),
                CommandTracing.of(replica.actor.getSystem()));
        this.clockCorrection = new ClockCorrection<>(replica, leadership, this::propose);
    }

    static <Command, Event, State> Leading<Command, Event, State> enter(
            ReplicaContext<Command, Event, State> replica,
            LeadershipGained gained,
            SpeculativeState<State> speculative) {
        long term = gained.term();
        replica.lineage.giveToBehavior(speculative.lineage());
        Leading<Command, Event, State> leading = new Leading<>(replica, term, speculative);
        leading.lastIndexOfEarlierTerms = gained.lastIndexOfEarlierTerms();
        replica.leader.onLeaderChanged(term, Optional.of(replica.setup.self()));
        replica.updateLineage();
        replica.machine.onNotice(replica.applied.state(), new ReplicaNotice.Elected(leading.leadership.mailboxes()));
        replica.signals.leadershipGained(term, gained.lastIndexOfEarlierTerms());
        replica.comparison.leadershipGained(term);
        replica.repair.onLeadershipChanged(true);
        replica.release.onElected();
        replica.completeTransfers(TransferOutcome.Result.ABANDONED); // This node was re-elected.
        return leading;
    }

    /** Fails what waits for this leadership, and returns the next phase. */
    private Following<Command, Event, State> stepDown() {
        leadership.abandon();
        replica.replies.send();
        leadership.confirmations().leaseReads().forEach(replica.reads::refuse);
        replica.leader.onLeaderChanged(term, Optional.empty());
        held.forEach(replica.leader::refuse);
        replica.updateLineage();
        replica.signals.leadershipLost(term);
        replica.comparison.leadershipLost();
        replica.release.onLeadershipLost();
        replica.repair.onLeadershipChanged(false);
        return new Following<>(replica);
    }

    @Override
    public Behavior<ReplicaInput> onLeaderChanged(LeaderChanged changed) {
        return stepDown().onLeaderChanged(changed);
    }

    @Override
    public Behavior<ReplicaInput> onLeadershipGained(LeadershipGained gained) {
        return stepDown().onLeadershipGained(gained);
    }

    @Override
    Replica<Command, Event, State> halt(boolean isStateIntact) {
        return stepDown().halt(isStateIntact);
    }

    @Override
    Behavior<ReplicaInput> stop() {
        return stepDown().stop();
    }

    @Override
    Behavior<ReplicaInput> onStoreFailed(StoreException failure, long snapshotIndex) {
        return stepDown().onStoreFailed(failure, snapshotIndex);
    }

    @Override
    Behavior<ReplicaInput> afterTask() {
        super.afterTask();
        leadership.trimState();
        replica.timers.refresh(replica.applied.state());
        resumeCommands();
        return this;
    }

    @Override
    boolean hasHandled(EntryBatch batch) {
        return batch.term() == term;
    }

    @Override
    Behavior<ReplicaInput> onLeaderInput(ReplicaInput.ForLeader input) {
        Behavior<ReplicaInput> next = this;
        switch (input) {
            case ReplicaInput.FlushProposals _ -> onFlushProposals();
            case ReplicaInput.Acknowledgement acknowledgement -> next = onAcknowledgement(acknowledgement);
            case ReplicaInput.Flushed flushed -> {
                leadership.deliveries().onFlushed(flushed);
                next = runReadyEffects();
            }
            case ReplicaInput.CheckDeliveries check -> {
                leadership.deliveries().onCheck(check);
                next = runReadyEffects();
            }
            case ReplicaInput.FreeIdleSessions request -> leadership.freeIdleSessions(request);
            case TimerFired timer -> onTimerFired(timer);
            case ReplicaInput.ContinueClockCorrection _ -> {
                clockCorrection.step(holdsTimers());
                resumeCommands();
            }
        }
        return next;
    }

    /** Returns whether commands must wait: for a transfer, for the entries of earlier leaders, for a verdict on the state, or for the voters' releases. */
    private boolean holdsCommands() {
        return isTransferring
                || replica.signals.awaitsInheritedEntries()
                || replica.repair.holdsRequests()
                || replica.release.holdsCommands();
    }

    /** Unlike a command, a timer is not rejected during a dispute. */
    private boolean holdsTimers() {
        return holdsCommands() || replica.repair.dispute().isPresent();
    }

    @Override
    void onCommands(CommandBatch batch) {
        if (batch.header().term() != term) {
            replica.leader.refuse(batch);
        } else if (holdsCommands()) {
            held.add(batch);
        } else {
            handleReady(leadership.admit(batch));
        }
    }

    /** Handles the commands that have waited: in mailboxes, in their sessions, and here. */
    private void resumeCommands() {
        if (holdsCommands()) {
            proposeIfDue(); // Those that were handled before must not wait.
            return;
        }
        handleQueued();
        leadership.takeBlockedSessions().forEach(this::handleReady);
        flush();
        if (!held.isEmpty()) {
            List<CommandBatch> waited = List.copyOf(held);
            held.clear();
            waited.forEach(this::onCommands);
        }
    }

    private void handleQueued() {
        if (!holdsCommands()) {
            leadership.handleQueued();
        }
    }

    /** Handles the commands that have waited for this acknowledgement. If they cannot be handled now, the proxy retries them. */
    private Behavior<ReplicaInput> onAcknowledgement(ReplicaInput.Acknowledgement acknowledgement) {
        LeaderSession session = leadership.acknowledge(acknowledgement);
        if (!holdsCommands()) {
            handleReady(session);
        }
        return runReadyEffects();
    }

    private void handleReady(@Nullable LeaderSession session) {
        if (session != null) {
            handleQueued(); // The session may have acknowledged what an earlier command waits for.
            batches.handleReady(leadership, session);
            handleQueued();
            flush();
            if (!leadership.isLoading(session)) {
                session.requestAcknowledgement(replica.replies);
            }
        }
    }

    @Override
    void onOpenSession(OpenSession request) {
        if (isTransferring) {
            super.onOpenSession(request);
        } else {
            leadership.openSession(request.proxy());
            flush();
        }
    }

    private void onTimerFired(TimerFired timer) {
        if (holdsTimers() || leadership.isFull()) {
            replica.timers.postpone(timer.key());
            return;
        }
        clockCorrection.check();
        replica.timers
                .fire(timer.key(), leadership.speculativeState())
                .ifPresent(command -> leadership.addTimerCommand(command, replica.timers.declares(timer.key())));
        resumeCommands();
    }

    /** Sends Raft the proposals and the confirmation that the handled commands need, and the proxies their results. */
    private void flush() {
        proposeIfDue();
        leadership.confirmations().takeRequest().ifPresent(ticket -> replica.raft.tell(new ConfirmReads(term, ticket)));
        replica.replies.send();
    }

    private void proposeIfDue() {
        ProposalThrottle.Due due = leadership.proposalsDue();
        if (due == ProposalThrottle.Due.NOW) {
            proposeCommands();
        } else if (due == ProposalThrottle.Due.AFTER_MAILBOX && !isFlushQueued) {
            isFlushQueued = true;
            getContext().getSelf().tell(new ReplicaInput.FlushProposals());
        }
    }

    private void onFlushProposals() {
        isFlushQueued = false;
        proposeCommands();
    }

    private void proposeCommands() {
        leadership.takeProposals().ifPresent(payloads -> replica.raft.tell(new Propose(term, payloads)));
    }

    /** Proposes an entry of the leader itself, after those of the commands that it has handled. */
    private void propose(Payloads entry) {
        proposeCommands();
        replica.raft.tell(new Propose(term, entry));
    }

    @Override
    void apply(EntryBatch batch) throws CodecException {
        replica.applied.apply(batch, leadership);
        if (batch.lastIndex() == lastIndexOfEarlierTerms) {
            leadership.startFrom(replica.applied.state());
            replica.release.onLeaderCaughtUp();
        }
    }

    @Override
    Behavior<ReplicaInput> afterCommit() {
        clockCorrection.check();
        return runReadyEffects();
    }

    private Behavior<ReplicaInput> runReadyEffects() {
        leadership.runReadyEffects();
        releaseTransfer();
        if (leadership.stopRequested()) {
            getContext()
                    .getLog()
                    .warn(
                            "Node {} stops its replica of {}, as requested by an effect with stop() or thenStop(). The group has one node fewer"
                                    + " until Raft.start restarts the replica.",
                            replica.setup.self(),
                            replica.setup.consistencyCheck().group().value());
            replica.onSelfStop.run();
            return stop();
        }
        resumeCommands();
        return this;
    }

    @Override
    boolean servesReads() {
        return true;
    }

    @Override
    void onReads(ReadBatch batch) {
        if (batch.minIndex() == ReadBatch.BY_LEASE) {
            replica.raft.tell(new ConfirmReads(term, leadership.confirmations().awaitLease(batch), true));
        } else {
            super.onReads(batch);
        }
    }

    @Override
    void onReadIndexRequest(GetReadIndex request) {
        leadership.confirmations().awaitQuorum(request);
        flush();
    }

    @Override
    public Behavior<ReplicaInput> onReadsReady(ReadsReady ready) {
        long index = replica.applied.index();
        for (long ticket : ready.tickets()) {
            leadership
                    .confirmations()
                    .onConfirmed(
                            ticket,
                            batch -> super.onReads(batch.withMinIndex(index)),
                            request ->
                                    replica.replies.tell(request.proxy(), new ReadIndexReply(request.ticket(), index)));
        }
        return runReadyEffects();
    }

    @Override
    public Behavior<ReplicaInput> onTransferBegun(TransferBegun begun) {
        proposeCommands();
        isTransferring = true;
        holdsTransfer = true;
        releaseTransfer();
        return this;
    }

    /** Lets a transfer proceed once the side effects have run, because the next leader does not run them. */
    private void releaseTransfer() {
        if (holdsTransfer && !leadership.hasPendingSideEffects()) {
            holdsTransfer = false;
            replica.raft.tell(new RaftInput.ProposalsHeld(term));
        }
    }

    @Override
    public Behavior<ReplicaInput> onTransferAbandoned(TransferAbandoned abandoned) {
        isTransferring = false;
        holdsTransfer = false;
        resumeCommands();
        return super.onTransferAbandoned(abandoned);
    }

    @Override
    public Behavior<ReplicaInput> onPeerStarted(PeerStarted started) {
        replica.comparison.peerStarted();
        replica.release.onPeerStarted();
        return this;
    }

    @Override
    void onCheckMemory() {
        super.onCheckMemory();
        if (!isTransferring && replica.reclaimer.needsEntry()) {
            propose(Payloads.single(EntryKind.NO_OP, new byte[0]));
        }
    }

    @Override
    void onComparison(Comparison message) {
        super.onComparison(message);
        resumeCommands();
    }

    @Override
    void onRaftStatus(GroupStatus status) {
        replica.comparison.onStatus(status).filter(_ -> !isTransferring).ifPresent(this::propose);
        resumeCommands();
        resumeReads();

        super.onRaftStatus(status);
    }
}
