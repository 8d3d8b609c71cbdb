package org.uitto.history;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.annotation.InternalApi;

/** A notice from a {@link HistoryStore} to its owner. */
@InternalApi
public sealed interface HistoryNotice extends NoSerializationVerificationNeeded {
    /** Returns the last index of the stored pages; 0 if there are none. */
    long lastIndex();

    /**
     * The store is ready to add pages.
     *
     * @param lastIndex the last index of the stored pages; 0 if there are none
     */
    record Opened(long lastIndex) implements HistoryNotice {}

    /** A page that ends at {@code lastIndex} is durable. */
    record Added(long lastIndex) implements HistoryNotice {}
}
