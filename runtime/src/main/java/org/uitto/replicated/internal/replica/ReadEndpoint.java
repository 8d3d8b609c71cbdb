package org.uitto.replicated.internal.replica;

import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.replicated.internal.divergence.StateRepair;
import org.uitto.replicated.internal.protocol.ReplicaInput.ReadBatch;
import org.uitto.replicated.internal.state.CommittedState;
import org.uitto.replicated.internal.state.LeaderTermState;
import org.uitto.role.internal.RaftInput;
import org.uitto.role.internal.RaftInput.ConfirmReads;

/**
 * Handles the read requests that proxies send to a replica. Accepts those that this replica may serve, and redirects
 * the others to the leader. Not thread-safe.
 */
final class ReadEndpoint<Command, Event, State> {
    private final WaitingReads<Command, Event, State> waiting;
    private final CommittedState<Event, State> applied;
    private final CommandEndpoint<Command, Event, State> commands;
    private final BooleanSupplier lacksState;
    private final StateRepair repair;
    private final ActorRef<RaftInput> raft;

    /**
     * @param waiting holds the accepted reads
     * @param commands knows whether this node is the leader
     * @param lacksState whether the node has no state yet, or is not a member, so that its state is no longer updated
     */
    ReadEndpoint(
            WaitingReads<Command, Event, State> waiting,
            CommittedState<Event, State> applied,
            CommandEndpoint<Command, Event, State> commands,
            BooleanSupplier lacksState,
            StateRepair repair,
            ActorRef<RaftInput> raft) {
        this.waiting = waiting;
        this.applied = applied;
        this.commands = commands;
        this.lacksState = lacksState;
        this.repair = repair;
        this.raft = raft;
    }

    void handle(ReadBatch batch) {
        LeaderTermState<Command, Event, State> leadership = commands.leadership();
        boolean isByLease = batch.minIndex() == ReadBatch.BY_LEASE;
        if (mustRedirect() || (leadership == null && isByLease)) {
            waiting.refuse(batch);
            commands.sendLeaderInfo(batch.proxy());
        } else if (leadership != null && isByLease) {
            raft.tell(new ConfirmReads(leadership.term(), leadership.awaitLease(batch), true));
        } else {
            waiting.add(batch, repair.holdsRequests());
        }
    }

    /**
     * Returns whether reads must go to another replica, because this one's state is stale, has diverged or lacks
     * skipped data. Such a node does not stay leader for long.
     */
    private boolean mustRedirect() {
        return commands.leadership() == null
                && (lacksState.getAsBoolean()
                        || repair.redirectsReads(commands.leader().isPresent())
                        || applied.skipped().isBehind()
                        || applied.isBroken());
    }

    /** Serves {@code batch}, for which this node's leadership is now confirmed. */
    void onConfirmed(ReadBatch batch) {
        waiting.add(batch.withMinIndex(applied.index()), repair.holdsRequests());
    }

    /** Refuses {@code batch}, because this node lost leadership while it was waiting. */
    void refuse(ReadBatch batch) {
        waiting.refuse(batch);
    }

    /** Called when more entries are applied, or the state was found to be valid or diverged. */
    void onStateChanged() {
        if (mustRedirect()) {
            waiting.refuseAll();
        } else if (!repair.holdsRequests()) {
            waiting.onApplied();
        }
    }
}
