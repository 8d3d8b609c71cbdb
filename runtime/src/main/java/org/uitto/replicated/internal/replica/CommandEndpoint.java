package org.uitto.replicated.internal.replica;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;
import org.uitto.log.Payloads;
import org.uitto.replicated.internal.codec.ValueCodec;
import org.uitto.replicated.internal.protocol.ProxyInput;
import org.uitto.replicated.internal.protocol.ProxyInput.Failed;
import org.uitto.replicated.internal.protocol.ProxyInput.Failure;
import org.uitto.replicated.internal.protocol.ProxyInput.LeaderInfo;
import org.uitto.replicated.internal.protocol.ReplicaInput;
import org.uitto.replicated.internal.protocol.ReplicaInput.BatchHeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetLeader;
import org.uitto.replicated.internal.protocol.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.protocol.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.session.LeaderSession;
import org.uitto.replicated.internal.session.ReplyBatcher;
import org.uitto.replicated.internal.state.EventAndReplySizeLimits;
import org.uitto.replicated.internal.state.LeaderTermState;
import org.uitto.replicated.internal.tracing.CommandTracing;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.RaftInput.Propose;

/**
 * Handles the requests that proxies send to a replica. On the leader, commands go to the {@link LeaderTermState}, or are
 * held while they cannot be handled yet. On other nodes, the proxy is redirected to the leader. Not thread-safe.
 */
final class CommandEndpoint<Command, Event, State> {
    private final ReplicaSetup setup;
    private final ActorRef<RaftInput> raft;
    private final CommandBatchHandler<Command, Event, State> batches;
    private final ReplyBatcher replies;
    private final BooleanSupplier mustHoldCommands;
    private final LeaderNotifier watch = new LeaderNotifier();
    private final EventAndReplySizeLimits limits;

    private long term;
    private Optional<NodeId> leader = Optional.empty();
    private @Nullable LeaderTermState<Command, Event, State> leadership;
    private boolean isTransferring;

    /** Whether Raft waits for the notice that the transfer may proceed. */
    private boolean holdsTransfer;

    private Lineage lineage = Lineage.UNKNOWN;
    private final List<CommandBatch> held = new ArrayList<>();

    /**
     * @param mustHoldCommands whether commands must wait, because entries of earlier leaders are not applied yet or the
     *     state may have diverged
     */
    CommandEndpoint(
            ReplicaSetup setup,
            ActorRef<RaftInput> raft,
            ValueCodec codec,
            ReplyBatcher replies,
            BooleanSupplier mustHoldCommands,
            CommandTracing tracing,
            EventAndReplySizeLimits limits) {
        this.setup = setup;
        this.raft = raft;
        this.batches = new CommandBatchHandler<>(codec, setup.consistencyCheck().group(), setup.self(), tracing);
        this.replies = replies;
        this.mustHoldCommands = mustHoldCommands;
        this.limits = limits;
    }

    /** Records that the group now accepts chunked messages, and notifies the proxies. */
    void enableChunking() {
        limits.enableChunking();
        watch.onUpgraded(leaderIs());
    }

    /** Sets the lineage that proxies receive together with the leader. */
    void updateLineage(Lineage confirmed) {
        if (confirmed.currentId() != lineage.currentId()) {
            lineage = confirmed;
            watch.sendLineage(leaderIs());
        }
    }

    /** Returns the latest known term. */
    long term() {
        return term;
    }

    /** Returns the leader of that term; empty if it is this node or unknown. */
    Optional<NodeId> leader() {
        return leader;
    }

    /** Returns this node's leadership; null unless it is the leader. */
    @Nullable
    LeaderTermState<Command, Event, State> leadership() {
        return leadership;
    }

    /**
     * Records that this node was elected in {@code newTerm}. Proxies are not notified until it is ready to serve them.
     */
    void onElected(long newTerm) {
        term = newTerm;
        leader = Optional.empty();
    }

    /** Starts serving as the leader, and notifies the proxies. */
    void onLeaderReady(LeaderTermState<Command, Event, State> newLeadership) {
        leadership = newLeadership;
        watch.send(leaderIs());
    }

    /** Records that another node is the leader, or that the leader is unknown. */
    void onLeaderChanged(long newTerm, Optional<NodeId> newLeader) {
        term = newTerm;
        leader = newLeader;
        if (leader.isPresent()) {
            watch.send(leaderIs());
        }
    }

    /**
     * Ends this node's leadership and returns it; null if it was not the leader.
     *
     * @param refused receives the reads that were waiting for its lease
     */
    @Nullable
    LeaderTermState<Command, Event, State> close(Consumer<ReadBatch> refused) {
        LeaderTermState<Command, Event, State> ended = leadership;
        if (ended != null) {
            ended.abandon();
            replies.send();
            ended.takeLeaseReads().forEach(refused);
            leadership = null;
            isTransferring = false;
            holdsTransfer = false;
            List<CommandBatch> waited = List.copyOf(held);
            held.clear();
            waited.forEach(this::refuse); // None of them was handled, so they are safe to retry.
        }
        leader = Optional.empty();
        return ended;
    }

    /** Holds commands until the leadership transfer that has just started ends. */
    void onTransferStarted() {
        isTransferring = leadership != null;
        holdsTransfer = true;
        releaseTransfer();
    }

    /** Lets a transfer proceed once the side effects have run, because the next leader does not run them. */
    void releaseTransfer() {
        if (holdsTransfer && (leadership == null || !leadership.hasPendingSideEffects())) {
            holdsTransfer = false;
            raft.tell(new RaftInput.ProposalsHeld(term));
        }
    }

    boolean isTransferring() {
        return isTransferring;
    }

    /** Resumes handling commands after an aborted transfer. */
    void onTransferAborted() {
        isTransferring = false;
        holdsTransfer = false;
        handleHeld();
    }

    /** Handles the held commands. Those that still have to wait are held again. */
    void handleHeld() {
        List<CommandBatch> waited = List.copyOf(held);
        held.clear();
        waited.forEach(this::handle);
    }

    void handle(CommandBatch batch) {
        if (leadership == null || leadership.term() != batch.header().term()) {
            refuse(batch);
        } else if (isTransferring || mustHoldCommands.getAsBoolean()) {
            held.add(batch);
        } else {
            handleReady(leadership, leadership.admit(batch));
        }
    }

    /** Handles the commands that have waited for this acknowledgement. If they cannot be handled now, the proxy retries them. */
    void onAcknowledgement(
            LeaderTermState<Command, Event, State> leading, ReplicaInput.Acknowledgement acknowledgement) {
        LeaderSession session = leading.acknowledge(acknowledgement);
        if (!isTransferring && !mustHoldCommands.getAsBoolean()) {
            handleReady(leading, session);
        }
    }

    private void handleReady(LeaderTermState<Command, Event, State> leading, @Nullable LeaderSession session) {
        if (session != null) {
            batches.handleReady(leading, session);
            flushToRaft(leading);
            replies.send();
            session.requestAcknowledgement(replies);
        }
    }

    private void refuse(CommandBatch batch) {
        BatchHeader header = batch.header();
        for (int i = 0; i < batch.payload().count(); i++) {
            replies.add(
                    batch.proxy(),
                    new Failed(
                            header.firstNumber() + i,
                            header.attempt(),
                            Failure.NOT_LEADER,
                            "This node is not the leader of term " + header.term()));
        }
        replies.send();
        sendLeaderInfo(batch.proxy()); // After the replies, because a refusal makes the proxy forget its leader.
    }

    void openSession(OpenSession request) {
        if (leadership == null || isTransferring) {
            sendLeaderInfo(request.proxy()); // The proxy retries.
        } else {
            leadership.openSession(request.proxy());
            flushToRaft(leadership);
        }
    }

    void requestReadIndex(GetReadIndex request) {
        if (leadership == null) {
            sendLeaderInfo(request.proxy());
        } else {
            leadership.requestReadIndex(request.proxy(), request.ticket());
            flushToRaft(leadership);
        }
    }

    /** Sends Raft the proposals and read confirmations that the handled commands need. */
    void flushToRaft(LeaderTermState<Command, Event, State> leading) {
        leading.takeProposals().ifPresent(payloads -> raft.tell(new Propose(leading.term(), payloads)));
        leading.takeConfirmation().ifPresent(ticket -> raft.tell(new ConfirmReads(leading.term(), ticket)));
    }

    /** Proposes an entry that no command caused, unless a leadership transfer is ending {@code ofTerm}. */
    void proposeInternal(Payloads entry, long ofTerm) {
        if (!isTransferring) {
            raft.tell(new Propose(ofTerm, entry));
        }
    }

    /** Replies with the current leader, and notifies the proxy of the next leader change. */
    void onLeaderQuery(GetLeader request) {
        sendLeaderInfo(request.replyTo());
        watch.add(request.replyTo());
    }

    void sendLeaderInfo(ActorRef<ProxyInput> proxy) {
        watch.send(proxy, leaderIs());
    }

    private LeaderInfo leaderIs() {
        Optional<NodeId> leading = leadership == null ? leader : Optional.of(setup.self());
        return new LeaderInfo(
                term,
                leading.flatMap(setup.contactOf()),
                setup.contacts().get(),
                limits.isChunkingEnabled(),
                Optional.of(lineage));
    }
}
