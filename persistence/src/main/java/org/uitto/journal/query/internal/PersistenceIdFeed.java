package org.uitto.journal.query.internal;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.ReservedIds;

/** The application's persistence ids, each once, for a live query. A position is a number of ids. */
final class PersistenceIdFeed implements Feed<String> {
    private final QueryContext context;
    private final JournalAccess journal;
    private final ChangeTracker tracker;
    private final Set<String> seen = new HashSet<>();
    private final List<String> ids = new ArrayList<>();

    PersistenceIdFeed(QueryContext context, JournalAccess journal) {
        this.context = context;
        this.journal = journal;
        this.tracker = new ChangeTracker(journal, ReservedIds::isApplicationEvents);
    }

    @Override
    public CompletionStage<Long> end() {
        return context.blocking(() -> {
            for (String id : tracker.take().highest().keySet()) {
                if (seen.add(id)) {
                    ids.add(id);
                }
            }
            return (long) ids.size();
        });
    }

    @Override
    public Batch<String> read(long after, long end) {
        return new Batch<>(List.copyOf(ids.subList((int) after, (int) end)), end);
    }

    @Override
    public Runnable subscribe(Runnable listener) {
        tracker.subscribe(listener);
        return journal.listeners().add(tracker);
    }
}
