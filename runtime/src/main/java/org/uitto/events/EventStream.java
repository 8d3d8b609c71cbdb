package org.uitto.events;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.history.EventPage;
import org.uitto.replicated.internal.EventPages;
import org.uitto.replicated.internal.EventReader;

/** One run of a stream: asks for a page when the events of the one before have been taken. */
final class EventStream {
    private final String name;
    private final EventOffset after;
    private final EventPages pages;
    private final EventReader reader;

    private EventStream(ActorSystem<?> system, Function<String, EventPages> groups, String name, EventOffset after) {
        this.name = name;
        this.after = after;
        this.pages = groups.apply(name);
        this.reader = new EventReader(system);
    }

    /** Where to go on, and whether the log is known to reach so far. */
    private record Position(long next, boolean isChecked) {}

    static Source<EventEnvelope<Object>, NotUsed> live(
            ActorSystem<?> system, Function<String, EventPages> groups, String name, EventOffset after) {
        return Source.lazySource(() -> new EventStream(system, groups, name, after).upTo(Long.MAX_VALUE))
                .mapMaterializedValue(started -> NotUsed.getInstance());
    }

    static Source<EventEnvelope<Object>, NotUsed> current(
            ActorSystem<?> system, Function<String, EventPages> groups, String name, EventOffset after) {
        return Source.lazySource(() -> {
                    EventStream stream = new EventStream(system, groups, name, after);
                    return Source.completionStageSource(
                            stream.pages.committedIndex().thenApply(stream::upTo));
                })
                .mapMaterializedValue(started -> NotUsed.getInstance());
    }

    private Source<EventEnvelope<Object>, NotUsed> upTo(long lastIndex) {
        if (after.index() > lastIndex) {
            return Source.failed(beyond(lastIndex));
        }
        return Source.unfoldAsync(new Position(after.nextIndex(), false), at -> step(at, lastIndex))
                .mapConcat(this::envelopes)
                .takeWhile(envelope -> envelope.offset().index() <= lastIndex);
    }

    private CompletionStage<Optional<Pair<Position, Pair<Long, EventPage>>>> step(Position at, long lastIndex) {
        if (at.next() > lastIndex) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return pages.from(at.next()).thenCompose(page -> {
            if (page.firstIndex() > at.next()) {
                throw new EventsGoneException(
                        name, new EventOffset(at.next() - 1, 0), new EventOffset(page.firstIndex() - 1, 0));
            }
            boolean isEnd = page.lastIndex() < at.next();
            Position next = new Position(Math.max(at.next(), page.lastIndex() + 1), true);
            return (isEnd && !at.isChecked() ? checked() : CompletableFuture.completedFuture(next))
                    .thenApply(done -> Optional.of(Pair.create(next, Pair.create(at.next(), page))));
        });
    }

    /** Else an offset of a group that was given up would wait for ever. If nobody leads, that is no reason not to wait. */
    private CompletionStage<?> checked() {
        return pages.committedIndex()
                .handle((committed, failure) -> failure == null ? committed : Long.MAX_VALUE)
                .thenApply(committed -> {
                    if (after.index() > committed) {
                        throw beyond(committed);
                    }
                    return committed;
                });
    }

    private IllegalArgumentException beyond(long committed) {
        return new IllegalArgumentException("Offset " + after + " is none of " + name + ", whose log ends at "
                + committed + ". Is it of another group, or of one of this name that was given up?");
    }

    private List<EventEnvelope<Object>> envelopes(Pair<Long, EventPage> page) {
        List<EventEnvelope<Object>> envelopes = new ArrayList<>();
        for (EventReader.Persisted persisted : reader.read(page.second(), page.first())) {
            int count = persisted.events().size();
            for (int part = 1; part <= count; part++) {
                EventOffset offset = new EventOffset(persisted.index(), part == count ? 0 : part);
                if (offset.compareTo(after) > 0) {
                    Object event = persisted.events().get(part - 1);
                    envelopes.add(new EventEnvelope<>(offset, persisted.timeMillis(), event));
                }
            }
        }
        return envelopes;
    }
}
