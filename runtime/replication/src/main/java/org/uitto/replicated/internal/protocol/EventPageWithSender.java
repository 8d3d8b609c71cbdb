package org.uitto.replicated.internal.protocol;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.util.ByteString;
import org.uitto.history.EventPage;

/**
 * A page of events together with its origin: the reply to a {@link ReplicaInput.GetEvents} that asks for both.
 *
 * @param versionsHash identifies the class versions that the sender has recorded; 0 if there are none, or the reader has not asked
 * @param versions empty without {@link VersionRequest#CONTENT}
 */
public record EventPageWithSender(EventPage page, EventPageSenderInfo origin, long versionsHash, ByteString versions)
        implements NoSerializationVerificationNeeded {
    public EventPageWithSender(EventPage page, EventPageSenderInfo origin) {
        this(page, origin, 0, ByteString.emptyByteString());
    }

    /**
     * Converts a reply, which is a plain page if the request or the replica is as in Uitto 0.2.
     *
     * @throws ReplicaFailedException if the reply is an error
     */
    public static EventPageWithSender of(Object reply) {
        if (reply instanceof StatusReply<?> error) {
            throw new ReplicaFailedException(String.valueOf(error.getError().getMessage()));
        }
        return reply instanceof EventPageWithSender sourced
                ? sourced
                : new EventPageWithSender((EventPage) reply, EventPageSenderInfo.UNKNOWN);
    }

    /** A replica has failed to build the requested page. The message is its reason. */
    public static final class ReplicaFailedException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        ReplicaFailedException(String reason) {
            super(reason);
        }
    }
}
