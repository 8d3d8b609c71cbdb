package org.uitto.samples.moving;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.ProjectionManagement;
import org.apache.pekko.projection.jdbc.javadsl.JdbcHandler;
import org.apache.pekko.projection.jdbc.javadsl.JdbcProjection;
import org.apache.pekko.stream.javadsl.Sink;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.importing.EntityImport;
import org.uitto.entity.importing.ImportOutcome;
import org.uitto.internal.testing.OneNode;
import org.uitto.query.javadsl.ReplicatedReadJournal;
import org.uitto.samples.accounts.Account;
import org.uitto.samples.accounts.Account.Deposit;
import org.uitto.samples.accounts.Account.Look;
import org.uitto.samples.accounts.Account.Paid;
import org.uitto.samples.accounts.Account.State;
import org.uitto.samples.docs.Block;
import org.uitto.samples.moving.FormerAccount.Deposited;
import org.uitto.samples.shop.Transaction;
import org.uitto.tools.server.LoopbackPorts;

/**
 * The procedure of docs/guide/importing-events.md, with an H2 journal to which a Pekko Persistence application is still
 * writing.
 */
@Timeout(300)
class MovedAccountsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int MANY = 150;

    @TempDir
    private Path folder = Path.of("");

    private FormerBank former;
    private Config settings;
    private ActorSystem<Void> node;

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(120, TimeUnit.SECONDS);
    }

    @BeforeEach
    void start() {
        former = new FormerBank(folder);
        settings = ConfigFactory.parseString(
                        "pekko.projection { jdbc.dialect = h2-dialect, management.operation-timeout = 60 s }")
                .withFallback(FormerBank.journal(folder))
                .withFallback(OneNode.settings(folder, LoopbackPorts.one()));
        node = ActorSystem.create(Behaviors.empty(), "page", settings);
        ClusterSharding.get(node).init(Entity.of(Account.KEY, context -> new Account(context.getEntityId())));
    }

    private static void stop(ActorSystem<Void> system) throws Exception {
        system.terminate();
        get(system.getWhenTerminated());
    }

    @AfterEach
    void stop() throws Exception {
        stop(node);
        former.close();
    }

    private static EntityImport translated(EntityImport accounts) {
        return accounts.translating(
                event -> event instanceof Deposited old ? List.of(new Paid(old.amount())) : List.of(event));
    }

    private long balanceOf(String id) throws Exception {
        return get(ClusterSharding.get(node).entityRefFor(Account.KEY, id).<State>ask(Look::new, TIMEOUT))
                .balance();
    }

    @Tag("thorough")
    @Test
    void importedAccountsKeepTheirBalances() throws Exception {
        get(former.pay("anna", List.of(100L, -30L)));
        get(former.pay("bert", List.of(5L)));

        EntityImport accounts = translated(EntityImport.of(node, Account.KEY, "jdbc-read-journal"));
        ImportOutcome first = get(accounts.run());
        get(former.pay("anna", List.of(7L)));
        get(former.pay("cleo", List.of(1L)));
        ImportOutcome last = get(accounts.finish());

        assertEquals(new ImportOutcome(2, 3, 0, Map.of(), List.of()), first);
        assertEquals(new ImportOutcome(3, 2, 0, Map.of(), List.of()), last);
        assertEquals(
                Block.with("docs/guide/importing-events.md", "entities are complete")
                        .text(),
                first + "\n" + last);
        assertEquals(List.of(77L, 5L, 1L), List.of(balanceOf("anna"), balanceOf("bert"), balanceOf("cleo")));
        long balance = get(ClusterSharding.get(node)
                .entityRefFor(Account.KEY, "anna")
                .<Long>askWithStatus(replyTo -> new Deposit(3, replyTo), TIMEOUT));
        assertEquals(80, balance);
        assertEquals(new ImportOutcome(3, 0, 0, Map.of(), List.of()), get(accounts.finish()));
    }

    @Tag("thorough")
    @Test
    void aKeptReadModelGetsOnlyTheEventsAfterTheImport() throws Exception {
        get(former.pay("anna", List.of(100L, -30L)));
        get(translated(EntityImport.of(node, Account.KEY, "jdbc-read-journal")).finish());
        ActorSystem<Void> system = node;
        ProjectionId id = ProjectionId.of("balances", "all");
        var ignoring = startProjection(id, "ignoring", _ -> {});

        var journal = PersistenceQuery.get(system)
                .getReadJournalFor(ReplicatedReadJournal.class, ReplicatedReadJournal.Identifier());
        CompletionStage<Done> stored = journal.currentEventsBySlices("Account", 0, 1023, Offset.noOffset())
                .runWith(Sink.last(), system)
                .thenCompose(last -> ProjectionManagement.get(system).updateOffset(id, last.offset()));
        get(stored);
        ignoring.tell(ProjectionBehavior.stopMessage());
        TestProbe.create(system).expectTerminated(ignoring, TIMEOUT);

        List<Object> handled = new CopyOnWriteArrayList<>();
        startProjection(id, "real", handled::add);
        get(ClusterSharding.get(node)
                .entityRefFor(Account.KEY, "anna")
                .<Long>askWithStatus(replyTo -> new Deposit(3, replyTo), TIMEOUT));
        waitAtMost(TIMEOUT).until(() -> !handled.isEmpty());
        assertEquals(List.of(new Paid(3)), handled);
    }

    private ActorRef<ProjectionBehavior.Command> startProjection(ProjectionId id, String name, Consumer<Object> handler)
            throws Exception {
        JdbcDataSource database = new JdbcDataSource();
        database.setURL("jdbc:h2:mem:offsets-" + folder.getFileName() + ";DB_CLOSE_DELAY=-1");
        get(JdbcProjection.createTablesIfNotExists(() -> new Transaction(database), node));
        return node.systemActorOf(
                ProjectionBehavior.create(JdbcProjection.exactlyOnce(
                        id,
                        EventSourcedProvider.<Object>eventsBySlices(
                                node, ReplicatedReadJournal.Identifier(), "Account", 0, 1023),
                        () -> new Transaction(database),
                        () -> JdbcHandler.fromFunction((_, envelope) -> {
                            handler.accept(envelope.event());
                        }),
                        node)),
                name,
                Props.empty());
    }

    /** The importing process stops midway, and another one completes the import. */
    @Tag("thorough")
    @Test
    void resumesAnInterruptedImport() throws Exception {
        List<Long> payments = Collections.nCopies(200, -1L); // Their events need no translation.
        for (int i = 0; i < MANY; i++) {
            get(former.pay("account-" + i, payments));
        }
        ActorSystem<Void> system = ActorSystem.create(
                Behaviors.empty(),
                "page",
                ConfigFactory.parseString("uitto.node = \"\", pekko.remote.artery.canonical.port = 0")
                        .withFallback(settings));
        EntityImport accounts = EntityImport.of(system, Account.KEY, "jdbc-read-journal");
        CompletionStage<ImportOutcome> outcome = accounts.run();
        while (!outcome.toCompletableFuture().isDone()
                && get(ClusterSharding.get(node).count(Account.KEY, TIMEOUT)) < 10) {
            Thread.onSpinWait();
        }
        stop(system);

        ImportOutcome rest =
                get(EntityImport.of(node, Account.KEY, "jdbc-read-journal").finish());

        assertEquals(MANY, rest.entities());
        assertEquals(0, rest.skipped());
        for (int i = 0; i < MANY; i++) {
            assertEquals(-payments.size(), balanceOf("account-" + i));
        }
    }
}
