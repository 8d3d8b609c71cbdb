package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;

/** Transactions on the disk store. */
@Tag("thorough")
class RocksTransactionTest {
    record Point(int x) implements KryoSerializable {}

    record Bag(HashMap<String, Object> items) implements KryoSerializable {}

    @Test
    void anUnchangedHashMapIsNoConflictAfterALoad(@TempDir Path folder) {
        EntityTypeKey<RecordCommand<Bag>> key = RecordBehavior.typeKey("Bag");
        try (var cluster =
                new NotebookCluster(folder, NotebookCluster.LINE + "uitto.entities { store = disk, awake = 1 }", "a")) {
            ActorSystem<Void> system = cluster.startAll(List.of());
            ClusterSharding.get(system).init(Entity.of(key, context -> new RecordBehavior<Bag>(context) {}));
            BlockingRecords<Bag> bags =
                    Records.of(system, key).withTimeout(NotebookCluster.TIMEOUT).blocking();
            HashMap<String, Object> items = new HashMap<>(4096);
            IntStream.range(0, 30).forEach(i -> items.put("item " + i * 7919, i));
            bags.create("numbers", new Bag(items));
            bags.create("points", new Bag(new HashMap<>(Map.of("origin", new Point(0)))));
            AtomicInteger attemptCount = new AtomicInteger();

            Transactions.of(system).withTimeout(NotebookCluster.TIMEOUT).run(tx -> {
                attemptCount.incrementAndGet();
                tx.get(key, "numbers");
                tx.get(key, "points"); // Its schema must not become a part of the first reply.
                cluster.snapshot("a");
                return tx.delete(key, "numbers");
            });

            assertEquals(1, attemptCount.get());
        }
    }
}
