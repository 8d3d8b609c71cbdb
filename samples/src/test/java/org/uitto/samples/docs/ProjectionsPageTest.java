package org.uitto.samples.docs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.javadsl.ProjectionManagement;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.events.EventsGoneException;
import org.uitto.internal.testing.OneNode;
import org.uitto.query.ReplicatedOffset;
import org.uitto.query.javadsl.ReplicatedReadJournal;
import org.uitto.samples.shop.Cart;
import org.uitto.samples.shop.PopularityHandler;
import org.uitto.samples.shop.PopularityProjection;
import org.uitto.samples.shop.PopularityTable;
import org.uitto.samples.shop.Transaction;
import org.uitto.tools.server.LoopbackPorts;

/** Runs the example and the procedures of docs/guide/projections.md. */
@Tag("thorough")
@Timeout(300)
class ProjectionsPageTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final JdbcDataSource database = new JdbcDataSource();
    private ActorSystem<Void> system;

    @BeforeEach
    void startNode(@TempDir Path folder) throws SQLException {
        database.setURL("jdbc:h2:mem:" + folder.getFileName() + ";DB_CLOSE_DELAY=-1");
        system = ActorSystem.create(
                Behaviors.empty(),
                "pages",
                ConfigFactory.parseString("""
                include required(classpath("shop.conf"))
                pekko.projection { jdbc.dialect = h2-dialect, management.operation-timeout = 60 s }
                uitto { events.keep = log, snapshot.retained-log-bytes = 1 B }
                """)
                        .withFallback(OneNode.patientSettings(folder, LoopbackPorts.one()))
                        .resolve());
        PopularityTable.create(database);
        JdbcProjection.createTablesIfNotExists(() -> new Transaction(database), system)
                .toCompletableFuture()
                .join();
        Cart.init(system);
        PopularityProjection.init(system, database, PopularityHandler::new);

        add("anna", "tea", 2);
        add("bert", "tea", 3);
        add("bert", "jam", 1);
        awaitTable(Block.with("docs/guide/projections.md", "{tea=").text());
    }

    @AfterEach
    void stopNode() {
        system.terminate();
        join(system.getWhenTerminated());
    }

    @Test
    void aRefilledReadModelCountsEachEventOnce() throws SQLException {
        ProjectionManagement management = ProjectionManagement.get(system);
        List<ProjectionId> ids = Cart.TAGS.stream()
                .map(tag -> ProjectionId.of("popularity", tag))
                .toList();

        ids.forEach(id -> management.pause(id).toCompletableFuture().join());
        try (var connection = database.getConnection();
                var statement = connection.createStatement()) {
            statement.execute("DELETE FROM popularity");
        }
        ids.forEach(id -> management.clearOffset(id).toCompletableFuture().join());
        ids.forEach(id -> management.resume(id).toCompletableFuture().join());

        add("anna", "egg", 2);
        add("bert", "egg", 2);
        awaitTable("{tea=5, egg=4, jam=1}");
    }

    @Test
    void aProjectionContinuesAfterEventsThatAreGone() {
        ProjectionManagement management = ProjectionManagement.get(system);
        ProjectionId id =
                ProjectionId.of("popularity", Cart.TAGS.get(Math.floorMod("anna".hashCode(), Cart.TAGS.size())));
        join(management.pause(id));
        var operations = Raft.get(system).operations();
        for (int i = 0; i < 5; i++) {
            add("anna", "fig", 1);
            join(operations.takeSnapshot(Cart.KEY.group(), operations.contacts().getFirst(), TIMEOUT));
        }
        join(management.resume(id));
        add("anna", "egg", 9);

        ReplicatedOffset stored = management
                .<ReplicatedOffset>getOffset(id)
                .toCompletableFuture()
                .join()
                .orElse(ReplicatedOffset.NONE);
        var journal = PersistenceQuery.get(system)
                .getReadJournalFor(ReplicatedReadJournal.class, ReplicatedReadJournal.Identifier());
        try {
            journal.currentEventsByTag(id.key(), stored)
                    .run(system)
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException failure) {
            if (!(failure.getCause() instanceof EventsGoneException gone)) {
                throw failure;
            }
            management
                    .updateOffset(id, stored.with(Cart.KEY.group(), gone.oldest()))
                    .toCompletableFuture()
                    .join();
        }

        Map<String, Long> table =
                waitAtMost(TIMEOUT).until(() -> PopularityTable.top(database), top -> top.containsKey("egg"));
        assertTrue(table.getOrDefault("fig", 0L) < 5, "some events were gone");
        table.remove("fig");
        assertEquals(Map.of("egg", 9L, "tea", 5L, "jam", 1L), table);
    }

    private void add(String cart, String item, int quantity) {
        join(ClusterSharding.get(system)
                .entityRefFor(Cart.KEY, cart)
                .<Cart.Summary>askWithStatus(replyTo -> new Cart.AddItem(item, quantity, replyTo), TIMEOUT));
    }

    private void awaitTable(String expected) {
        waitAtMost(TIMEOUT)
                .untilAsserted(() ->
                        assertEquals(expected, PopularityTable.top(database).toString()));
    }

    private static <T> T join(CompletionStage<T> stage) {
        return stage.toCompletableFuture().join();
    }
}
