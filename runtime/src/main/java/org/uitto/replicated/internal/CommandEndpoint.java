package org.uitto.replicated.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.uitto.log.Lineage;
import org.uitto.log.NodeId;
import org.uitto.log.internal.Payloads;
import org.uitto.replicated.internal.ProxyInput.Failed;
import org.uitto.replicated.internal.ProxyInput.Failure;
import org.uitto.replicated.internal.ProxyInput.LeaderIs;
import org.uitto.replicated.internal.Replica.ReplicaSetup;
import org.uitto.replicated.internal.ReplicaInput.CommandBatch;
import org.uitto.replicated.internal.ReplicaInput.GetReadIndex;
import org.uitto.replicated.internal.ReplicaInput.OpenSession;
import org.uitto.replicated.internal.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.ReplicaInput.Sending;
import org.uitto.replicated.internal.ReplicaInput.WhoLeads;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ConfirmReads;
import org.uitto.role.internal.RaftInput.Propose;

/**
 * A replica's door to proxies. While this node leads, their commands go to its {@link Leadership}, or wait here as long as nobody may
 * handle them; else they are told who leads. Not thread-safe.
 */
final class CommandEndpoint<Command, Event, State> {
    private final ReplicaSetup setup;
    private final ActorRef<RaftInput> raft;
    private final BatchHandling<Command, Event, State> batches;
    private final ReplyBatcher answers;
    private final BooleanSupplier awaitsOlder;
    private final LeaderWatch watch = new LeaderWatch();
    private final ValueLimits limits;

    private long term;
    private Optional<NodeId> leader = Optional.empty();
    private @Nullable Leadership<Command, Event, State> leadership;
    private boolean isHandingOver;
    private Lineage lineage = Lineage.UNKNOWN;
    private final List<CommandBatch> held = new ArrayList<>();

    /** @param awaitsOlder whether commands wait, because those of earlier leaders are still to be applied or the state is in doubt */
    CommandEndpoint(
            ReplicaSetup setup,
            ActorRef<RaftInput> raft,
            ValueCodec codec,
            ReplyBatcher answers,
            BooleanSupplier awaitsOlder,
            CommandTracing tracing,
            ValueLimits limits) {
        this.setup = setup;
        this.raft = raft;
        this.batches = new BatchHandling<>(codec, setup.comparing().group(), setup.self(), tracing);
        this.answers = answers;
        this.awaitsOlder = awaitsOlder;
        this.limits = limits;
    }

    /** The group takes messages in pieces from now on: whoever sends commands may go by it. */
    void takesPieces() {
        limits.takePieces();
        watch.takesPieces(leaderIs());
    }

    /** Sets the lineage that proxies receive together with the leader. */
    void report(Lineage confirmed) {
        if (confirmed.currentId() != lineage.currentId()) {
            lineage = confirmed;
            watch.tellLineage(leaderIs());
        }
    }

    /** The latest term that is known. */
    long term() {
        return term;
    }

    /** The other node that leads that term; empty if it is this one or unknown. */
    Optional<NodeId> leader() {
        return leader;
    }

    /** The leadership of this node; null while it does not lead. */
    @Nullable
    Leadership<Command, Event, State> leadership() {
        return leadership;
    }

    /** This node was elected for {@code newTerm}. Nobody is told: it is yet to be seen whether it can answer. */
    void elected(long newTerm) {
        term = newTerm;
        leader = Optional.empty();
    }

    /** This node leads from now on. */
    void leads(Leadership<Command, Event, State> newLeadership) {
        leadership = newLeadership;
        watch.tell(leaderIs());
    }

    /** Another node leads, or nobody that is known. */
    void isLed(long newTerm, Optional<NodeId> newLeader) {
        term = newTerm;
        leader = newLeader;
        if (leader.isPresent()) {
            watch.tell(leaderIs());
        }
    }

    /**
     * This node does not lead any more, if it did. Returns what is over then.
     *
     * @param refused is given the reads that wait for its lease
     */
    @Nullable
    Leadership<Command, Event, State> close(Consumer<ReadBatch> refused) {
        Leadership<Command, Event, State> ended = leadership;
        if (ended != null) {
            ended.abandon();
            answers.send();
            ended.takeLeaseReads().forEach(refused);
            leadership = null;
            isHandingOver = false;
            List<CommandBatch> waited = List.copyOf(held);
            held.clear();
            waited.forEach(this::refuse); // None of them was handled: they may be sent again.
        }
        leader = Optional.empty();
        return ended;
    }

    /** Leadership is being handed over: until that ends, commands wait. */
    void handsOver() {
        isHandingOver = leadership != null;
        raft.tell(new RaftInput.ProposalsHeld(term));
    }

    boolean isHandingOver() {
        return isHandingOver;
    }

    /** This node goes on leading. */
    void goesOn() {
        isHandingOver = false;
        handleHeld();
    }

    /** Has what waited handled. What still has to wait is held again. */
    void handleHeld() {
        List<CommandBatch> waited = List.copyOf(held);
        held.clear();
        waited.forEach(this::handle);
    }

    void handle(CommandBatch batch) {
        if (leadership == null || leadership.term() != batch.sending().term()) {
            refuse(batch);
        } else if (isHandingOver || awaitsOlder.getAsBoolean()) {
            held.add(batch);
        } else if (leadership.admits(batch)) {
            batches.handle(leadership, batch);
            tellRaft(leadership);
            answers.send();
        }
    }

    private void refuse(CommandBatch batch) {
        Sending sending = batch.sending();
        for (int i = 0; i < batch.payload().count(); i++) {
            answers.add(
                    batch.proxy(),
                    new Failed(
                            sending.firstNumber() + i,
                            sending.attempt(),
                            Failure.NOT_LEADER,
                            "This node does not lead term " + sending.term()));
        }
        answers.send();
        tellLeader(batch.proxy()); // Behind the answers: the proxy forgets its leader when it is refused.
    }

    void openSession(OpenSession request) {
        if (leadership == null || isHandingOver) {
            tellLeader(request.proxy()); // It asks again.
        } else {
            leadership.openSession(request.proxy());
            tellRaft(leadership);
        }
    }

    void askReadIndex(GetReadIndex question) {
        if (leadership == null) {
            tellLeader(question.proxy());
        } else {
            leadership.askReadIndex(question.proxy(), question.ticket());
            tellRaft(leadership);
        }
    }

    /** Gives Raft what the commands handled so far want of it. */
    void tellRaft(Leadership<Command, Event, State> leading) {
        leading.takeProposals().ifPresent(payloads -> raft.tell(new Propose(leading.term(), payloads)));
        leading.takeConfirmation().ifPresent(ticket -> raft.tell(new ConfirmReads(leading.term(), ticket)));
    }

    /** Puts an entry into the log that no command asks for, unless {@code ofTerm} is ending. */
    void proposeOwn(Payloads entry, long ofTerm) {
        if (!isHandingOver) {
            raft.tell(new Propose(ofTerm, entry));
        }
    }

    /** Tells who leads, and once more when that changes. */
    void whoLeads(WhoLeads question) {
        tellLeader(question.replyTo());
        watch.add(question.replyTo());
    }

    void tellLeader(ActorRef<ProxyInput> proxy) {
        watch.tell(proxy, leaderIs());
    }

    private LeaderIs leaderIs() {
        Optional<NodeId> leading = leadership == null ? leader : Optional.of(setup.self());
        return new LeaderIs(
                term,
                leading.flatMap(setup.contactOf()),
                setup.contacts().get(),
                limits.arePiecesTaken(),
                Optional.of(lineage));
    }
}
