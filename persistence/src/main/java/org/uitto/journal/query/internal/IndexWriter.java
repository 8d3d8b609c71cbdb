package org.uitto.journal.query.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.segment.EventWrite;

/** Appends entries to one generation of the event index, many pages with one fsync. Blocks. Not thread-safe. */
final class IndexWriter {
    private static final int PAGES_PER_COMMIT = 64;

    private final JournalAccess journal;
    private final String indexId;
    private EntryBuffer page = new EntryBuffer();
    private List<EventWrite> pages = new ArrayList<>();
    private long entryCount;

    IndexWriter(JournalAccess journal, String indexId) {
        this.journal = journal;
        this.indexId = indexId;
    }

    /** Adds an entry with a higher offset than the previous one. */
    void add(IndexEntry entry) {
        // The sequence numbers of a record span at most an int.
        boolean isInRange = page.entries().isEmpty()
                || entry.offset() - page.entries().getFirst().offset() < Integer.MAX_VALUE;
        if (!isInRange || !page.offer(entry)) {
            closePage();
            page.offer(entry);
        }
        entryCount++;
        if (pages.size() >= PAGES_PER_COMMIT) {
            commit();
        }
    }

    /** Makes all entries durable, and returns their number. */
    long finish() {
        if (!page.entries().isEmpty()) {
            closePage();
            commit();
        }
        return entryCount;
    }

    private void closePage() {
        pages.add(IndexPage.encode(indexId, page.entries()));
        page = new EntryBuffer();
    }

    private void commit() {
        List<EventWrite> writes = pages;
        pages = new ArrayList<>();
        journal.write(indexId, store -> {
                    Optional<? extends Exception> refused = Optional.empty();
                    for (int i = 0; i < writes.size() && refused.isEmpty(); i++) {
                        refused = store.append(writes.get(i));
                    }
                    return refused;
                })
                .join();
    }
}
