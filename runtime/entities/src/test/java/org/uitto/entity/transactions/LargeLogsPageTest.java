package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.joined;
import static org.uitto.internal.testing.Failures.assertFails;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.ReplicationException;

/** Runs the example of {@code docs/operate/large-logs.md}. */
@Tag("thorough")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LargeLogsPageTest {
    record Tenant(String cell) implements KryoSerializable {}

    record Order(String tenant) implements KryoSerializable {}

    record Line(String product) implements KryoSerializable {}

    record Cell(String name, EntityTypeKey<RecordCommand<Order>> orders, EntityTypeKey<RecordCommand<Line>> lines) {
        static Cell named(String name) {
            return new Cell(name, RecordBehavior.typeKey("Order-" + name), RecordBehavior.typeKey("Line-" + name));
        }
    }

    private static final Duration TIMEOUT = TransactionCluster.TIMEOUT;
    private static final EntityTypeKey<RecordCommand<Tenant>> TENANT = RecordBehavior.typeKey("Tenant");
    private static final Cell EU = Cell.named("eu");
    private static final Cell US = Cell.named("us");

    private final LoopbackCluster cluster = new LoopbackCluster(ConfigFactory.parseString("""
            uitto.entities.shared-log = main
            uitto.entities.shared-log-by-type { Order-eu = eu, Line-eu = eu, Order-us = us, Line-us = us }
            """), "a");
    private final ActorSystem<Void> node = cluster.startNode("a");
    private final Transactions transactions = Transactions.of(node).withTimeout(TIMEOUT);
    private final BlockingRecords<Tenant> tenants = records(TENANT);

    private <T> BlockingRecords<T> records(EntityTypeKey<RecordCommand<T>> type) {
        return Records.of(node, type).withTimeout(TIMEOUT).blocking();
    }

    @BeforeAll
    void start() {
        ClusterSharding sharding = ClusterSharding.get(node);
        sharding.init(Entity.of(TENANT, context -> new RecordBehavior<Tenant>(context) {}));
        for (Cell cell : List.of(EU, US)) {
            sharding.init(Entity.of(cell.orders(), context -> new RecordBehavior<Order>(context) {}));
            sharding.init(Entity.of(cell.lines(), context -> new RecordBehavior<Line>(context) {}));
        }
        for (EntityTypeKey<?> type : sharding.entityTypes()) {
            Waiting.waitAtMost(TIMEOUT).ignoreExceptions().until(() -> joined(sharding.count(type, TIMEOUT)) == 0);
        }
        tenants.put("acme", new Tenant("eu"));
        tenants.put("globex", new Tenant("us"));
        order("globex", "1", "tea");
        assertEquals(Optional.of(new Line("tea")), records(US.lines()).get("1/1"));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private String order(String tenant, String orderId, String product) {
        Cell cell = Cell.named(tenants.get(tenant).orElseThrow().cell());
        return transactions
                .in(cell.name())
                .withIdempotencyKey(tenant, orderId, product)
                .blocking()
                .call(new PlaceOrder(cell.name(), tenant, orderId, product));
    }

    record PlaceOrder(String cellName, String tenant, String orderId, String product) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            Cell cell = Cell.named(cellName);
            tx.create(cell.orders(), orderId, new Order(tenant));
            tx.create(cell.lines(), orderId + "/1", new Line(product));
            return orderId;
        }
    }

    record Create(String cell, String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            tx.create(Cell.named(cell).orders(), id, new Order("acme"));
            return true;
        }
    }

    record Exists(String cell, String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            return tx.get(Cell.named(cell).orders(), id).isPresent();
        }
    }

    @Test
    void aCellHasItsOwnKeysAndWorksWithoutTheOtherLogs() {
        Raft.get(node).stop("shared-us");
        Transactions eu = transactions.in("eu");

        for (int call = 0; call < 2; call++) { // The second creation of a record would be refused.
            assertEquals("1", order("acme", "1", "coffee"));
            joined(eu.withIdempotencyKey("anna", "submit", "x")
                    .submit(tx -> tx.create(EU.orders(), "2", new Order("acme"))));
            assertTrue(joined(transactions
                    .withIdempotencyKey("anna", "call", "x")
                    .in("eu")
                    .call(new Create("eu", "3"))));
            int result = call;
            assertEquals(0, eu.withIdempotencyKey("anna", "no step", "x").<Integer>run(_ -> result));
        }

        assertEquals(Set.of("1", "2", "3"), records(EU.orders()).all().keySet());
        assertEquals(Optional.of(new Line("coffee")), records(EU.lines()).get("1/1"));
        assertTrue(joined(eu.read(new Exists("eu", "3"))));
    }

    @Test
    void aStepInAnotherLogIsRefused() {
        Transactions main = transactions.in("main");
        List<Executable> calls = List.of(
                () -> main.run(tx -> tx.get(EU.orders(), "x")),
                () -> main.run(tx -> tx.all(EU.orders())),
                () -> joined(main.submit(tx -> tx.create(EU.orders(), "x", new Order("acme")))),
                () -> joined(main.withIdempotencyKey("anna", "key", "x").call(new Create("eu", "x"))),
                () -> joined(main.read(new Exists("eu", "x"))));

        for (Executable call : calls) {
            Throwable failure = StageFailures.causeOf(assertThrows(RuntimeException.class, call));
            assertEquals(IllegalStateException.class, failure.getClass());
            assertTrue(
                    failure.toString().contains("limited to shared-main, but Order-eu is in shared-eu"),
                    failure::toString);
        }
        assertEquals(Optional.empty(), records(EU.orders()).get("x"));
    }

    @Test
    void aWrongNameIsRefused() {
        assertFails(IllegalArgumentException.class, () -> transactions.in("shared-eu"), "without the prefix");
        assertFails(
                ReplicationException.NotLeader.class,
                () -> transactions
                        .in("asia")
                        .withIdempotencyKey("anna", "key", "x")
                        .run(_ -> 1),
                "no node runs the log shared-asia",
                "shared-eu");
    }
}
