package org.uitto.journal;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.journal.segment.SegmentStore;

/**
 * Notifies queries of a journal's writes, after the fsync and before the acknowledgement. Listeners are called on the
 * writer thread; they must be fast and must not throw. Thread-safe.
 */
@InternalApi
public final class CommitListeners {
    private final Set<Listener> listeners = ConcurrentHashMap.newKeySet();
    private final Map<String, Set<Runnable>> byPersistenceId = new ConcurrentHashMap<>();

    /** A listener for the writes of all persistence ids. */
    public interface Listener {
        /** Receives the persistence ids of one group commit, including those whose writes were refused. */
        void onCommitted(SegmentStore store, Set<String> persistenceIds);

        /** Signals that the journal was opened or reopened, which may reveal writes that were never acknowledged. */
        void onOpened();
    }

    CommitListeners() {}

    /** Adds a listener, and returns an action that removes it. */
    public Runnable add(Listener listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Runs {@code listener} whenever {@code persistenceId} may have new events. Returns an action that removes it. */
    public Runnable add(String persistenceId, Runnable listener) {
        byPersistenceId.compute(persistenceId, (_, before) -> {
            Set<Runnable> after = before == null ? ConcurrentHashMap.newKeySet() : before;
            after.add(listener);
            return after;
        });
        return () -> byPersistenceId.computeIfPresent(persistenceId, (_, remaining) -> {
            remaining.remove(listener);
            return remaining.isEmpty() ? null : remaining;
        });
    }

    void onCommitted(SegmentStore store, List<JournalRequest> group) {
        if (listeners.isEmpty() && byPersistenceId.isEmpty()) {
            return;
        }
        Set<String> ids = new HashSet<>();
        group.forEach(request -> request.addWrittenIds(ids));
        listeners.forEach(listener -> listener.onCommitted(store, ids));
        ids.forEach(id -> byPersistenceId.getOrDefault(id, Set.of()).forEach(Runnable::run));
    }

    void onOpened() {
        listeners.forEach(Listener::onOpened);
        byPersistenceId.values().forEach(each -> each.forEach(Runnable::run));
    }
}
