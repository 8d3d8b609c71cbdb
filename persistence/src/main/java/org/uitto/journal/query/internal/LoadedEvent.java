package org.uitto.journal.query.internal;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.uitto.journal.EncodedEvent;
import org.uitto.journal.segment.StoredEvents;

/**
 * An event or a durable state that was read from the disk and is still serialized.
 *
 * @param offset its position in the query's {@link Feed}
 */
record LoadedEvent(long offset, String persistenceId, EncodedEvent encoded) {
    /** Decodes the events of an atomic write from a copy of its bytes, so that they outlive the read buffer. */
    static List<EncodedEvent> decode(String persistenceId, StoredEvents stored) {
        ByteBuffer copy = ByteBuffer.allocate(stored.payload().remaining()).put(stored.payload());
        List<EncodedEvent> events = new ArrayList<>(1);
        EncodedEvent.readAll(persistenceId, stored.firstSequenceNr(), copy.flip(), events::add);
        return events;
    }
}
