package org.uitto.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.uitto.backup.BackupSourceSelector.Source;
import org.uitto.history.EventPage;
import org.uitto.replicated.internal.events.RetainedPartPage;

/** Copies the events that a group keeps from before its snapshot into a backup. What one replica lacks is taken from another. Blocks its thread. */
final class EventHistoryCopier {
    /** Reads the event history of one replica. */
    interface Replicas {
        /** Returns the replica's page from {@code index} on, or its oldest later one; empty if it keeps no events. */
        Optional<EventPage> read(Source replica, long index) throws IOException;
    }

    /** Receives the pages, in order. */
    interface Target {
        void add(EventPage page) throws IOException;
    }

    private final Replicas replicas;

    /** The replica that had the last page comes first. */
    private final List<Source> sources;

    EventHistoryCopier(Replicas replicas, List<Source> sources) {
        this.replicas = replicas;
        this.sources = new ArrayList<>(sources);
    }

    /** Copies all events that any replica has from {@code firstIndex} to {@code lastIndex}, inclusive. */
    void copy(long firstIndex, long lastIndex, Target target) throws IOException {
        long next = firstIndex;
        while (next <= lastIndex) {
            Optional<EventPage> oldest = oldestFrom(next).filter(page -> page.firstIndex() <= lastIndex);
            if (oldest.isEmpty()) {
                return;
            }
            EventPage page = RetainedPartPage.upTo(oldest.get(), lastIndex);
            target.add(page.withoutBefore(next));
            next = page.lastIndex() + 1;
        }
    }

    private Optional<EventPage> oldestFrom(long index) throws IOException {
        Optional<EventPage> oldest = Optional.empty();
        for (int i = 0; i < sources.size(); i++) {
            Optional<EventPage> page = replicas.read(sources.get(i), index).filter(found -> found.lastIndex() >= index);
            if (page.isPresent() && page.get().firstIndex() <= index) {
                sources.add(0, sources.remove(i));
                return page;
            } else if (page.isPresent()
                    && (oldest.isEmpty()
                            || page.get().firstIndex() < oldest.get().firstIndex())) {
                oldest = page;
            }
        }
        return oldest;
    }
}
