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

/** A journal in memory as Pekko Persistence Query reads one, with what a test has written into it. */
final class OldBook implements CurrentPersistenceIdsQuery, CurrentEventsByPersistenceIdQuery {
    private static final Map<String, OldBook> ALL = new ConcurrentHashMap<>();
    private static final AtomicInteger COUNT = new AtomicInteger();

    private final String name = "book-" + COUNT.incrementAndGet();

    /** By persistence id and number; an event adapter may have made several of one. */
    private final Map<String, NavigableMap<Long, List<?>>> histories = new ConcurrentSkipListMap<>();

    /** Behind the first part of the event with this number reading fails, of whatever history. */
    private volatile long unreadable = Long.MAX_VALUE;

    private final Set<String> hidden = ConcurrentHashMap.newKeySet();

    OldBook() {
        ALL.put(name, this);
    }

    static OldBook named(String name) {
        return Objects.requireNonNull(ALL.get(name));
    }

    /** With these the plugin {@code old-book} reads it. */
    Config settings() {
        return ConfigFactory.parseString(
                "old-book { class = \"%s\", name = %s }".formatted(OldBookPlugin.class.getName(), name));
    }

    /** Writes events behind those that are there. */
    void write(String persistenceId, Object... events) {
        for (Object event : events) {
            writeAsOne(persistenceId, event);
        }
    }

    /** Writes an event of which an adapter makes these. */
    void writeAsOne(String persistenceId, Object... events) {
        NavigableMap<Long, List<?>> history =
                histories.computeIfAbsent(persistenceId, id -> new ConcurrentSkipListMap<>());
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
