package org.uitto.journal.query.internal;

import java.util.ArrayList;
import java.util.List;

/** Collects the index entries of one page or batch, up to the limits in {@link Feed}. Not thread-safe. */
final class EntryBuffer {
    private final List<IndexEntry> entries = new ArrayList<>();
    private long recordBytes;

    /** Adds an entry, unless the buffer is full and the entry starts another atomic write. Returns whether it was added. */
    boolean offer(IndexEntry entry) {
        if (entries.isEmpty() || !entry.isInWriteOf(entries.getLast())) {
            if (entries.size() >= Feed.BATCH_EVENTS || recordBytes >= Feed.BATCH_BYTES) {
                return false;
            }
            recordBytes += entry.location().length();
        }
        return entries.add(entry);
    }

    List<IndexEntry> entries() {
        return entries;
    }
}
