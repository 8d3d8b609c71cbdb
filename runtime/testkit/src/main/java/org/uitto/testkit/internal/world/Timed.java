package org.uitto.testkit.internal.world;

/** A task that is scheduled at a virtual time, and can be cancelled. */
public interface Timed {
    /** Cancels the task, and returns true if it had neither run nor been cancelled before. */
    boolean cancel();

    /** Returns whether the task was cancelled. */
    boolean isCancelled();
}
