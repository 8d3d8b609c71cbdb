package org.uitto.log.store;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.log.LogPosition;
import org.uitto.log.internal.LogWindow;
import org.uitto.log.internal.NodeIncarnation;
import org.uitto.log.internal.StorageRecord;
import org.uitto.log.internal.TermAndVote;

/** What a {@link LogStore} tells the actor that owns the log. */
@InternalApi
public sealed interface LogNotice extends NoSerializationVerificationNeeded {
    /**
     * The first notice of a start: all that was ever made durable.
     *
     * @param log handed over: the store keeps no reference to it
     * @param start names this start, already durable
     */
    record Recovered(LogWindow log, TermAndVote saved, StorageRecord storage, NodeIncarnation start)
            implements LogNotice {}

    /**
     * Every write up to a number is durable.
     *
     * @param writeNumber the number of the newest durable {@link LogStore.Write}
     * @param last the position that the durable log ends with
     * @param saved the durable term and vote
     */
    record Persisted(long writeNumber, LogPosition last, TermAndVote saved) implements LogNotice {}

    /**
     * The log can't be read or written any more; what was not reported durable may or may not be. The last notice.
     *
     * @param reason what failed, where, and what to do, for the operator
     * @param damaged whether it is this very log that is damaged, while the journal goes on with others
     */
    record LogFailed(String reason, Throwable cause, boolean damaged) implements LogNotice {}
}
