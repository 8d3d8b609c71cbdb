package org.uitto.entity.transactions;

import static org.uitto.internal.testing.Failures.assertFails;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.replicated.ReplicationException;

/** Transactions whose types cannot take part. */
@Tag("thorough")
class UnavailableTypesTest {

    @Test
    void aClientLearnsThatTheClusterLacksAType() {
        try (var cluster = new TransactionCluster("uitto.proxy.give-up-after = 3 s", "a")) {
            Transactions transactions = cluster.transactions;
            assertFails(
                    ReplicationException.NotLeader.class,
                    () -> transactions
                            .withTimeout(Duration.ofMillis(200))
                            .run(tx -> tx.get(RecordBehavior.<Clinic.Owner>typeKey("Missing"), "anna")),
                    "[Missing]",
                    "uitto status");
        }
    }

    @Test
    void listAndFindNeedRecords() {
        var key = EntityTypeKey.create(Account.Command.class, "Indexed");
        View<Long, Done> view = View.of(key, "balance", 1, (_, balance) -> List.of(View.row(Key.of(balance))));
        Unique<Long> unique = Unique.of(key, "balance", 1, balance -> Optional.of(Key.of(balance)));
        try (var cluster = new TransactionCluster("", "a")) {
            ClusterSharding sharding = ClusterSharding.get(cluster.nodes.system("a"));
            sharding.init(Entity.of(key, Account::new).withViews(view).withUnique(unique));
            cluster.transactions.run(tx -> tx.tell(sharding.entityRefFor(key, "anna"), new Account.Credit(1)));

            assertFails(
                    IllegalStateException.class,
                    () -> cluster.transactions.run(tx -> tx.list(sharding.query(view))),
                    "Indexed is not a type of records");
            assertFails(
                    IllegalStateException.class,
                    () -> cluster.transactions.run(tx -> tx.find(unique, Key.of(1L))),
                    "Use rows and read");
        }
    }
}
