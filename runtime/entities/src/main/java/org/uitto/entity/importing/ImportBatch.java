package org.uitto.entity.importing;

import java.util.List;
import org.uitto.entity.OldEvent;

/**
 * The imported events that are sent to an entity in one command.
 *
 * @param after the sequence number of the event before them
 * @param isEnd whether the journal has no more events; the batch may be empty then
 */
record ImportBatch(long after, List<OldEvent> events, boolean isEnd) {
    /** Returns the entity's import offset after this batch. */
    long upTo() {
        return events.isEmpty() ? after : events.getLast().number();
    }
}
