package org.uitto.entity.internal.split;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.replicated.internal.machine.InheritedState;

/** Passes the moved entities of one type from a parent's replica to the new group's replica on the same node. Thread-safe. */
public final class Handovers {
    /** By the number of the new group. An entry outlives restarts of both replicas. */
    private final Map<Integer, CompletableFuture<InheritedState>> states = new HashMap<>();

    /** The number of the new group that each parent offers a handover to. */
    private final Map<Integer, Integer> offers = new HashMap<>();

    /** Returns the initial state of a new group. It never completes if the parent has no replica here that has the state. */
    public synchronized CompletionStage<InheritedState> initialStateOf(int group) {
        return states.computeIfAbsent(group, _ -> new CompletableFuture<>());
    }

    /** Forgets the initial state of a group whose split has ended. A parent that this node has left never releases it. */
    public synchronized void forget(int group) {
        states.remove(group);
    }

    /** Offers the handover in the committed state of a group, and forgets an earlier one that it has released. */
    public synchronized void update(InheritedState committed) {
        EntityTable parent = (EntityTable) committed.state();
        int number = parent.rangeOrAll().number();
        EntityTable handover = parent.splitState().handover();
        Integer group = handover == null ? null : handover.rangeOrAll().number();
        Integer earlier = group == null ? offers.remove(number) : offers.put(number, group);
        if (earlier != null && !earlier.equals(group)) {
            states.remove(earlier);
        }
        if (handover != null) {
            // Replaces an earlier offer, whose store is closed if the parent has restarted.
            states.computeIfAbsent(group, _ -> new CompletableFuture<>()).obtrudeValue(committed.withState(handover));
        }
    }
}
