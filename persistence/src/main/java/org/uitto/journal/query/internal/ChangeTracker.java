package org.uitto.journal.query.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.uitto.journal.CommitListeners;
import org.uitto.journal.JournalAccess;
import org.uitto.journal.segment.SegmentStore;

/** Collects the persistence ids that were written, once it is added to the journal's listeners. Thread-safe. */
final class ChangeTracker implements CommitListeners.Listener {
    private final JournalAccess journal;
    private final Predicate<String> isTracked;
    private final Set<Runnable> subscribers = ConcurrentHashMap.newKeySet();

    /** Guarded by this. Always holds whole group commits, so that no write is taken before an earlier one. */
    private Map<String, Long> pending = new HashMap<>();

    /** Guarded by this. Whether writes may be missing from {@link #pending}. */
    private boolean isReset = true;

    /**
     * The persistence ids that were written.
     *
     * @param highest the highest sequence number of each
     * @param isReset whether these are all tracked ids, rather than those written since the previous {@link #take}
     */
    record Changes(SegmentStore store, Map<String, Long> highest, boolean isReset) {}

    ChangeTracker(JournalAccess journal, Predicate<String> isTracked) {
        this.journal = journal;
        this.isTracked = isTracked;
    }

    /** Runs {@code subscriber} whenever there are changes. Returns an action that ends the subscription. */
    Runnable subscribe(Runnable subscriber) {
        subscribers.add(subscriber);
        return () -> subscribers.remove(subscriber);
    }

    /** Returns the changes since the previous call. Blocks. One call runs at a time. */
    Changes take() {
        SegmentStore store = journal.store().join();
        synchronized (this) {
            if (!isReset) {
                Changes changes = new Changes(store, pending, false);
                pending = new HashMap<>();
                return changes;
            }
        }
        Map<String, Long> all = new HashMap<>();
        return new Changes(journal.run(current -> listAll(current, all)).join(), all, true);
    }

    /** Runs on the writer thread, where no commit is in progress. */
    private synchronized Optional<Exception> listAll(SegmentStore store, Map<String, Long> all) {
        store.forEachPersistenceId((persistenceId, highest) -> {
            if (isTracked.test(persistenceId)) {
                all.put(persistenceId, highest);
            }
        });
        pending.clear();
        isReset = false;
        return Optional.empty();
    }

    /** Makes the next {@link #take} return all tracked ids. */
    synchronized void reset() {
        isReset = true;
    }

    @Override
    public void onCommitted(SegmentStore store, Set<String> persistenceIds) {
        boolean hasChanged = false;
        synchronized (this) {
            for (String persistenceId : persistenceIds) {
                long highest = isTracked.test(persistenceId) ? store.storedSequenceNr(persistenceId) : 0;
                if (highest > 0) {
                    pending.put(persistenceId, highest);
                    hasChanged = true;
                }
            }
        }
        if (hasChanged) {
            subscribers.forEach(Runnable::run);
        }
    }

    @Override
    public void onOpened() {
        reset();
        subscribers.forEach(Runnable::run);
    }
}
