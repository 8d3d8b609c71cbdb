package org.uitto.laboratory.nemesis;

import java.util.List;

/**
 * A fault that has been injected.
 *
 * @param nemesis its kind
 * @param description the fault and its targets, for a report
 * @param nodes the affected nodes
 * @param undo ends the fault; restarting nodes that have exited may be left to the caller
 */
public record ActiveFault(Nemesis nemesis, String description, List<String> nodes, Undo undo) {
    /** Ends a fault. */
    @FunctionalInterface
    public interface Undo {
        /** Called once. */
        void run() throws InterruptedException;
    }

    public ActiveFault {
        nodes = List.copyOf(nodes);
    }
}
