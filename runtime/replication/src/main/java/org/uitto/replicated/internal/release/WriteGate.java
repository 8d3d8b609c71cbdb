package org.uitto.replicated.internal.release;

import java.util.List;
import java.util.function.Supplier;

/** Decides whether a leader may log the events of a command now. Called on the replica's thread. */
@FunctionalInterface
public interface WriteGate {
    /**
     * Returns false if the voters must be asked first. The leader then discards its decision.
     *
     * @param hold called in that case. It makes the command wait, and returns the task that lets it be handled again
     */
    boolean admits(List<?> events, Supplier<Runnable> hold);
}
