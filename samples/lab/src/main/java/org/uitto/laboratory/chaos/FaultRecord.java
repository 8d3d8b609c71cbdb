package org.uitto.laboratory.chaos;

import org.uitto.laboratory.nemesis.Nemesis;

/**
 * An injected fault. Times are relative to the start of the run.
 *
 * @param beginNanos when it was injected
 * @param endNanos when it was undone
 * @param healthyNanos when all nodes were healthy again
 */
record FaultRecord(Nemesis nemesis, String description, long beginNanos, long endNanos, long healthyNanos) {

    /** Returns the time until all nodes were healthy again, in seconds. */
    double recoverySeconds() {
        return (healthyNanos - endNanos) / 1e9;
    }
}
