package org.uitto.history;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;

/** A notice from a {@link HistoryStore} to its owner. */
public sealed interface HistoryNotice extends NoSerializationVerificationNeeded {
    /**
     * The store is ready to add pages.
     *
     * @param lastIndex the last index of the stored pages; 0 if there are none
     */
    record Opened(long lastIndex) implements HistoryNotice {}

    /** A page that ends at {@code lastIndex} is durable. */
    record Added(long lastIndex) implements HistoryNotice {}
}
