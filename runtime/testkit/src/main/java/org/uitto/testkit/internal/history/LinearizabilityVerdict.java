package org.uitto.testkit.internal.history;

import java.util.List;

/** The result of a {@link LinearizabilityChecker}. */
public sealed interface LinearizabilityVerdict {
    /** Some order of the operations explains all results. */
    record Linearizable() implements LinearizabilityVerdict {}

    /**
     * No order of the operations explains all results.
     *
     * @param part the part of the model that is not linearizable, such as a key
     * @param explained the longest valid order that was found, each operation with its result
     * @param stuck the candidates for the next operation, none of which is possible
     */
    record Violation(Object part, List<String> explained, List<String> stuck) implements LinearizabilityVerdict {
        public Violation {
            explained = List.copyOf(explained);
            stuck = List.copyOf(stuck);
        }
    }

    /**
     * The search reached its step limit.
     *
     * @param part the part of the model that is undecided
     * @param stepCount the number of steps taken
     */
    record Undecided(Object part, long stepCount) implements LinearizabilityVerdict {}

    /** Returns whether the history is known to be linearizable. */
    default boolean isLinearizable() {
        return this instanceof Linearizable;
    }
}
