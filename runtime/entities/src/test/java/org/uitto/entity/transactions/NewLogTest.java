package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import com.typesafe.config.ConfigFactory;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityMoves;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.log.GroupId;

/** Tests transactions while a service gets a second log. */
@Tag("thorough")
class NewLogTest {
    record Order(String product) implements KryoSerializable {}

    private static final EntityTypeKey<RecordCommand<Order>> OLD = RecordBehavior.typeKey("Old");
    private static final EntityTypeKey<RecordCommand<Order>> NEW = RecordBehavior.typeKey("New");

    private final LoopbackCluster cluster = new LoopbackCluster(
            ConfigFactory.parseString("uitto.entities { shared-log = main, shared-log-by-type.New = asia }"), "a", "b");
    private final ActorSystem<Void> first = cluster.startNode("a");
    private final ActorSystem<Void> second = cluster.startNode("b");

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static void init(ActorSystem<?> node, EntityTypeKey<RecordCommand<Order>> type) {
        ClusterSharding.get(node).init(Entity.of(type, context -> new RecordBehavior<Order>(context) {}));
    }

    private static String order(Transactions keyed, EntityTypeKey<RecordCommand<Order>> type, String id) {
        return keyed.withTimeout(TIMEOUT).run(tx -> {
            tx.create(type, id, new Order("tea"));
            return id;
        });
    }

    @Test
    void aLogThatWaitsForTheOtherNodesStopsNoKey() {
        List.of(first, second).forEach(node -> init(node, OLD));
        order(Transactions.of(first), OLD, "first");
        init(first, NEW);
        Waiting.waitAtMost(TIMEOUT)
                .until(() -> joined(Raft.get(first).operations().groups(cluster.contact("a"), TIMEOUT))
                        .contains(new GroupId("shared-asia")));
        Transactions keyed = Transactions.of(first).withIdempotencyKey("anna", "key", "tea");

        assertEquals(List.of("1", "1"), List.of(order(keyed, OLD, "1"), order(keyed, OLD, "2")));

        init(second, NEW);
        assertEquals("3", order(Transactions.of(first).in("asia").withIdempotencyKey("anna", "new", "tea"), NEW, "3"));
        assertEquals("3", order(Transactions.of(second).withIdempotencyKey("anna", "new", "tea"), OLD, "4"));
    }

    @Test
    void aClientFindsTheTypesThatWereMovedIntoALog() {
        EntityTypeKey<RecordCommand<Order>> other = RecordBehavior.typeKey("Other");
        Transactions client = Transactions.of(cluster.startClient("client")).withTimeout(TIMEOUT);
        for (ActorSystem<Void> node : List.of(first, second)) {
            List.of(OLD, other, NEW).forEach(type -> init(node, type));
        }
        List.of(OLD, other, NEW).forEach(type -> order(client, type, "before"));
        List.of(OLD, other).forEach(type -> joined(EntityMoves.of(first).toSharedLog(type, "asia", TIMEOUT)));

        order(client.in("asia"), OLD, "after");
        joined(client.submit(tx -> {
            tx.create(NEW, "after", new Order("tea"));
            return tx.create(other, "after", new Order("tea"));
        }));

        for (EntityTypeKey<?> type : List.of(OLD, other, NEW)) {
            assertEquals(2, joined(ClusterSharding.get(first).count(type, TIMEOUT)));
        }
    }

    @Test
    void aKeyWaitsForALogOfTheSettingsThatHasNotStarted() {
        var placed = Transactions.of(first)
                .withTimeout(TIMEOUT)
                .in("asia")
                .withIdempotencyKey("anna", "key", "tea")
                .submit(tx -> tx.create(NEW, "1", new Order("tea")));

        List.of(first, second).forEach(node -> init(node, NEW));

        joined(placed);
        assertEquals(1, joined(ClusterSharding.get(first).count(NEW, TIMEOUT)));
    }
}
