package org.uitto.tools.operations;

import java.util.Map;
import org.uitto.tools.operations.ClusterView.Replica;

/**
 * A cluster, and when its nodes said how they stand.
 *
 * @param nanos when each node answered, by its contact, as {@link System#nanoTime} tells
 */
record ClusterSample(ClusterView view, Map<String, Long> nanos) {
    /** When {@code replica}, which is of this look, said how it stands. */
    long nanosOf(Replica replica) {
        return nanos.getOrDefault(replica.contact(), 0L);
    }
}
