package org.uitto.entity.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.importing.Lockers.Content;
import org.uitto.entity.importing.Lockers.Put;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.internal.testing.OneNode;
import org.uitto.journal.query.javadsl.SegmentReadJournal;
import org.uitto.query.javadsl.ReplicatedReadJournal;
import org.uitto.replicated.ReplicatedBehavior;

/** Runs Pekko's behaviors on an embedded journal and on JDBC, and imports their data. Each test has its own entity type. */
@Tag("thorough")
@Timeout(300)
@SuppressWarnings("NullAway.Init")
class MovedLockersTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String URL = "jdbc:h2:mem:lockers;DATABASE_TO_UPPER=false;DB_CLOSE_DELAY=-1";
    private static final String EMBEDDED = "old-journal.state";
    private static final String JDBC = "jdbc-durable-state-store";

    private static ActorSystem<Void> system;
    private static int types;

    private final EntityTypeKey<Put> key = EntityTypeKey.create(Put.class, "Locker" + ++types);

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        system = ActorSystem.create(
                Behaviors.empty(),
                "lockers",
                ConfigFactory.parseString(Lockers.BINDING + """
                                old-journal = ${uitto.journal} { directory = "%s", owner = "", segment-size = 1 MiB }
                                jdbc-journal.slick = ${jdbc-durable-state-store.slick}
                                jdbc-durable-state-store.slick {
                                  profile = "slick.jdbc.H2Profile$"
                                  db { url = "%s", driver = org.h2.Driver, numThreads = 2, maxConnections = 2, minConnections = 1 }
                                }
                                """.formatted(folder.resolve("old"), URL))
                        .withFallback(OneNode.settings(folder, LoopbackCluster.nextFreePort()))
                        .resolve());
        get(SchemaUtils.createIfNotExists(system));
    }

    @AfterAll
    static void stop() throws Exception {
        system.terminate();
        get(system.getWhenTerminated());
    }

    @Test
    void importsStatesRevisionsAndDeletionsFromTheEmbeddedStore() throws Exception {
        host(Lockers.Ported::new);
        former(EMBEDDED, "kept", "coat", "hat");
        former(EMBEDDED, "emptied", "bag");
        former(EMBEDDED, "refilled", "key", "", "map");
        former(EMBEDDED, "used", "pen");
        EntityImport states = EntityImport.ofDurableState(system, key, EMBEDDED);
        assertEquals(complete(4, 4), get(states.run()));

        assertEquals("hat", former(EMBEDDED, "kept", "scarf"));
        assertEquals("bag", former(EMBEDDED, "emptied", ""));
        assertEquals(complete(4, 1), get(states.run()));
        assertEquals("pen", put("used", "ink"));
        former(EMBEDDED, "used", "too late");

        assertEquals(
                Set.of(persistenceId("used").id()),
                get(states.finish()).reasons().keySet());
        assertEquals(List.of("scarf", "", "map"), List.of(put("kept", "a"), put("emptied", "b"), put("refilled", "c")));
        assertEquals(List.of("2 hat [lockers]", "3 scarf [lockers]", "4 a [lockers]"), eventsOf("kept"));
    }

    @Test
    void importsStatesFromJdbcAndReportsRemovedAndUnreadableOnes() throws Exception {
        host(Lockers.Ported::new);
        for (String id : List.of("kept", "removed", "unreadable")) {
            former(JDBC, id, "coat", "hat");
        }
        EntityImport states = EntityImport.ofDurableState(system, key, "jdbc-durable-state-store")
                .translatingSnapshots(state -> new Content("old " + ((Content) state).item()));
        assertEquals(complete(3, 3), get(states.run()));
        sql("DELETE FROM \"durable_state\"", "removed");
        sql("UPDATE \"durable_state\" SET \"state_serial_id\" = 9999", "unreadable");

        Map<String, String> reasons = get(states.finish()).reasons();

        assertEquals(2, reasons.size(), reasons::toString);
        assertTrue(reasons.getOrDefault(persistenceId("removed").id(), "").contains("EntityImport.forget"));
        assertTrue(reasons.getOrDefault(persistenceId("unreadable").id(), "").contains("cannot be deserialized"));
        assertEquals(List.of("old hat", "old hat"), List.of(put("kept", "a"), put("unreadable", "b")));
    }

    @Test
    void importsEventsFromTheEmbeddedJournalWithNumbersAndTags() throws Exception {
        host(Lockers.PortedLogged::new);
        run(new Lockers.FormerLogged(persistenceId("a"), "old-journal"), "coat", "hat");

        assertEquals(
                complete(1, 2),
                get(EntityImport.of(system, key, "old-journal.query").finish()));

        assertEquals("hat", put("a", "bag"));
        assertEquals(List.of("1 coat [lockers]", "2 hat [lockers]", "3 bag [lockers]"), eventsOf("a"));
        var projected =
                get(EventSourcedProvider.<Content>eventsBySlices(system, "old-journal.query", key.name(), 0, 1023)
                        .source(() -> CompletableFuture.completedFuture(Optional.empty())));
        assertEquals(
                new Content("coat"), get(projected.runWith(Sink.head(), system)).event());
    }

    @Test
    void queriesReturnAllPartsOfAnEventThatTheImportHasSplit() throws Exception {
        host(Lockers.PortedLogged::new);
        run(new Lockers.FormerLogged(persistenceId("a"), "old-journal"), "coat", "hat");
        get(EntityImport.of(system, key, "old-journal.query")
                .translating(event -> List.of(new Content("none"), event))
                .finish());
        put("a", "bag");
        ReplicatedReadJournal queries = PersistenceQuery.get(system)
                .getReadJournalFor(ReplicatedReadJournal.class, ReplicatedReadJournal.Identifier());

        List<String> all = List.of("1 none", "1 coat", "2 none", "2 hat", "3 bag");
        for (int to = 1; to <= 3; to++) {
            String id = persistenceId("a").id();
            for (var query : List.of(
                    queries.currentEventsByPersistenceId(id, 0, to), queries.eventsByPersistenceId(id, 0, to))) {
                assertEquals(
                        all.subList(0, Math.min(all.size(), 2 * to)),
                        get(query.map(next -> next.sequenceNr() + " " + ((Content) next.event()).item())
                                .runWith(Sink.seq(), system)));
            }
        }
    }

    @Test
    void importsASnapshotFromTheJournalThatAlsoHoldsTheRaftLog() throws Exception {
        host(Lockers.PortedLogged::new);
        run(new Lockers.FormerLogged(persistenceId("a"), "uitto.journal"), "1", "2", "3", "4", "5");
        SegmentReadJournal queries =
                PersistenceQuery.get(system).getReadJournalFor(SegmentReadJournal.class, "uitto.journal.query");
        Source<EventEnvelope, NotUsed> events = queries.eventsByTag("lockers", Offset.noOffset());
        TestProbe.create(system).awaitAssert(TIMEOUT, () -> {
            assertEquals(
                    3,
                    events.runWith(Sink.head(), system)
                            .toCompletableFuture()
                            .join()
                            .sequenceNr());
            return null;
        });

        ImportOutcome outcome = get(EntityImport.of(system, key, "uitto.journal.query")
                .withSnapshotStore("uitto.snapshot-store")
                .finish());

        assertTrue(outcome.isComplete(), outcome::toString);
        assertEquals("5", put("a", "6"));
        assertEquals(List.of("5 5 [lockers]", "6 6 [lockers]"), eventsOf("a"));
    }

    @Test
    void refusesWhatDoesNotApplyToDurableStates() {
        assertThrows(IllegalStateException.class, EntityImport.ofDurableState(system, key, JDBC)::withGaps);
        assertThrows(ConfigurationException.class, EntityImport.ofDurableState(system, key, "old-journal")::run);
    }

    private void host(Function<PersistenceId, ReplicatedBehavior<Put, ?, ?>> behavior) throws Exception {
        ClusterSharding sharding = ClusterSharding.get(system);
        sharding.init(Entity.of(key, context -> behavior.apply(persistenceId(context.getEntityId())))
                .withGroups(1));
    }

    private PersistenceId persistenceId(String entityId) {
        return PersistenceId.of(key.name(), entityId);
    }

    private String former(String plugin, String entityId, String... items) throws Exception {
        return run(new Lockers.Former(persistenceId(entityId), plugin), items);
    }

    /** Recovers an actor, sends it the items, and returns its last reply. */
    private static String run(Behavior<Put> behavior, String... items) throws Exception {
        ActorRef<Put> actor = system.systemActorOf(behavior, UUID.randomUUID().toString(), Props.empty());
        String reply = "";
        for (String item : items) {
            reply = get(
                    AskPattern.<Put, String>ask(actor, replyTo -> new Put(item, replyTo), TIMEOUT, system.scheduler()));
        }
        return reply;
    }

    private String put(String entityId, String item) throws Exception {
        return get(ClusterSharding.get(system)
                .entityRefFor(key, entityId)
                .<String>ask(replyTo -> new Put(item, replyTo), TIMEOUT));
    }

    private List<String> eventsOf(String entityId) throws Exception {
        return get(Events.of(system)
                .currentEventsBySlices(key, 0, 1023, EventOffset.NONE)
                .map(envelope -> envelope.event())
                .collectType(Happened.class)
                .filter(happened -> happened.entityId().equals(entityId))
                .map(happened -> happened.sequenceNr() + " "
                        + happened.event(Content.class).item() + " " + happened.tags())
                .runWith(Sink.seq(), system));
    }

    private void sql(String command, String entityId) throws SQLException {
        try (Connection connection = DriverManager.getConnection(URL);
                Statement statement = connection.createStatement()) {
            assertEquals(
                    1,
                    statement.executeUpdate(command + " WHERE \"persistence_id\" = '"
                            + persistenceId(entityId).id() + "'"));
        }
    }

    private static ImportOutcome complete(long entities, long events) {
        return new ImportOutcome(entities, events, 0, Map.of(), List.of());
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(90, TimeUnit.SECONDS);
    }
}
