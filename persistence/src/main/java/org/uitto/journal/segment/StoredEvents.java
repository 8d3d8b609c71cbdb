package org.uitto.journal.segment;

import java.nio.ByteBuffer;
import org.apache.pekko.annotation.InternalApi;

/**
 * A stored atomic write.
 *
 * @param firstSequenceNr the sequence number of its first event
 * @param lastSequenceNr the sequence number of its last event, inclusive
 * @param payload the bytes that were written; valid until the {@link Replay} advances
 */
@InternalApi
public record StoredEvents(long firstSequenceNr, long lastSequenceNr, ByteBuffer payload) {}
