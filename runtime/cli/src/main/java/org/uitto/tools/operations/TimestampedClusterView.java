package org.uitto.tools.operations;

import java.util.Map;
import org.uitto.tools.operations.ClusterView.Replica;

/**
 * A view of a cluster, with the time of each node's reply.
 *
 * @param nanos the {@link System#nanoTime} of each reply, by address
 */
record TimestampedClusterView(ClusterView view, Map<String, Long> nanos) {
    /** Returns the time at which the status of {@code replica} was received. */
    long nanosOf(Replica replica) {
        return nanos.getOrDefault(replica.contact(), 0L);
    }
}
