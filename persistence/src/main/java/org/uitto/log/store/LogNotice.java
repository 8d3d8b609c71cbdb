package org.uitto.log.store;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.LogPosition;
import org.uitto.log.StorageRecord;
import org.uitto.log.TermAndVote;
import org.uitto.log.internal.InMemoryLog;
import org.uitto.log.internal.NodeIncarnation;

/** A notice from a {@link LogStore} to the actor that owns the log. */
@InternalApi
public sealed interface LogNotice extends NoSerializationVerificationNeeded {
    /**
     * The first notice after a start, with the recovered state.
     *
     * @param log the log; the store keeps no reference to it
     * @param start the current incarnation, which is already durable
     */
    record Recovered(InMemoryLog log, TermAndVote saved, StorageRecord storage, NodeIncarnation start)
            implements LogNotice {}

    /**
     * All writes up to {@code writeNumber} are durable.
     *
     * @param writeNumber the number of the newest durable {@link LogStore.Write}
     * @param last the last position of the durable log
     * @param saved the durable term and vote
     */
    record Persisted(long writeNumber, LogPosition last, TermAndVote saved) implements LogNotice {}

    /**
     * The log can no longer be read or written, and writes that were not reported durable have an unknown outcome. This
     * is the last notice.
     *
     * @param reason the failure, its location and the remedy, for the operator
     * @param damaged whether only this log is corrupt, while the journal still serves others
     */
    record LogFailed(String reason, Throwable cause, boolean damaged) implements LogNotice {}
}
