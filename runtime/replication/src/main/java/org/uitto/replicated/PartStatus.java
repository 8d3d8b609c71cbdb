package org.uitto.replicated;

import java.util.Optional;

/**
 * The status of one entity type in one replica of a shared log.
 *
 * @param group the name that the type's group would have on its own, such as {@code entities-Order}
 * @param problem why the type is suspended or has failed, and what to do
 */
public record PartStatus(String group, State state, Optional<String> problem) {
    /** The state of a type on a node. */
    public enum State {
        /** The node is to run the type in this log, which has not added it yet. */
        PLANNED,
        /** The node is loading the type's data. */
        STARTING,
        /** The node applies the type's events, and can serve its requests. */
        RUNNING,
        /** The application on this node has not initialized the type. The node keeps its data unread. */
        SUSPENDED,
        /** The application on this node cannot read the type's data, which is kept. */
        FAILED
    }

    /** Returns whether the log has the type's data. */
    public boolean isInLog() {
        return state != State.PLANNED;
    }
}
