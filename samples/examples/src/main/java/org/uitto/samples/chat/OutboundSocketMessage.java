package org.uitto.samples.chat;

import org.apache.pekko.actor.NoSerializationVerificationNeeded;

/** An element of the outbound stream to a browser. */
sealed interface OutboundSocketMessage extends NoSerializationVerificationNeeded {
    /** A message, as JSON. */
    record Text(String json) implements OutboundSocketMessage {}

    /** Closes the connection normally (code 1000) after the preceding messages. */
    record End() implements OutboundSocketMessage {}

    /** Aborts the connection (code 1011) because the browser has stopped reading. */
    record Abort(String reason) implements OutboundSocketMessage {}
}
