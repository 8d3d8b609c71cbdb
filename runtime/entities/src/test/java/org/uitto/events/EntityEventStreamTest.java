package org.uitto.events;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.events.StubGroups.KEY;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.entity.EntityEvent;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.layout.Split.Phase;

/** Tests the offsets and the order of a stream that merges several groups and follows splits, with stubbed sources. */
@Timeout(120)
class EntityEventStreamTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final String LOW = StubGroups.idIn(10);
    private static final String HIGH = StubGroups.idIn(1000);

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static <T> List<T> all(Source<T, NotUsed> source) {
        return source.runWith(Sink.seq(), KIT.system()).toCompletableFuture().join();
    }

    private static <T extends Throwable> T failureOf(Class<T> type, Source<?, NotUsed> source) {
        return assertInstanceOf(
                type, assertThrows(CompletionException.class, () -> all(source)).getCause());
    }

    private static EntityEventStream stream(EntityGroups groups, int minSlice, int maxSlice) {
        return new EntityEventStream(groups, KEY, minSlice, maxSlice);
    }

    private static List<Object> numbers(Source<EventEnvelope<EntityEvent>, NotUsed> source) {
        return all(source.map(envelope -> ((Happened) envelope.event()).event()));
    }

    @Test
    void missingEventsInOneGroupPreserveTheOtherOffsets() {
        EventsGoneException gone = new EventsGoneException("two", new EventOffset(7, 0), new EventOffset(70, 0));
        CompletableFuture<EventEnvelope<EntityEvent>> second = new CompletableFuture<>();
        AtomicInteger seen = new AtomicInteger();
        StubGroups groups = new StubGroups(3) {
            @Override
            public Source<EventEnvelope<EntityEvent>, NotUsed> events(int number, EventOffset after, boolean isLive) {
                EventOffset next = new EventOffset(after.index() + 1, 0);
                return number == 1
                        ? Source.completionStage(second)
                        : Source.single(new EventEnvelope<>(next, 0, new EntityEvent.Deleted("a")));
            }
        };

        CompletionStage<Done> read = stream(groups, 0, 1023)
                .after(EventOffset.parse("5:5/7/9"), false)
                .runForeach(
                        _ -> {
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
        StubGroups groups = new StubGroups(8);
        List<String> ids =
                IntStream.range(0, 8).mapToObj(i -> StubGroups.idIn(128 * i)).toList();
        ids.forEach(id -> groups.persist(id, 2_000));

        Map<String, Long> shares = all(
                        stream(groups, 0, 1023).after(EventOffset.NONE, false).take(2_000))
                .stream()
                .collect(Collectors.groupingBy(next -> next.event().entityId(), Collectors.counting()));

        ids.forEach(id -> assertEquals(250, shares.getOrDefault(id, 0L), 10, shares::toString));
    }

    /** Each stream delivers a few events, and the next one resumes from the stored text of the last offset, while further splits happen. */
    @Tag("thorough")
    @Test
    void resumesWithEachEventOnceAndInOrderAcrossRandomSplits() {
        CompactOffsets compact = new CompactOffsets(40);
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            StubGroups groups = new StubGroups(1 + random.nextInt(3));
            int min = random.nextBoolean() ? 0 : random.nextInt(900);
            int max = random.nextBoolean() ? 1023 : min + random.nextInt(1024 - min);
            Map<String, Integer> written = new HashMap<>();
            Map<String, Integer> read = new HashMap<>();
            Map<String, EventOffset> lastOffsets = new HashMap<>();
            String stored = "0";
            for (int round = 0; round <= 10; round++) {
                for (int i = 0; i < 8; i++) {
                    String id = "entity " + 37 * random.nextInt(30);
                    int count = 1 + random.nextInt(2);
                    groups.persist(id, count);
                    if (KEY.sliceOf(id) >= min && KEY.sliceOf(id) <= max) {
                        written.merge(id, count, Integer::sum);
                    }
                    if (random.nextInt(10) == 0) {
                        groups.split(random.nextInt(1024), random.nextInt(5) == 0 ? Phase.CANCELLED : Phase.DONE);
                    }
                }
                for (EventEnvelope<EntityEvent> next : all(stream(groups, min, max)
                        .after(EventOffset.parse(stored), false)
                        .take(round == 10 ? Integer.MAX_VALUE : 1 + random.nextInt(12)))) {
                    String id = next.event().entityId();
                    assertEquals(read.merge(id, 1, Integer::sum), ((Happened) next.event()).event(), "seed " + seed);
                    EventOffset before = lastOffsets.put(id, next.offset());
                    assertTrue(before == null || before.compareTo(next.offset()) < 0, "seed " + seed);
                    stored = compact.toText(next.offset());
                }
            }
            assertEquals(written, read, "seed " + seed);
        }
    }

    @Test
    void leavesAParentThatHasNoneOfTheSlicesLeft() {
        StubGroups groups = new StubGroups(1);
        groups.persist(HIGH, 1);
        groups.split(512, Phase.DONE);
        groups.persist(LOW, 1);
        groups.persist(HIGH, 1);
        TestProbe<EventOffset> offsets = KIT.createTestProbe();

        stream(groups, 512, 1023)
                .after(EventOffset.NONE, true)
                .runForeach(next -> offsets.ref().tell(next.offset()), KIT.system());

        assertEquals("2", offsets.receiveMessage().toString());
        EventOffset stored = offsets.receiveMessage();
        assertEquals(100_000_000_000_002L, stored.index());
        offsets.awaitAssert(() -> {
            assertEquals(Set.of(1), groups.open);
            return true;
        });
        groups.persist(LOW, 1);
        groups.expire(0);
        groups.persist(HIGH, 1);
        assertEquals(List.of(3), numbers(stream(groups, 512, 1023).after(stored, false)));
    }

    @Test
    void resumesAtTheOldestOffsetsAfterCutsHaveExpired() {
        StubGroups groups = new StubGroups(1);
        for (int number = 0; number < 2; number++) {
            groups.persist(HIGH, 1);
            groups.split(512 + 256 * number, Phase.DONE);
            groups.expire(number);
        }
        groups.persist(HIGH, 1);
        EntityEventStream stream = stream(groups, 1000, 1000);

        EventOffset first = failureOf(EventsGoneException.class, stream.after(EventOffset.NONE, true))
                .oldest();
        EventOffset second =
                failureOf(EventsGoneException.class, stream.after(first, true)).oldest();

        assertEquals(List.of(3), numbers(stream.after(second, false)));
        assertEquals(List.of(3), numbers(stream.after(second, true).take(1)));
    }

    @Test
    void missingEventsInANewGroupNeitherSkipNorOvertakeThoseOfItsParent() {
        StubGroups groups = new StubGroups(1);
        groups.persist(HIGH, 50);
        groups.split(512, Phase.DONE);
        groups.persist(HIGH, 1);
        groups.expire(1);
        groups.persist(HIGH, 1);
        EntityEventStream stream = stream(groups, 512, 1023);

        EventOffset oldest = failureOf(EventsGoneException.class, stream.after(EventOffset.NONE, false))
                .oldest();

        List<Object> expected =
                new ArrayList<>(IntStream.rangeClosed(1, 50).boxed().toList());
        expected.add(52);
        assertEquals(expected, numbers(stream.after(oldest, false)));
    }

    @Test
    void aLiveStreamFindsASkippedCutOnceTheLayoutIsAvailableAndHasRecordedIt() {
        AtomicInteger lookups = new AtomicInteger();
        StubGroups groups = new StubGroups(1) {
            @Override
            public Source<GroupLayout, NotUsed> latestLayout() {
                if (lookups.incrementAndGet() == 4) {
                    finishLastSplit();
                }
                return lookups.get() == 2 ? Source.failed(new TimeoutException()) : super.latestLayout();
            }
        };
        groups.persist(HIGH, 1);
        groups.split(512, Phase.CUTTING);
        EventOffset end = all(stream(groups, 0, 1023).endOffset()).getFirst();
        groups.persist(HIGH, 1);

        assertEquals("3", end.toString());
        assertEquals(
                List.of(2), numbers(stream(groups, 0, 1023).after(end, true).take(1)));
    }

    @Test
    void explainsAnOffsetWithMoreGroupsThanTheLayout() {
        StubGroups restored = new StubGroups(1) {
            @Override
            public Source<EventEnvelope<EntityEvent>, NotUsed> events(int number, EventOffset after, boolean isLive) {
                return Source.failed(new HistoryDivergedException("Restored.", Optional.of(new EventOffset(4, 0))));
            }
        };
        EventOffset stored = EventOffset.parse("9:9/5");

        assertEquals(
                Optional.of(new EventOffset(4, 0)),
                failureOf(
                                HistoryDivergedException.class,
                                stream(restored, 0, 1023).after(stored, true))
                        .lastShared());
        Throwable other = failureOf(
                IllegalArgumentException.class,
                stream(new StubGroups(1), 0, 1023).after(stored, true));
        assertTrue(other.toString().contains("covers 2 groups"), other::toString);
    }
}
