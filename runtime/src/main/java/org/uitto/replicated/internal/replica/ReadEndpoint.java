package org.uitto.replicated.internal.replica;

import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.internal.divergence.StateRepair;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.Leadership;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ConfirmReads;

/**
 * A replica's door to readers. Lets those in whom this replica may answer, and tells the others who leads. Not thread-safe.
 */
final class ReadEndpoint<Command, Event, State> {
    private final WaitingReads<Command, Event, State> waiting;
    private final CommittedState<Event, State> applied;
    private final CommandEndpoint<Command, Event, State> commands;
    private final BooleanSupplier isLeftOut;
    private final StateRepair repair;
    private final ActorRef<RaftInput> raft;

    /**
     * @param waiting has those who were let in
     * @param commands knows whether this node leads
     * @param isLeftOut whether this replica's state gets nothing new since the node is no member
     */
    ReadEndpoint(
            WaitingReads<Command, Event, State> waiting,
            CommittedState<Event, State> applied,
            CommandEndpoint<Command, Event, State> commands,
            BooleanSupplier isLeftOut,
            StateRepair repair,
            ActorRef<RaftInput> raft) {
        this.waiting = waiting;
        this.applied = applied;
        this.commands = commands;
        this.isLeftOut = isLeftOut;
        this.repair = repair;
        this.raft = raft;
    }

    void ask(ReadBatch batch) {
        Leadership<Command, Event, State> leading = commands.leadership();
        boolean isByLease = batch.minIndex() == ReadBatch.BY_LEASE;
        if (othersKnowBetter() || (leading == null && isByLease)) {
            waiting.refuse(batch);
            commands.sendLeaderInfo(batch.proxy());
        } else if (leading != null && isByLease) {
            raft.tell(new ConfirmReads(leading.term(), leading.awaitLease(batch), true));
        } else {
            waiting.add(batch, repair.holdsRequests());
        }
    }

    /** Whether this replica's state is astray, or lacks what its classes have no place for. Such a node does not lead for long. */
    private boolean othersKnowBetter() {
        return commands.leadership() == null
                && (isLeftOut.getAsBoolean()
                        || repair.redirectsReads(commands.leader().isPresent())
                        || applied.skipped().isBehind()
                        || applied.isBroken());
    }

    /** This node leads still, for which {@code batch} has waited. */
    void confirmed(ReadBatch batch) {
        waiting.add(batch.withMinIndex(applied.index()), repair.holdsRequests());
    }

    /** This node does not lead any more, for which {@code batch} has waited. */
    void refuse(ReadBatch batch) {
        waiting.refuse(batch);
    }

    /** More is applied, or it has turned out whether the state is right. */
    void stateChanged() {
        if (othersKnowBetter()) {
            waiting.refuseAll();
        } else if (!repair.holdsRequests()) {
            waiting.onApplied();
        }
    }
}
