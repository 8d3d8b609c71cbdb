package org.uitto.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityTypeKey;

/** Tests the per-group offsets of a stream that merges several groups, with stubbed sources. */
class EntityEventStreamTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final EntityTypeKey<Object> KEY = EntityTypeKey.create(Object.class, "Thing");

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static Source<EventEnvelope<EntityEvent>, NotUsed> eventAfter(EventOffset offset) {
        EventOffset next = new EventOffset(offset.index() + 1, 0);
        return Source.single(new EventEnvelope<>(next, 0, new EntityEvent.Deleted("a")));
    }

    @Test
    void missingEventsInOneGroupPreserveTheOtherOffsets() {
        EventsGoneException gone = new EventsGoneException("two", new EventOffset(7, 0), new EventOffset(70, 0));
        CompletableFuture<EventEnvelope<EntityEvent>> second = new CompletableFuture<>();
        AtomicInteger seen = new AtomicInteger();

        CompletionStage<Done> read = new EntityEventStream(KIT.system(), KEY, 0, 1023)
                .from(
                        List.of("one", "two", "three"),
                        EventOffset.parse("5:5/7/9"),
                        (group, offset) -> group.equals("two") ? Source.completionStage(second) : eventAfter(offset))
                .runForeach(
                        event -> {
                            if (seen.incrementAndGet() == 2) { // One event from each of the other groups.
                                second.completeExceptionally(gone);
                            }
                        },
                        KIT.system());

        CompletionException failure = assertThrows(
                CompletionException.class, () -> read.toCompletableFuture().join());
        EventsGoneException reported = assertInstanceOf(EventsGoneException.class, failure.getCause());
        assertEquals("70:5/70/9", reported.oldest().toString());
    }

    @Test
    void groupsWithABacklogGetEqualShares() {
        List<String> groups = List.of("0", "1", "2", "3", "4", "5", "6", "7");

        Map<String, Long> shares = new EntityEventStream(KIT.system(), KEY, 0, 1023)
                        .from(
                                groups,
                                EventOffset.NONE,
                                (group, offset) -> Source.range(1, 2_000)
                                        .map(index -> new EventEnvelope<>(
                                                new EventOffset(index, 0), 0, new EntityEvent.Deleted(group))))
                        .take(2_000)
                        .runWith(Sink.seq(), KIT.system())
                        .toCompletableFuture()
                        .join()
                        .stream()
                        .collect(Collectors.groupingBy(next -> next.event().entityId(), Collectors.counting()));

        groups.forEach(group -> assertEquals(250, shares.getOrDefault(group, 0L), 10, shares::toString));
    }
}
