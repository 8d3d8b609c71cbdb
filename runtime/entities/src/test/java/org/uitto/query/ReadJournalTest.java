package org.uitto.query;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.daemon.ShardedDaemonProcess;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.events.EventsGoneException;
import org.uitto.internal.testing.OneNode;
import org.uitto.projection.EventProvider;
import org.uitto.projection.H2Session;
import org.uitto.query.Meter.Reading;
import org.uitto.query.Meter.Submit;
import org.uitto.query.javadsl.ReplicatedReadJournal;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** Tests the read journal on one node, with a type in three groups and one whose persistence ids have another prefix. */
@Timeout(180)
@SuppressWarnings("NullAway.Init") // Each test calls start.
class ReadJournalTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final EntityTypeKey<Submit> GAS = EntityTypeKey.create(Submit.class, "Gas");
    private static final EntityTypeKey<Submit> WATER = EntityTypeKey.create(Submit.class, "Water");
    private static final Offset START = Offset.noOffset();

    @TempDir
    private Path folder = Path.of("");

    private ActorSystem<Void> system;
    private ReplicatedReadJournal journal;

    private void start(String settings) {
        system = ActorSystem.create(
                Behaviors.empty(),
                "query",
                ConfigFactory.parseString(settings + "\n" + Meter.KRYO_IDS + """
                                uitto.raft.bootstrap-delay = off
                                uitto.proxy.give-up-after = 60 s
                                uitto.snapshot.retained-log-bytes = 1 B
                                pekko.projection.jdbc.dialect = h2-dialect
                                pekko.projection.jdbc.blocking-jdbc-dispatcher.thread-pool-executor.fixed-pool-size = 2
                                pekko.projection.restart-backoff { min-backoff = 10 ms, max-backoff = 10 ms }
                                """)
                        .withFallback(OneNode.settings(folder, LoopbackCluster.nextFreePort())));
        journal = PersistenceQuery.get(system)
                .getReadJournalFor(ReplicatedReadJournal.class, ReplicatedReadJournal.Identifier());
        ClusterSharding.get(system)
                .init(Entity.of(GAS, context -> new Meter(PersistenceId.of("Gas", context.getEntityId())))
                        .withGroups(3));
    }

    private void initWater() {
        ClusterSharding.get(system)
                .init(Entity.of(WATER, context -> new Meter(PersistenceId.of("H2O", context.getEntityId()))));
    }

    @AfterEach
    void stop() throws Exception {
        system.terminate();
        get(system.getWhenTerminated());
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }

    private <T> List<T> all(Source<T, ?> source) throws Exception {
        return get(source.runWith(Sink.seq(), system));
    }

    private Throwable failureOf(Source<?, ?> source) {
        return Objects.requireNonNull(
                assertThrows(ExecutionException.class, () -> all(source)).getCause());
    }

    private void submit(EntityTypeKey<Submit> type, String id, Integer... values) throws Exception {
        get(ClusterSharding.get(system)
                .entityRefFor(type, id)
                .<Long>ask(replyTo -> new Submit(List.of(values), replyTo), TIMEOUT));
    }

    /** Persists the values 0 to 35, four for each of nine entities. */
    private void submitToBothTypes() throws Exception {
        initWater();
        for (int i = 0; i < 9; i++) {
            submit(i < 7 ? GAS : WATER, "x".repeat(i + 1) + i, 4 * i, 4 * i + 1, 4 * i + 2, 4 * i + 3);
        }
    }

    private static List<Integer> values(List<EventEnvelope> envelopes) {
        return envelopes.stream()
                .map(next -> ((Reading) next.event()).value())
                .sorted()
                .toList();
    }

    @Tag("thorough")
    @Test
    void resumesExactlyAfterEveryEventOfATagAndPartitionsTheSlices() throws Exception {
        start("");
        submitToBothTypes();

        List<EventEnvelope> even = all(journal.currentEventsByTag("readings-0", START));
        assertEquals(IntStream.range(0, 18).map(i -> 2 * i).boxed().toList(), values(even));
        for (int i = 0; i < even.size(); i++) {
            assertEquals(
                    values(even.subList(i + 1, even.size())),
                    values(all(
                            journal.currentEventsByTag("readings-0", even.get(i).offset()))));
        }

        for (String type : List.of("Gas", "H2O")) {
            int count = 0;
            for (var range : journal.sliceRanges(4)) {
                for (var next :
                        all(journal.<Reading>currentEventsBySlices(type, range.first(), range.second(), START))) {
                    assertTrue(next.slice() >= range.first() && next.slice() <= range.second(), next::toString);
                    assertTrue(next.persistenceId().startsWith(type + "|"), next::toString);
                    assertEquals(next.getEvent().value() % 4 + 1, next.sequenceNr());
                    count++;
                }
            }
            assertEquals(type.equals("Gas") ? 28 : 8, count);
        }
        assertThrows(IllegalArgumentException.class, () -> journal.eventsByTag("readings-0", Offset.sequence(7)));
        assertThrows(IllegalArgumentException.class, () -> journal.eventsBySlices("Gas", 0, 1024, START));
    }

    @Test
    void readsByPersistenceIdAndListsTheIds() throws Exception {
        start("");
        submitToBothTypes();
        var single = Raft.get(system).start(ReplicatedActor.of("main", Tally::new));
        get(AskPattern.<Submit, Long>ask(
                single, replyTo -> new Submit(List.of(5, 6), replyTo), TIMEOUT, system.scheduler()));

        assertEquals(List.of(5, 6), values(all(journal.eventsByPersistenceId("Gas|xx1", 2, 3))));
        assertEquals(List.of(30, 31), values(all(journal.currentEventsByPersistenceId("H2O|xxxxxxxx7", 3, 99))));
        assertEquals(List.of(6), values(all(journal.currentEventsByPersistenceId("main", 2, 99))));
        assertEquals(List.of(), all(journal.currentEventsByPersistenceId("Gas|none", 0, 99)));
        assertEquals(new Reading(7), get(journal.loadEnvelope("Gas|xx1", 4)).getEvent());
        assertEquals(Optional.empty(), get(journal.timestampOf("Gas|xx1", 5)));

        List<String> ids = all(journal.currentPersistenceIds());
        assertEquals(9, Set.copyOf(ids).size());
        assertTrue(ids.containsAll(List.of("Gas|x0", "H2O|xxxxxxxx7")), ids::toString);
        assertEquals(ids.subList(5, 8), all(journal.currentPersistenceIds(Optional.of(ids.get(4)), 3)));
        var scala = PersistenceQuery.get(system)
                .<org.uitto.query.scaladsl.ReplicatedReadJournal>readJournalFor("uitto.query");
        assertEquals(ids, all(scala.currentPersistenceIds().asJava()));
    }

    @Test
    @Tag("thorough")
    void findsPersistenceIdsThatDifferFromTheNames() throws Exception {
        start("");
        submit(GAS, "g", 1);
        ClusterSharding.get(system)
                .init(Entity.of(
                        WATER, context -> new Meter(PersistenceId.ofUniqueId(context.getEntityId() + ".water"))));
        submit(WATER, "b", 2, 3);
        submit(WATER, "a", 4);
        var single = Raft.get(system).start(ReplicatedActor.of("main", () -> scalaMeter("Meter|main")));
        get(AskPattern.<Submit, Long>ask(
                single, replyTo -> new Submit(List.of(5), replyTo), TIMEOUT, system.scheduler()));

        assertEquals(List.of(5), values(all(journal.currentEventsByPersistenceId("Meter|main", 0, 99))));
        assertEquals(List.of(2, 3), values(all(journal.currentEventsByPersistenceId("b.water", 0, 99))));
        assertEquals(List.of("Gas|g", "a.water", "b.water"), all(journal.currentPersistenceIds()));
        assertEquals(List.of("b.water"), all(journal.currentPersistenceIds(Optional.of("a.water"), 9)));
        assertEquals(
                Set.of("Gas|g", "a.water", "b.water"),
                Set.copyOf(all(journal.persistenceIds().take(3))));
    }

    @Test
    @Tag("thorough")
    void refusesAQueryBySlicesForANameThatTwoTypesShare() throws Exception {
        start("");
        for (String name : List.of("Cold", "Hot")) {
            ClusterSharding.get(system)
                    .init(Entity.of(
                            EntityTypeKey.create(Submit.class, name),
                            context -> new Meter(PersistenceId.of("H2O", name + context.getEntityId()))));
        }

        String message = String.valueOf(
                assertThrows(Exception.class, () -> all(journal.currentEventsBySlices("H2O", 0, 1023, START)))
                        .getMessage());

        assertTrue(message.contains("the entity types [Cold, Hot] all use this name"), message);
    }

    @Test
    @Tag("thorough")
    void findsEntitiesWhoseFactoryConvertsTheIdEvenIfTheirTypeIsConfigured() throws Exception {
        start("uitto.query.entity-types = [" + WATER.name() + "]");
        ClusterSharding.get(system)
                .init(Entity.of(
                        WATER,
                        context -> new Meter(
                                PersistenceId.of("H2O", context.getEntityId().toLowerCase(Locale.ROOT)))));
        submit(WATER, "Kitchen", 7);

        assertEquals(List.of("H2O|kitchen"), all(journal.currentPersistenceIds()));
        assertEquals(List.of(7), values(all(journal.currentEventsByPersistenceId("H2O|kitchen", 0, 99))));
        int slice = journal.sliceForPersistenceId("H2O|kitchen");
        assertEquals(
                List.of(new Reading(7)),
                all(journal.<Reading>currentEventsBySlices("H2O", slice, slice, START)
                        .map(next -> next.event())));
    }

    /** Has no tagger, so it can run as a single actor. */
    private static org.uitto.scaladsl.EventSourcedBehavior<Submit, Reading, Long> scalaMeter(String persistenceId) {
        return new org.uitto.scaladsl.EventSourcedBehavior<>(
                PersistenceId.ofUniqueId(persistenceId),
                0L,
                (_, submit) -> org.uitto.scaladsl.Effect.<Reading, Long>persist(
                                new Reading(submit.values().getFirst()))
                        .thenReply(submit.replyTo())
                        .<Reading, Long>apply(after -> after),
                (sum, reading) -> sum + reading.value());
    }

    @Test
    @Tag("thorough")
    void liveQueriesIncludeNewEntitiesAndLaterTypes() throws Exception {
        start("");
        submit(GAS, "old", 1);
        SinkQueueWithCancel<String> ids = journal.persistenceIds().runWith(Sink.queue(), system);
        SinkQueueWithCancel<EventEnvelope> even =
                journal.eventsByTag("readings-0", START).runWith(Sink.queue(), system);
        assertEquals(Optional.of("Gas|old"), get(ids.pull()));

        submit(GAS, "old", 2);
        submit(GAS, "new", 3);
        assertEquals(Optional.of("Gas|new"), get(ids.pull()));
        assertEquals(new Reading(2), get(even.pull()).orElseThrow().event());

        initWater();
        submit(WATER, "late", 4);
        assertEquals(Optional.of("H2O|late"), get(ids.pull()));
        assertEquals(new Reading(4), get(even.pull()).orElseThrow().event());
    }

    private void compact() throws Exception {
        var operations = Raft.get(system).operations();
        for (int value = 0; value < 10; value += 2) {
            submit(WATER, "w", value);
            get(operations.takeSnapshot(WATER.group(), operations.contacts().getFirst(), TIMEOUT));
        }
    }

    @Test
    @Tag("thorough")
    void retainsAllEventsOfAnEventSourcedBehaviorByDefault() throws Exception {
        start("");
        initWater();
        compact();

        assertEquals(List.of(0, 2, 4, 6, 8), values(all(journal.currentEventsByTag("readings-0", START))));
    }

    @Test
    @Tag("thorough")
    void reportsMissingEventsAndOffsetsThatCannotFit() throws Exception {
        start("uitto.events { keep = log, max-offset-length = 40 }");
        initWater();
        compact();

        EventsGoneException gone =
                assertInstanceOf(EventsGoneException.class, failureOf(journal.currentEventsByTag("readings-0", START)));
        submit(WATER, "w", 10);
        Offset resumed = ReplicatedOffset.NONE.with(WATER.group(), gone.oldest());
        assertTrue(
                values(all(journal.currentEventsByTag("readings-0", resumed))).contains(10));

        var provider = EventProvider.eventsBySlices(system, GAS, 0, 1023);
        for (Source<?, ?> tooWide : List.<Source<?, ?>>of(
                journal.eventsByTag("readings-0", resumed),
                journal.eventsBySlices("Gas", 0, 1023, START),
                get(provider.source(() -> CompletableFuture.completedFuture(Optional.empty()))))) {
            String message = String.valueOf(failureOf(tooWide).getMessage());
            assertTrue(message.contains("reads 3 groups") && message.contains("max-offset-length"), message);
        }
    }

    private Behavior<ProjectionBehavior.Command> projection(
            String tag,
            Supplier<H2Session> sessions,
            JdbcHandler<org.apache.pekko.projection.eventsourced.EventEnvelope<Reading>, H2Session> handler) {
        return ProjectionBehavior.create(JdbcProjection.exactlyOnce(
                ProjectionId.of("totals", tag),
                EventSourcedProvider.<Reading>eventsByTag(system, ReplicatedReadJournal.Identifier(), tag),
                sessions,
                () -> handler,
                system));
    }

    /** Every fifth call of the handler fails, so the projections keep restarting from their stored offsets. */
    @Test
    @Tag("thorough")
    void projectionsResumeFromTheJdbcOffsetStore() throws Exception {
        start("pekko.loglevel = OFF");
        submitToBothTypes();
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        Supplier<H2Session> sessions = () -> H2Session.open(url);
        BlockingQueue<Integer> handled = new LinkedBlockingQueue<>();
        AtomicInteger calls = new AtomicInteger();
        JdbcHandler<org.apache.pekko.projection.eventsourced.EventEnvelope<Reading>, H2Session> handler =
                JdbcHandler.fromFunction((_, envelope) -> {
                    if (calls.incrementAndGet() % 5 == 0) {
                        throw new IllegalStateException("expected");
                    }
                    handled.add(envelope.event().value());
                });

        H2Session keepsTheDatabase = sessions.get();
        get(JdbcProjection.createTablesIfNotExists(sessions, system));
        ShardedDaemonProcess.get(system)
                .init(
                        ProjectionBehavior.Command.class,
                        "totals",
                        2,
                        number -> projection("readings-" + number, sessions, handler),
                        ProjectionBehavior.stopMessage());

        List<Integer> values = new ArrayList<>();
        while (values.size() < 36) {
            values.add(handled.take());
        }
        assertEquals(
                IntStream.range(0, 36).boxed().toList(),
                values.stream().sorted().toList());
        stop();
        keepsTheDatabase.close();
    }

    /** The offsets hold three groups for certain, so the splits exceed the limit. The handler fails at every seventh call. */
    @Test
    @Tag("thorough")
    void projectionsAndQueriesFollowSplits() throws Exception {
        start("pekko.loglevel = OFF, uitto.events.max-offset-length = 50");
        String url = "jdbc:h2:mem:" + UUID.randomUUID();
        Supplier<H2Session> sessions = () -> H2Session.open(url);
        BlockingQueue<org.apache.pekko.projection.eventsourced.EventEnvelope<Reading>> handled =
                new LinkedBlockingQueue<>();
        AtomicInteger calls = new AtomicInteger();
        Behavior<ProjectionBehavior.Command> projection =
                projection("readings-0", sessions, JdbcHandler.fromFunction((_, envelope) -> {
                    if (calls.incrementAndGet() % 7 == 0) {
                        throw new IllegalStateException("expected");
                    }
                    handled.add(envelope);
                }));
        H2Session keepsTheDatabase = sessions.get();
        get(JdbcProjection.createTablesIfNotExists(sessions, system));
        system.systemActorOf(projection, "projection", Props.empty());
        List<String> ids = List.of(idIn(100), idIn(750), idIn(850), idIn(950));
        SinkQueueWithCancel<String> liveIds = journal.persistenceIds().runWith(Sink.queue(), system);
        Map<String, Long> counts = new HashMap<>();

        for (int firstSlice : List.of(0, 800, 900)) {
            CompletableFuture<?> split =
                    EntitySplitting.of(system).split(GAS, firstSlice, TIMEOUT).toCompletableFuture();
            for (int round = 0; round < 2; round++) { // During and after the split.
                for (String id : ids) {
                    submit(GAS, id, 0, 2, 4);
                }
                get(split);
            }
            for (int i = 0; i < 6 * ids.size(); i++) {
                var next = handled.take();
                assertEquals(counts.merge(next.persistenceId(), 1L, Long::sum), next.sequenceNr());
            }
        }

        assertEquals(
                LongStream.rangeClosed(2, 17).boxed().toList(),
                all(journal.currentEventsByPersistenceId("Gas|" + idIn(950), 2, 17)
                        .map(EventEnvelope::sequenceNr)));
        assertEquals(
                36, all(journal.currentEventsBySlices("Gas", 800, 1023, START)).size());
        submit(GAS, idIn(990), 1);
        Set<String> listed = new HashSet<>();
        while (listed.size() <= ids.size()) {
            assertTrue(listed.add(get(liveIds.pull()).orElseThrow()));
        }
        assertEquals(listed, Set.copyOf(all(journal.currentPersistenceIds())));
        Throwable refused = failureOf(journal.eventsByTag("readings-0", START));
        assertTrue(refused.toString().contains("reads 5 groups"), refused::toString);
        assertEquals(List.of(), List.copyOf(handled));
        stop();
        keepsTheDatabase.close();
    }

    private static String idIn(int slice) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> "meter-" + i)
                .filter(id -> GAS.sliceOf(id) == slice)
                .findFirst()
                .orElseThrow();
    }

    /** A single replicated actor, whose events have no stored sequence numbers. */
    private static final class Tally extends ReplicatedBehavior<Submit, Reading, Long> {
        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected CommandHandler<Submit, Reading, Long> commandHandler() {
            return (_, submit) -> Effect()
                    .persist(submit.values().stream().map(Reading::new).toList())
                    .thenReply(submit.replyTo(), after -> after);
        }

        @Override
        protected EventHandler<Long, Reading> eventHandler() {
            return (sum, reading) -> sum + reading.value();
        }
    }
}
