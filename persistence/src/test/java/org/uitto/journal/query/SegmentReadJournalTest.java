package org.uitto.journal.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.journal.query.JournalSystem.TIMEOUT;
import static org.uitto.journal.query.JournalSystem.await;
import static org.uitto.journal.query.JournalSystem.tagged;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.journal.ReadEventAdapter;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.testkit.javadsl.TestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.journal.query.javadsl.SegmentReadJournal;
import scala.Option;
import scala.jdk.javaapi.FutureConverters;

/** Tests the queries on one running journal. Each test has its own persistence ids and tags. */
@SuppressWarnings("NullAway.Init")
final class SegmentReadJournalTest {
    private static JournalSystem journal;
    private static SegmentReadJournal queries;

    /** Drops 0, fails for a negative number, and splits any other into two events. */
    public static final class SplittingAdapter implements ReadEventAdapter {
        @Override
        public EventSeq fromJournal(Object event, String manifest) {
            if ((Long) event < 0) {
                throw new NoClassDefFoundError("Refund");
            }
            return (Long) event == 0 ? EventSeq.empty() : EventSeq.create(event + "a", event + "b");
        }
    }

    @BeforeAll
    static void start(@TempDir Path folder) {
        journal = new JournalSystem(
                folder, """
                uitto.journal.event-adapters.splitting = "%s"
                uitto.journal.event-adapter-bindings { "java.lang.Long" = splitting }
                misplaced.query { class = "%s", write-plugin = "pekko.persistence.journal.inmem" }
                """.formatted(SplittingAdapter.class.getName(), SegmentReadJournalProvider.class.getName()));
        queries = journal.queries();
    }

    @AfterAll
    static void stop() {
        journal.close();
    }

    private static List<Object> events(Source<EventEnvelope, ?> query) {
        return journal.all(query.map(EventEnvelope::event));
    }

    private static Throwable failureOf(Executable call) {
        return Objects.requireNonNull(
                assertThrows(CompletionException.class, call).getCause());
    }

    private static void assertMentions(String text, Throwable failure) {
        assertTrue(String.valueOf(failure.getMessage()).contains(text), failure::toString);
    }

    @Test
    void returnsTaggedEventsInWriteOrderAfterAnExclusiveOffset() {
        journal.persist("order-b", tagged("1", "red"));
        journal.persist("order-a", tagged("2", "red", "blue"), "untagged", tagged("3", "blue"));
        journal.persist("order-b", tagged("4", "red"));

        List<EventEnvelope> red = journal.all(queries.currentEventsByTag("red", Offset.noOffset()));

        assertEquals(
                List.of("1", "2", "4"), red.stream().map(EventEnvelope::event).toList());
        assertEquals(
                Pair.create("order-b", 2L),
                Pair.create(red.get(2).persistenceId(), red.get(2).sequenceNr()));
        assertEquals(
                List.of("4"),
                events(queries.currentEventsByTag("red", red.get(1).offset())));
        assertEquals(
                List.of("3"),
                events(queries.currentEventsByTag("blue", red.get(1).offset())));
        assertEquals(List.of(), events(queries.currentEventsByTag("unknown", Offset.noOffset())));
    }

    @Test
    void returnsARangeOfAnEntityWithoutDeletedEvents() {
        journal.persist("range", tagged("1", "range"), tagged("2", "range"), tagged("3", "range"), "4");
        assertEquals(List.of("2", "3"), events(queries.currentEventsByPersistenceId("range", 2, 3)));
        assertEquals(
                3,
                events(queries.currentEventsByTag("range", Offset.noOffset())).size());

        journal.delete("range", 2);

        assertEquals(List.of("3", "4"), events(queries.currentEventsByPersistenceId("range", 0, Long.MAX_VALUE)));
        assertEquals(List.of("3"), events(queries.currentEventsByTag("range", Offset.noOffset())));
        assertEquals(List.of(), events(queries.currentEventsByPersistenceId("range", 4, 3)));
        assertEquals(List.of(), events(queries.currentEventsByPersistenceId("nobody", 0, 9)));
        assertEquals(Optional.empty(), await(queries.timestampOf("range", 2)));
        assertInstanceOf(NoSuchElementException.class, failureOf(() -> await(queries.loadEnvelope("range", 2))));
    }

    @Test
    void liveQueriesDeliverLaterEvents() {
        journal.persist("Live|a", tagged("old", "live"));
        TestKit byTag =
                journal.follow(queries.eventsByTag("live", Offset.noOffset()).map(EventEnvelope::event));
        TestKit byId =
                journal.follow(queries.eventsByPersistenceId("Live|a", 0, 2).map(EventEnvelope::event));
        TestKit bySlice = journal.follow(
                queries.eventsBySlices("Live", 0, 1023, Offset.noOffset()).map(envelope -> envelope.event()));
        TestKit ids = journal.follow(queries.persistenceIds().filter(id -> id.startsWith("Live|")));
        List.of(byTag, byId, bySlice).forEach(probe -> probe.expectMsg(TIMEOUT, "old"));
        ids.expectMsg(TIMEOUT, "Live|a");

        journal.persist("Live|a", tagged("new", "live"), "beyond");
        journal.persist("Live|b", tagged("other", "live"));

        assertEquals(List.of("new", "other"), byTag.receiveN(2, TIMEOUT));
        assertEquals(List.of("new", "completed"), byId.receiveN(2, TIMEOUT));
        assertEquals(List.of("new", "beyond", "other"), bySlice.receiveN(3, TIMEOUT));
        ids.expectMsg(TIMEOUT, "Live|b");
    }

    @Test
    void liveAndCurrentQueriesAgreeDuringConcurrentWrites() {
        int count = 3_000;
        TestKit live =
                journal.follow(queries.eventsByTag("busy", Offset.noOffset()).take(count));
        List<CompletableFuture<Boolean>> writes = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            writes.add(journal.persistAsync("busy-" + i % 20, tagged("" + (i / 20 + 1), "busy")));
        }
        writes.forEach(JournalSystem::await);

        List<EventEnvelope> current = journal.all(queries.currentEventsByTag("busy", Offset.noOffset()));

        assertEquals(current, live.receiveN(count, TIMEOUT));
        List<Object> ofOne = current.stream()
                .filter(envelope -> envelope.persistenceId().equals("busy-7"))
                .map(EventEnvelope::event)
                .toList();
        assertEquals(
                IntStream.rangeClosed(1, count / 20).mapToObj(String::valueOf).toList(), ofOne);
    }

    @Test
    void sliceRangesPartitionTheEventsOfAType() {
        Instant before = Instant.now().minusMillis(1);
        for (int i = 0; i < 12; i++) {
            journal.persist("Cart|" + i * 7919, "event");
        }
        journal.persist("Carts|1", "another type");

        List<String> ids = new ArrayList<>();
        for (Pair<Integer, Integer> range : queries.sliceRanges(4)) {
            for (var envelope : journal.all(
                    queries.currentEventsBySlices("Cart", range.first(), range.second(), Offset.noOffset()))) {
                assertEquals(queries.sliceForPersistenceId(envelope.persistenceId()), envelope.slice());
                assertTrue(envelope.slice() >= range.first() && envelope.slice() <= range.second());
                assertEquals("Cart", envelope.entityType());
                ids.add(envelope.persistenceId());
            }
        }

        assertEquals(
                journal.all(queries.currentPersistenceIds(Optional.of("Carts|1"), 12)),
                ids.stream().sorted().toList());
        assertTrue(await(queries.timestampOf("Cart|0", 1)).orElseThrow().isAfter(before));
        assertEquals("event", await(queries.loadEnvelope("Cart|0", 1)).event());
    }

    @Test
    void appliesEventAdaptersAndReportsTheirFailures() {
        journal.persist("adapted", tagged(0L, "adapted"), tagged(7L, "adapted"));
        assertEquals(List.of("7a", "7b"), events(queries.currentEventsByTag("adapted", Offset.noOffset())));
        assertEquals(List.of("7a", "7b"), events(queries.currentEventsByPersistenceId("adapted", 0, 9)));

        journal.persist("adapted", -1L);

        assertMentions(
                "event 3 of persistence id \"adapted\"",
                failureOf(() -> events(queries.currentEventsByPersistenceId("adapted", 0, 9))));
    }

    @Test
    void hidesRaftLogsStatesAndTheIndex() {
        journal.persist("uitto/group/a", tagged("entry", "hidden"));
        await(journal.states().upsertObject("state", 1, "value", "hidden"));
        journal.persist("visible", tagged("event", "hidden"));

        assertEquals(List.of("event"), events(queries.currentEventsByTag("hidden", Offset.noOffset())));
        assertEquals(
                List.of("visible"),
                journal.all(queries.currentPersistenceIds().filter(id -> id.matches("uitto.*|state|visible"))));
        assertMentions("is reserved", failureOf(() -> journal.persist("uitto:index/1", "event")));
    }

    @Test
    void refusesForeignOffsetsSlicesAndJournals() {
        Offset uuid = Offset.timeBasedUUID(UUID.fromString("49225740-2019-11ea-a752-ffae2393b6e4"));

        assertThrows(IllegalArgumentException.class, () -> queries.eventsByTag("red", uuid));
        assertThrows(IllegalArgumentException.class, () -> queries.eventsBySlices("Cart", 0, 1024, Offset.noOffset()));
        assertMentions(
                "beyond the last offset",
                failureOf(() -> events(queries.eventsByTag("red", Offset.sequence(1 << 30)))));
        Exception misplaced = assertThrows(
                Exception.class,
                () -> PersistenceQuery.get(journal.system)
                        .getReadJournalFor(SegmentReadJournal.class, "misplaced.query"));
        assertMentions("misplaced.query.write-plugin", Objects.requireNonNull(misplaced.getCause()));
    }

    @Test
    void hasAScalaApi() {
        org.uitto.journal.query.scaladsl.SegmentReadJournal scala =
                PersistenceQuery.get(journal.system).readJournalFor(SegmentReadJournal.IDENTIFIER);
        journal.persist("scala", tagged("event", "scala"));

        assertEquals(
                List.of("event"),
                events(scala.currentEventsByTag("scala", Offset.noOffset()).asJava()));
        assertEquals(
                List.of("scala"),
                journal.all(scala.currentPersistenceIds(Option.apply("scal"), 1).asJava()));
        assertTrue(await(FutureConverters.asJava(scala.timestampOf("scala", 1))).isDefined());
        assertEquals(511, scala.sliceRanges(2).head().last());
    }
}
