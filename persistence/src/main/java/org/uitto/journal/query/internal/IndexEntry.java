package org.uitto.journal.query.internal;

import java.util.Set;
import org.uitto.journal.segment.RecordLocation;

/**
 * The offset of an event or a durable state.
 *
 * @param offset 1-based
 * @param location where its atomic write was when it was indexed
 */
record IndexEntry(long offset, String persistenceId, long sequenceNr, Set<String> tags, RecordLocation location) {
    /** Returns whether both entries are of one atomic write. */
    boolean isInWriteOf(IndexEntry other) {
        return location.equals(other.location) && persistenceId.equals(other.persistenceId);
    }
}
