package org.uitto.core;

import org.apache.pekko.annotation.InternalApi;

/**
 * The timeouts and size limits of the Raft rules.
 *
 * @param electionTimeoutMinNanos how long a follower refuses votes after contact with its leader (thesis §4.2.3)
 * @param electionTimeoutMaxNanos how long a leader continues without replies from a quorum (thesis §6.2)
 * @param resendNanos how long a leader waits for a reply before it resends entries
 * @param maxAppendBytes the maximum size of the entries in one AppendEntries, unless a single entry is larger
 * @param maxInFlightMessages the maximum number of AppendEntries with entries in flight to one follower
 * @param maxInFlightBytes the maximum size of the entries in flight to one follower
 * @param retainedLogBytes the size of the entries that are kept for lagging followers although a snapshot covers them
 * @param leaseNanos the duration of the leader lease, from the sending of a round that a quorum has acknowledged
 *     (thesis §6.4.1): the minimum election timeout less the possible clock drift; 0 disables leases
 * @param compactsFirstEntry whether any snapshot compacts the first entry, because the log alone does not determine the
 *     state, and so a new member needs a snapshot
 */
@InternalApi
public record ProtocolLimits(
        long electionTimeoutMinNanos,
        long electionTimeoutMaxNanos,
        long resendNanos,
        long maxAppendBytes,
        int maxInFlightMessages,
        long maxInFlightBytes,
        long retainedLogBytes,
        long leaseNanos,
        boolean compactsFirstEntry) {}
