package org.uitto.entity.importing;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.NotUsed;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.stream.javadsl.Source;

/** An in-memory read journal for Pekko Persistence Query, which the test fills. */
final class FakeReadJournal implements CurrentPersistenceIdsQuery, CurrentEventsByPersistenceIdQuery {
    private static final Map<String, FakeReadJournal> ALL = new ConcurrentHashMap<>();
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String name = "book-" + COUNT.incrementAndGet();

    /** Events by persistence id and sequence number. An event adapter may have split one event into several. */
    private final Map<String, NavigableMap<Long, List<?>>> histories = new ConcurrentSkipListMap<>();

    /** Reading fails after the first part of the event with this sequence number, for any persistence id. */
    private volatile long unreadable = Long.MAX_VALUE;

    private final Set<String> hidden = ConcurrentHashMap.newKeySet();

    FakeReadJournal() {
        ALL.put(name, this);
    }

    static FakeReadJournal named(String name) {
        return Objects.requireNonNull(ALL.get(name));
    }

    /** Returns the settings with which the plugin {@code old-book} reads this journal. */
    Config settings() {
        return ConfigFactory.parseString(
                "old-book { class = \"%s\", name = %s }".formatted(FakeReadJournalProvider.class.getName(), name));
    }

    /** Appends events. */
    void write(String persistenceId, Object... events) {
        for (Object event : events) {
            writeAsOne(persistenceId, event);
        }
    }

    /** Appends one event that an adapter expands to {@code events}. */
    void writeAsOne(String persistenceId, Object... events) {
        NavigableMap<Long, List<?>> history =
                histories.computeIfAbsent(persistenceId, _ -> new ConcurrentSkipListMap<>());
        history.put(history.isEmpty() ? 1 : history.lastKey() + 1, List.of(events));
    }

    /** Deletes the events of a persistence id up to this number. */
    void delete(String persistenceId, long upTo) {
        Objects.requireNonNull(histories.get(persistenceId)).headMap(upTo, true).clear();
    }

    /** Omits a persistence id from the list, although its events can be read. */
    void hide(String persistenceId) {
        hidden.add(persistenceId);
    }

    void failAt(long number) {
        unreadable = number;
    }

    @Override
    public Source<String, NotUsed> currentPersistenceIds() {
        return Source.from(new ArrayList<>(histories.keySet())).filterNot(hidden::contains);
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(String persistenceId, long from, long to) {
        List<EventEnvelope> events = new ArrayList<>();
        for (Map.Entry<Long, List<?>> each : Objects.requireNonNull(histories.get(persistenceId))
                .subMap(from, true, to, true)
                .entrySet()) {
            for (Object event : each.getValue()) {
                events.add(EventEnvelope.apply(Offset.noOffset(), persistenceId, each.getKey(), event, 0));
                if (each.getKey() >= unreadable) {
                    return Source.from(events)
                            .concatLazy(Source.lazySource(
                                    () -> Source.failed(new IllegalStateException("The disk makes noises"))));
                }
            }
        }
        return Source.from(events);
    }
}
