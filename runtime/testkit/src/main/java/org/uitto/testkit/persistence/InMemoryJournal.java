package org.uitto.testkit.persistence;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.uitto.replicated.internal.codec.NumberedEvent;

/** The stored data of one behavior: an optional initial state, and the events after it. Thread-safe. */
final class InMemoryJournal {
    private final @Nullable Object snapshot;
    private final List<NumberedEvent> events = new ArrayList<>();

    /** @param snapshot the stored form of the state before the first event; null for the empty state */
    InMemoryJournal(@Nullable Object snapshot) {
        this.snapshot = snapshot;
    }

    @Nullable
    Object snapshot() {
        return snapshot;
    }

    synchronized List<NumberedEvent> events() {
        return List.copyOf(events);
    }

    synchronized void append(List<NumberedEvent> more) {
        events.addAll(more);
    }
}
