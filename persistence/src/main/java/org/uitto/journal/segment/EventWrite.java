package org.uitto.journal.segment;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * An atomic write: consecutive events of one persistence id, of which either all or none are stored.
 *
 * @param persistenceId the persistence id of the events
 * @param firstSequenceNr the sequence number of the first event; at least 1
 * @param lastSequenceNr the sequence number of the last event, inclusive
 * @param payload the encoded events, opaque to the store, as chunks to be concatenated; must not be modified afterwards
 */
@InternalApi
public record EventWrite(String persistenceId, long firstSequenceNr, long lastSequenceNr, List<byte[]> payload) {
    public EventWrite {
        if (firstSequenceNr < 1
                || lastSequenceNr < firstSequenceNr
                || lastSequenceNr - firstSequenceNr > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("Sequence numbers " + firstSequenceNr + " to " + lastSequenceNr
                    + " of persistence id \"" + persistenceId + "\" are not a valid range for an atomic write");
        }
    }

    long payloadBytes() {
        long bytes = 0;
        for (byte[] chunk : payload) {
            bytes += chunk.length;
        }
        return bytes;
    }
}
