package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;

/** Runs the example of {@code docs/operate/large-logs.md}, with one cell that has stopped. */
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
            Waiting.waitAtMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> TransactionCluster.joined(sharding.count(type, TIMEOUT)) == 0);
        }
        tenants.put("acme", new Tenant("eu"));
        tenants.put("globex", new Tenant("us"));
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private String order(String tenant, String orderId, String product) {
        Cell cell = Cell.named(tenants.get(tenant).orElseThrow().cell());
        return transactions.run(tx -> {
            tx.create(cell.orders(), orderId, new Order(tenant));
            tx.create(cell.lines(), orderId + "/1", new Line(product));
            return orderId;
        });
    }

    @Test
    void eachTenantUsesItsOwnCellWhichWorksWithoutTheOthers() {
        order("globex", "1", "tea");
        assertEquals(Set.of("1"), records(US.orders()).all().keySet());

        Raft.get(node).stop("shared-us");
        order("acme", "1", "coffee");

        assertEquals(Optional.of(new Line("coffee")), records(EU.lines()).get("1/1"));
    }
}
