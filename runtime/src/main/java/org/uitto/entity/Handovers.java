package org.uitto.entity;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Passes the moved entities of one type from a parent's replica to the new group's replica on the same node. Thread-safe. */
final class Handovers {
    /** By the number of the new group. An entry outlives restarts of both replicas. */
    private final Map<Integer, CompletableFuture<Entities>> states = new HashMap<>();

    /** The number of the new group that each parent offers a handover to. */
    private final Map<Integer, Integer> offers = new HashMap<>();

    /** Returns the initial state of a new group. It never completes if the parent has no replica here that has the state. */
    synchronized CompletionStage<Entities> initialStateOf(int group) {
        return states.computeIfAbsent(group, number -> new CompletableFuture<>());
    }

    /** Forgets the initial state of a group whose split has ended. A parent that this node has left never releases it. */
    synchronized void forget(int group) {
        states.remove(group);
    }

    /** Offers the handover in the committed state of a group, and forgets an earlier one that it has released. */
    synchronized void update(Entities parent) {
        int number = SplitHandler.rangeOf(parent).number();
        Entities handover = parent.splitState().handover();
        Integer group = handover == null ? null : SplitHandler.rangeOf(handover).number();
        Integer earlier = group == null ? offers.remove(number) : offers.put(number, group);
        if (earlier != null && !earlier.equals(group)) {
            states.remove(earlier);
        }
        if (handover != null) {
            states.computeIfAbsent(group, unused -> new CompletableFuture<>()).complete(handover);
        }
    }
}
