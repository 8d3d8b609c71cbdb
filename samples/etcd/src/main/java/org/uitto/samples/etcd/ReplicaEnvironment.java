package org.uitto.samples.etcd;

import java.util.function.LongConsumer;
import java.util.function.LongSupplier;

/**
 * The connections of a {@link RevisionedStore} to the node that runs it.
 *
 * @param monotonicMillis the clock for leases
 * @param onFloor receives the revision at which the current history started; see {@link PostRestoreRevisionCalculator}
 */
record ReplicaEnvironment(LongSupplier monotonicMillis, LongConsumer onFloor) {
    /** For a store without a node, as in a simulation: every tick counts as punctual. */
    static final ReplicaEnvironment NONE = new ReplicaEnvironment(() -> 0, _ -> {});
}
