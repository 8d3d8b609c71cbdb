package org.uitto.events;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.history.EventPage;
import org.uitto.log.Lineage;
import org.uitto.replicated.internal.events.EventPageSource;
import org.uitto.replicated.internal.events.EventReader;
import org.uitto.replicated.internal.part.Blank;

/** One materialization of a group's event stream. Requests the next page when the previous one has been consumed. */
final class GroupEventStream {
    private final String name;
    private final EventOffset after;
    private final EventPageSource pages;
    private final EventReader reader;
    private final OffsetChecker offsets;

    GroupEventStream(ActorSystem<?> system, EventPageSource pages, String name, EventOffset after) {
        this.name = name;
        this.after = after;
        this.pages = pages;
        this.reader = new EventReader(system);
        this.offsets = new OffsetChecker(name, after);
        pages.expectHistory(after.history());
        pages.importClassVersions();
    }

    /** The next index to read, and whether the start offset is known to be within the log. */
    private record Position(long next, boolean isChecked) {}

    Source<EventEnvelope<Object>, NotUsed> live() {
        return upTo(Long.MAX_VALUE);
    }

    Source<EventEnvelope<Object>, NotUsed> current() {
        return Source.completionStageSource(pages.committedIndex().thenCompose(this::checkedUpTo))
                .mapMaterializedValue(_ -> NotUsed.getInstance());
    }

    /** Returns the offset that follows the entries that are committed now. Only a page reveals its history. */
    CompletionStage<EventOffset> end() {
        return pages.committedIndex()
                .thenCompose(index -> pages.from(Math.max(1, index)).thenApply(_ -> {
                    offsets.enter(pages.origin().lineage(), index + 1);
                    return offsets.at(index);
                }));
    }

    /** A stream that has nothing to read must still notice that its offset was cut. */
    private CompletionStage<Source<EventEnvelope<Object>, NotUsed>> checkedUpTo(long lastIndex) {
        if (after.nextIndex() <= lastIndex || isBeforeEvents(after)) {
            return CompletableFuture.completedFuture(upTo(lastIndex));
        }
        return pages.from(Math.max(1, lastIndex)).thenApply(_ -> {
            offsets.enter(pages.origin().lineage(), after.nextIndex());
            return after.index() > lastIndex ? Source.failed(offsetBeyondLog(lastIndex)) : upTo(lastIndex);
        });
    }

    private static boolean isBeforeEvents(EventOffset offset) {
        return offset.index() == 0 || (offset.equals(GroupPositions.FIRST_ENTRY) && offset.history() == Lineage.NO_ID);
    }

    private Source<EventEnvelope<Object>, NotUsed> upTo(long lastIndex) {
        return Source.unfoldAsync(new Position(after.nextIndex(), false), at -> step(at, lastIndex))
                .mapConcat(this::envelopes)
                .takeWhile(envelope -> envelope.offset().index() <= lastIndex);
    }

    private CompletionStage<Optional<Pair<Position, Pair<Long, EventPage>>>> step(Position at, long lastIndex) {
        if (at.next() > lastIndex) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return pages.from(at.next()).thenCompose(page -> {
            long wanted = offsets.enter(pages.origin().lineage(), at.next());
            if (wanted < at.next()) {
                return step(new Position(wanted, at.isChecked()), lastIndex);
            } else if (page.firstIndex() > at.next()) {
                throw new EventsGoneException(
                        name, new EventOffset(at.next() - 1, 0), offsets.at(page.firstIndex() - 1));
            }
            boolean isEnd = page.lastIndex() < at.next();
            long next = Math.max(at.next(), page.lastIndex() + 1);
            return (isEnd && !at.isChecked() ? checkOffsetInLog() : CompletableFuture.completedFuture(true))
                    .thenApply(isChecked ->
                            Optional.of(Pair.create(new Position(next, isChecked), Pair.create(at.next(), page))));
        });
    }

    /**
     * Fails if the offset is beyond the end of the log; an offset from a deleted group would otherwise wait forever.
     * Without a leader the check passes, and the stream waits.
     *
     * @return false if the check has to be repeated
     */
    private CompletionStage<Boolean> checkOffsetInLog() {
        return pages.committedIndex()
                .handle((committed, failure) -> failure == null ? committed : Long.MAX_VALUE)
                .thenCompose(committed -> after.index() <= committed
                        ? CompletableFuture.completedFuture(true)
                        : explainShortLog(committed));
    }

    /** The leader may belong to another history than the pages so far, which only the lineage of a page reveals. */
    private CompletionStage<Boolean> explainShortLog(long committed) {
        if (after.history() == Lineage.NO_ID) {
            throw offsetBeyondLog(committed);
        }
        return pages.from(after.index()).thenApply(page -> {
            Lineage lineage = pages.origin().lineage();
            offsets.enter(lineage, after.nextIndex());
            if (lineage.isKnown() && page.lastIndex() < after.index()) {
                throw offsetBeyondLog(committed);
            }
            return lineage.isKnown();
        });
    }

    private IllegalArgumentException offsetBeyondLog(long committed) {
        return new IllegalArgumentException("Offset " + after + " is beyond the log of " + name + ", which ends at "
                + committed + ". It may be from another group, or from a deleted group with the same name.");
    }

    private List<EventEnvelope<Object>> envelopes(Pair<Long, EventPage> page) {
        List<EventEnvelope<Object>> envelopes = new ArrayList<>();
        for (EventReader.Persisted persisted : reader.read(page.second(), page.first())) {
            int count = persisted.events().size();
            for (int part = 1; part <= count; part++) {
                EventOffset offset = new EventOffset(persisted.index(), part == count ? 0 : part);
                Object event = persisted.events().get(part - 1);
                if (offset.compareTo(after) > 0 && event != Blank.INSTANCE) {
                    envelopes.add(new EventEnvelope<>(
                            offsets.emitted(offset.index(), offset.part()), persisted.timeMillis(), event));
                }
            }
        }
        return envelopes;
    }
}
