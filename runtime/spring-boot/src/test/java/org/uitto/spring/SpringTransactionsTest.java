package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import javax.sql.DataSource;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseBuilder;
import org.springframework.jdbc.datasource.embedded.EmbeddedDatabaseType;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.spring.CounterApplication.Add;
import org.uitto.spring.CounterApplication.Counter;

/** {@code @Transactional} beside a database. */
@Tag("thorough")
@UittoTest(
        classes = SpringTransactionsTest.Application.class,
        webEnvironment = WebEnvironment.NONE,
        properties = "uitto.proxy.give-up-after=60s")
@DirtiesContext
class SpringTransactionsTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final EntityTypeKey<RecordCommand<Account>> KEY = RecordBehavior.typeKey("Account");
    private static final EntityTypeKey<RecordCommand<Account>> UNUSED = RecordBehavior.typeKey("Unused");
    private static final Account FULL = new Account(100);

    private final ApplicationContext context;
    private final ActorSystem<?> system;
    private final Service service;
    private final BlockingRecords<Account> accounts;

    record Account(long cents) implements KryoSerializable {}

    record Open(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.create(KEY, id, FULL);
            return true;
        }
    }

    record Exists(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            return tx.get(KEY, id).isPresent();
        }
    }

    static class Service {
        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void inNewTransaction(Runnable work) {
            work.run();
        }

        @Transactional(propagation = Propagation.NOT_SUPPORTED)
        public void withoutTransaction(Runnable work) {
            work.run();
        }

        @TransactionalEventListener
        public void afterCommit(Runnable work) {
            work.run();
        }
    }

    @ImportAutoConfiguration(UittoAutoConfiguration.class)
    @EnableTransactionManagement
    @Import(Service.class)
    static class Application {
        @Bean
        DataSource database() {
            return new EmbeddedDatabaseBuilder()
                    .setType(EmbeddedDatabaseType.H2)
                    .generateUniqueName(true)
                    .build();
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource database) {
            return new JdbcTransactionManager(database);
        }

        @Bean
        Entity<RecordCommand<Account>, ?> accounts() {
            return Entity.of(KEY, context -> new RecordBehavior<Account>(context) {});
        }

        @Bean
        Entity<RecordCommand<Account>, ?> unused() {
            return Entity.of(UNUSED, context -> new RecordBehavior<Account>(context) {});
        }

        @Bean
        Entity<Add, ?> counters() {
            return CounterApplication.counters();
        }

        @Bean
        ReplicatedActor<Add> total() {
            return ReplicatedActor.of("total", Counter::new);
        }
    }

    SpringTransactionsTest(@Autowired ApplicationContext context) {
        this.context = context;
        this.system = context.getBean(ActorSystem.class);
        this.service = context.getBean(Service.class);
        this.accounts = Records.of(system, KEY).blocking().withTimeout(TIMEOUT);
    }

    private void assertRefused(Runnable write) {
        String message = assertThrows(IllegalStateException.class, () -> service.inNewTransaction(write))
                .toString();
        for (String part : List.of("Service.inNewTransaction", "procedure", "NOT_SUPPORTED")) {
            assertTrue(message.contains(part), message);
        }
    }

    @Test
    void everyKindOfWriteIsRefusedAndTheDatabaseRollsBack() {
        JdbcTemplate jdbc = new JdbcTemplate(context.getBean(DataSource.class));
        jdbc.execute("create table audit (id int)");
        accounts.create("anna", FULL);
        Records<Account> async = Records.of(system, KEY);
        Transactions transactions = Transactions.of(system);
        var counter = ClusterSharding.get(system).entityRefFor(CounterApplication.KEY, "a");

        assertRefused(() -> {
            jdbc.update("insert into audit values (1)");
            accounts.update("anna", _ -> new Account(70));
        });
        assertRefused(() -> async.put("anna", new Account(0)));
        assertRefused(() -> accounts.delete("anna"));
        assertRefused(() -> accounts.create("ben", FULL));
        assertRefused(() -> transactions.blocking().call(new Open("ben")));
        assertRefused(() -> transactions.run(tx -> tx.create(KEY, "ben", FULL)));
        assertRefused(() -> transactions.runAsync(Runnable::run, tx -> tx.create(KEY, "ben", FULL)));
        assertRefused(() -> transactions.submit(writes -> writes.create(KEY, "ben", FULL)));
        assertRefused(() -> counter.tell(new Add(1, system.ignoreRef())));
        assertRefused(() -> counter.withIdempotencyKey("key").tell(new Add(1, system.ignoreRef())));
        assertRefused(() -> counter.delete(TIMEOUT));

        assertEquals(Map.of("anna", FULL), accounts.getAll(List.of("anna", "ben")));
        assertEquals(0, jdbc.queryForObject("select count(*) from audit", Integer.class));
    }

    private int addToTotal() {
        return AskPattern.<Add, Integer>askWithStatus(
                        Raft.get(system).ref(Add.class, "total"),
                        replyTo -> new Add(1, replyTo),
                        TIMEOUT,
                        system.scheduler())
                .toCompletableFuture()
                .join();
    }

    @Test
    void anAskAndATellOfAReplicatedActorAreRefused() {
        assertRefused(() -> Raft.get(system).ref(Add.class, "total").tell(new Add(5, system.ignoreRef())));
        String message = assertThrows(CompletionException.class, () -> service.inTransaction(this::addToTotal))
                .toString();

        assertTrue(message.contains("NOT_SUPPORTED"), message);
        assertEquals(1, addToTotal());
    }

    @Test
    void readsAreAllowed() {
        accounts.create("read", FULL);

        service.inTransaction(() -> {
            assertEquals(Optional.of(FULL), accounts.get("read"));
            assertEquals(FULL, accounts.all().get("read"));
            assertEquals(
                    Map.of(),
                    Records.of(system, UNUSED).blocking().withTimeout(TIMEOUT).all());
            assertTrue(Transactions.of(system).blocking().read(new Exists("read")));
        });
    }

    @Test
    void writesAreAllowedAfterTheCommitAndWithoutATransaction() {
        service.inTransaction(() -> {
            service.withoutTransaction(() -> accounts.create("suspended", FULL));
            context.publishEvent((Runnable) () -> accounts.create("listener", FULL));
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    assertRefused(() -> accounts.create("nested", FULL));
                    accounts.create("callback", FULL);
                }
            });
        });

        assertEquals(
                3, accounts.getAll(List.of("suspended", "listener", "callback")).size());
    }

    @Test
    @Transactional
    void aTestMayWriteInItsOwnTransactionButAMethodThatJoinsItMayNot() {
        assertTrue(accounts.create("fixture", FULL));

        assertThrows(IllegalStateException.class, () -> service.inTransaction(() -> accounts.delete("fixture")));
    }
}
