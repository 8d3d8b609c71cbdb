package org.uitto.testkit.internal.world;

import java.util.ArrayList;
import java.util.List;

/** One run of a node, from its start to its crash. It owns the node's actors, timers and tasks. */
final class SimulatedNodeIncarnation {
    private final SimulatedNode node;
    private final int number;
    private final List<Runnable> held = new ArrayList<>();
    private boolean dead;

    SimulatedNodeIncarnation(SimulatedNode node, int number) {
        this.node = node;
        this.number = number;
    }

    SimulatedNode node() {
        return node;
    }

    /** Returns the name of this incarnation's root actor. */
    String actorName() {
        return node.id() + "-" + number;
    }

    boolean isDead() {
        return dead;
    }

    boolean isPaused() {
        return !dead && node.isPaused();
    }

    void die() {
        dead = true;
    }

    /** Defers a mailbox run or a timer until the node resumes. */
    void hold(Runnable task) {
        held.add(task);
    }

    /** Removes and returns the deferred tasks, oldest first. */
    List<Runnable> release() {
        List<Runnable> released = List.copyOf(held);
        held.clear();
        return released;
    }
}
