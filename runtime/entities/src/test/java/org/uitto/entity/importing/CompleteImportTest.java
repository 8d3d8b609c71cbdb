package org.uitto.entity.importing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.ConfigurationException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.persistence.JournalProtocol.DeleteMessagesTo;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.jdbc.testkit.javadsl.SchemaUtils;
import org.apache.pekko.persistence.typed.NoOpEventAdapter;
import org.apache.pekko.stream.javadsl.Sink;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.LoopbackCluster;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityEvent.Happened;
import org.uitto.entity.EntitySplitting;
import org.uitto.entity.EntityTypeKey;
import org.uitto.events.EventOffset;
import org.uitto.events.Events;
import org.uitto.internal.testing.OneNode;

/** An import from the real JDBC plugins is complete, or reports what is missing. Each test has its own entity type. */
@Timeout(300)
@SuppressWarnings("NullAway.Init")
class CompleteImportTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String URL = "jdbc:h2:mem:tills;DATABASE_TO_UPPER=false;DB_CLOSE_DELAY=-1";
    private static final long NO_SNAPSHOT = -1;

    private static ActorSystem<Void> system;
    private static int types;

    private final EntityTypeKey<Till.Add> key = EntityTypeKey.create(Till.Add.class, "Till" + ++types);

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        system = ActorSystem.create(
                Behaviors.empty(),
                "tills",
                ConfigFactory.parseString(Till.REGISTRATIONS + """
                                uitto.entities.shared-log = none
                                h2 {
                                  profile = "slick.jdbc.H2Profile$"
                                  db { url = "%s", driver = org.h2.Driver, numThreads = 2, maxConnections = 2, minConnections = 1 }
                                }
                                jdbc-journal { slick = ${h2}, circuit-breaker.max-failures = 1000 }
                                jdbc-read-journal.slick = ${h2}
                                jdbc-snapshot-store.slick = ${h2}
                                pekko.persistence { journal.plugin = jdbc-journal, snapshot-store.plugin = jdbc-snapshot-store }
                                pekko.actor { allow-java-serialization = on, warn-about-java-serializer-usage = off }
                                uitto.log { journal = uitto.journal, snapshot-store = uitto.snapshot-store }
                                """.formatted(URL))
                        .resolve()
                        .withFallback(OneNode.settings(folder, LoopbackCluster.nextFreePort())));
        get(SchemaUtils.createIfNotExists(system));
    }

    @AfterAll
    static void stop() throws Exception {
        system.terminate();
        get(system.getWhenTerminated());
    }

    @BeforeEach
    void host() {
        ClusterSharding.get(system).init(Entity.of(key, _ -> new Till()).withGroups(1));
    }

    @Test
    void importsSnapshotAndLaterEventsWhereEventsWereDeleted() throws Exception {
        persist("only-snapshot", 1, 700L);
        delete("only-snapshot", 1);
        persist("both", 2, 1L, 20L);
        persist("both", NO_SNAPSHOT, 300L);
        delete("both", 2);
        persist("no-rows", 1, 9L);
        sql("DELETE FROM \"event_journal\" WHERE \"persistence_id\" = '" + persistenceId("no-rows") + "'");

        ImportOutcome outcome = get(adapted().finish());

        assertEquals(new ImportOutcome(3, 1, 0, Map.of(), List.of()), outcome);
        assertTrue(outcome.isComplete(), outcome::toString);
        assertEquals(List.of(700L, 321L, 9L), List.of(add("only-snapshot", 0), add("both", 0), add("no-rows", 0)));
        assertEquals(
                new ImportOutcome(3, 0, 0, Map.of(), List.of()), get(adapted().finish()));
        assertEquals(
                List.of(new Happened("both", new Till.Added(300))),
                get(Events.of(system)
                        .currentEventsBySlices(key, 0, 1023, EventOffset.NONE)
                        .map(envelope -> envelope.event())
                        .runWith(Sink.seq(), system)));
    }

    @Tag("thorough")
    @Test
    void followsAnApplicationThatDeletesEventsBetweenRuns() throws Exception {
        persist("open", NO_SNAPSHOT, 1L);
        persist("used", NO_SNAPSHOT, 1L);
        get(adapted().run());
        add("used", 5);
        for (String id : List.of("open", "used")) {
            persist(id, 3, 20L, 300L);
            delete(id, 3);
        }

        ImportOutcome outcome = get(adapted().finish());

        assertEquals(321, add("open", 0));
        assertEquals(1, outcome.entities());
        assertSkipped(outcome, "used", "has persisted events of its own since event 1");
    }

    @Tag("thorough")
    @Test
    void namesEachEntityWhoseSnapshotCannotBeUsed() throws Exception {
        persist("anna", 1, 700L);
        delete("anna", 1);
        persist("no-snapshot", NO_SNAPSHOT, 1L);
        delete("no-snapshot", 1);

        ImportOutcome plain = get(tills().run());
        assertSkipped(plain, "anna", "withSnapshotAdapter");
        assertSkipped(plain, "no-snapshot", "jdbc-snapshot-store has no snapshot");
        assertSkipped(get(tills().translatingSnapshots(_ -> "text").run()), "anna", "is a java.lang.String");
        assertSkipped(get(adapted().translating(List::of).run()), "anna", "translatingSnapshots");
        assertSkipped(
                get(adapted()
                        .withSnapshotStore("pekko.persistence.no-snapshot-store")
                        .run()),
                "anna",
                "withSnapshotStore");
        assertEquals(0, get(ClusterSharding.get(system).count(key, TIMEOUT)));
    }

    @Tag("thorough")
    @Test
    void appliesTypedEventAdapterAndRefusesToSkipIt() throws Exception {
        persist(new FormerTill(persistenceId("anna"), "euros", NO_SNAPSHOT), List.of(3L));

        assertSkipped(get(tills().run()), "anna", "with manifest \"euros\"");
        assertEquals(0, add("anna", 0));

        assertTrue(get(adapted().run()).isComplete());
        assertEquals(300, add("anna", 0));
    }

    @Tag("thorough")
    @Test
    void aTranslationDoesNotExcuseAMissingAdapter() throws Exception {
        persist(new FormerTill(persistenceId("anna"), "cents", NO_SNAPSHOT), List.of(3L));

        EntityImport translated = tills().translating(List::of);

        assertSkipped(get(translated.run()), "anna", "returns each event unchanged");
        assertEquals(0, add("anna", 0));

        assertTrue(get(translated.withEventAdapter(NoOpEventAdapter.instance()).run())
                .isComplete());
        assertEquals(3, add("anna", 0));
    }

    @Tag("thorough")
    @Test
    void readsHistoriesOfSeveralPages() throws Exception {
        persist(new FormerTill(persistenceId("anna"), "", NO_SNAPSHOT), Collections.nCopies(801, 1L));

        assertEquals(new ImportOutcome(1, 801, 0, Map.of(), List.of()), get(tills().run()));
        assertEquals(801, add("anna", 0));
    }

    @Tag("thorough")
    @Test
    void failsIfTheJournalDisappearsAfterTheIdsWereListed() throws Exception {
        persist("anna", NO_SNAPSHOT, 1L);
        persist("bert", NO_SNAPSHOT, 2L);
        EntityImport losing = tills().withParallelism(1).translating(event -> {
            sql("ALTER TABLE \"event_journal\" RENAME TO \"away\"");
            return List.of(event);
        });

        try {
            ExecutionException failure = assertThrows(ExecutionException.class, () -> get(losing.run()));
            assertTrue(failure.toString().contains("jdbc-read-journal cannot be read"), failure::toString);
        } finally {
            sql("ALTER TABLE \"away\" RENAME TO \"event_journal\"");
        }

        assertEquals(new ImportOutcome(2, 1, 0, Map.of(), List.of()), get(tills().run()));
    }

    @Test
    @Tag("thorough")
    void followsASplitThatHappensWhileItRuns() throws Exception {
        List<String> ids = List.of("anna", "bert", "cleo", "dora", "emil");
        for (String id : ids) {
            persist(id, NO_SNAPSHOT, 1L, 20L);
        }
        EntityImport splitting = tills().withParallelism(1).translating(event -> {
            EntitySplitting.of(system)
                    .split(key, 1, TIMEOUT)
                    .toCompletableFuture()
                    .join();
            return List.of(event);
        });

        assertEquals(new ImportOutcome(5, 10, 0, Map.of(), List.of()), get(splitting.finish()));

        assertEquals(2, get(ClusterSharding.get(system).groups(key, TIMEOUT)).size());
        for (String id : ids) {
            assertEquals(21, add(id, 0));
        }
    }

    @Tag("thorough")
    @Test
    void refusesPluginsOfAnotherKind() {
        assertThrows(
                ConfigurationException.class,
                () -> tills().withSnapshotStore("jdbc-journal").run());
        assertThrows(
                ConfigurationException.class,
                () -> tills().withWriteJournal("no-such-plugin").run());
    }

    private EntityImport tills() {
        return EntityImport.of(system, key, "jdbc-read-journal");
    }

    private EntityImport adapted() {
        FormerTill old = new FormerTill("unused", "", NO_SNAPSHOT);
        EntityImport entities = tills();
        return entities.withEventAdapter(old.eventAdapter()).withSnapshotAdapter(old.snapshotAdapter());
    }

    private void assertSkipped(ImportOutcome outcome, String id, String reason) {
        assertFalse(outcome.isComplete());
        assertTrue(outcome.reasons().getOrDefault(persistenceId(id), "").contains(reason), outcome.reasons()::toString);
    }

    private String persistenceId(String id) {
        return key.name() + "|" + id;
    }

    private void persist(String id, long snapshotAt, Long... amounts) throws Exception {
        persist(new FormerTill(persistenceId(id), "", snapshotAt), List.of(amounts));
    }

    /** The second command is handled only after a snapshot has been saved. */
    private static void persist(FormerTill till, List<Long> amounts) throws Exception {
        ActorRef<FormerTill.Add> actor =
                system.systemActorOf(till, UUID.randomUUID().toString(), Props.empty());
        for (List<Long> each : List.of(amounts, List.<Long>of())) {
            get(AskPattern.<FormerTill.Add, Long>ask(
                    actor, replyTo -> new FormerTill.Add(each, replyTo), TIMEOUT, system.scheduler()));
        }
    }

    private void delete(String id, long upTo) throws Exception {
        get(Patterns.askWithReplyTo(
                Persistence.get(system).journalFor("jdbc-journal", ConfigFactory.empty()),
                replyTo -> new DeleteMessagesTo(persistenceId(id), upTo, replyTo),
                TIMEOUT));
    }

    private static void sql(String command) {
        try (Connection connection = DriverManager.getConnection(URL);
                Statement statement = connection.createStatement()) {
            statement.execute(command);
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    private long add(String id, long cents) throws Exception {
        return get(ClusterSharding.get(system)
                .entityRefFor(key, id)
                .<Long>ask(replyTo -> new Till.Add(cents, replyTo), TIMEOUT));
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(120, TimeUnit.SECONDS);
    }
}
