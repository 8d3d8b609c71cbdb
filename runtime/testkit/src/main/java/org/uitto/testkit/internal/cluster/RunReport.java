package org.uitto.testkit.internal.cluster;

import java.util.Map;
import org.uitto.testkit.internal.invariants.Coverage;

/**
 * The statistics of a run.
 *
 * @param traceHash a hash of all events, in order; equal runs have equal hashes
 * @param virtualNanos the duration in virtual time
 * @param leaderCount the number of terms that had a leader
 * @param committedCount the number of committed entries
 * @param compactionCount how often a log was compacted after a snapshot
 * @param installationCount how often a node installed a snapshot from its leader
 * @param reconfigurationCount the number of committed configurations
 * @param operationCount the number of client operations, including those with an unknown outcome
 * @param undecided whether the linearizability check reached its step limit
 * @param faults the number of injected faults of each kind
 * @param messages the number of messages with each delivery outcome
 * @param coverage the coverage of the run
 */
public record RunReport(
        long seed,
        long traceHash,
        long steps,
        long virtualNanos,
        int nodeCount,
        int leaderCount,
        int committedCount,
        int compactionCount,
        int installationCount,
        int reconfigurationCount,
        int operationCount,
        boolean undecided,
        Map<String, Integer> faults,
        Map<String, Long> messages,
        Coverage coverage) {}
