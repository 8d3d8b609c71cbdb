package org.uitto.rocksdb.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.BlockingTransactions;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.internal.part.TransactionCounters;

/** Procedures whose records are only on disk. */
@Tag("thorough")
class RocksProceduresTest {
    private static final int CHAIN_LENGTH = 300;
    private static final AtomicInteger RUN_COUNT = new AtomicInteger();

    /** @param next the id of the next link; empty for the last */
    record Link(String chain, String name, String next, int visits) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<Link>> KEY = RecordBehavior.typeKey("Link");
        static final Unique<Link> NAME = Unique.of(KEY, "name", 1, link -> Optional.of(Key.of(link.name())));
        static final View<Link, Done> BY_CHAIN =
                View.of(KEY, "by-chain", 1, (_, link) -> List.of(View.row(Key.of(link.chain()))));
    }

    /** Each id is known only from the record before it. Returns the number of records. */
    record Walk(String firstName, boolean writes) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            RUN_COUNT.incrementAndGet();
            int count = 0;
            for (Optional<Link> link = tx.find(Link.NAME, Key.of(firstName)); link.isPresent(); count++) {
                Link at = link.get();
                if (writes) {
                    tx.put(Link.KEY, at.name(), new Link(at.chain(), at.name(), at.next(), at.visits() + 1));
                }
                link = at.next().isEmpty() ? Optional.empty() : tx.get(Link.KEY, at.next());
            }
            return count;
        }
    }

    record SumVisits(String chain) implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            return tx.<Link>list(tx.query(Link.BY_CHAIN).prefix(chain)).values().stream()
                    .mapToInt(Link::visits)
                    .sum();
        }
    }

    /** Deletes the second link of a chain, and counts that chain, two chains and all. */
    record CutAndCount(String chain) implements Procedure<List<Long>> {
        @Override
        public List<Long> run(Transaction tx) {
            var all = tx.query(Link.BY_CHAIN);
            Optional<String> next =
                    tx.page(all.prefix(chain), 1, Optional.empty()).next();
            tx.delete(
                    Link.KEY,
                    tx.page(Link.KEY, all.prefix(chain), 1, next)
                            .rows()
                            .getFirst()
                            .value()
                            .name());
            return List.of(
                    tx.count(all.prefix(chain)),
                    tx.count(all.prefixes(List.of(Key.of("a"), Key.of("c")))),
                    tx.count(all));
        }
    }

    record CreateAtRandom() implements Procedure<Integer> {
        @Override
        public Integer run(Transaction tx) {
            String id = UUID.randomUUID().toString();
            tx.put(Link.KEY, id, new Link("random", id, "", 1));
            return 1;
        }
    }

    private static BlockingTransactions restart(NotebookCluster cluster) {
        ActorSystem<Void> system = cluster.startAll(List.of());
        ClusterSharding.get(system)
                .init(Entity.of(Link.KEY, context -> new RecordBehavior<Link>(context) {})
                        .withViews(Link.BY_CHAIN)
                        .withUnique(Link.NAME));
        return Transactions.of(system).withTimeout(NotebookCluster.TIMEOUT).blocking();
    }

    private static long blockingReadsOf(Class<?> procedure, NotebookCluster cluster) {
        return TransactionCounters.of(cluster.system("a"))
                .ofProcedure(procedure.getName())
                .blockingReads()
                .sum();
    }

    @Test
    void aFewRunsLoadAllRecordsWithoutBlockingTheReplica(@TempDir Path folder) {
        try (var cluster = new NotebookCluster(folder, NotebookCluster.LINE + "uitto.entities.store = disk", "a")) {
            restart(cluster);
            for (String chain : List.of("a", "b", "c", "d")) {
                Transactions.of(cluster.system("a"))
                        .withTimeout(NotebookCluster.TIMEOUT)
                        .run(tx -> {
                            IntStream.range(0, CHAIN_LENGTH).forEach(i -> {
                                String next = i + 1 < CHAIN_LENGTH ? chain + (i + 1) : "";
                                tx.create(Link.KEY, chain + i, new Link(chain, chain + i, next, 1));
                            });
                            return true;
                        });
            }
            cluster.snapshot("a");
            BlockingTransactions transactions = restart(cluster);

            assertEquals(CHAIN_LENGTH, transactions.read(new SumVisits("c")));
            assertEquals(CHAIN_LENGTH, transactions.call(new SumVisits("d")));
            assertEquals(CHAIN_LENGTH, transactions.read(new Walk("a0", false)));
            RUN_COUNT.set(0);
            assertEquals(
                    CHAIN_LENGTH,
                    transactions.withIdempotencyKey("anna", "b", "b").call(new Walk("b0", true)));

            assertTrue(RUN_COUNT.get() < 20, RUN_COUNT + " runs");
            assertEquals(2 * CHAIN_LENGTH, transactions.call(new SumVisits("b")));
            assertEquals(0, blockingReadsOf(Walk.class, cluster) + blockingReadsOf(SumVisits.class, cluster));

            assertEquals(List.of(299L, 599L, 1_199L), transactions.call(new CutAndCount("c")));
            assertEquals(List.of(298L, 598L, 1_198L), transactions.call(new CutAndCount("c")));

            assertEquals(1, transactions.call(new CreateAtRandom()));
            assertEquals(1, transactions.read(new SumVisits("random")));
            assertTrue(blockingReadsOf(CreateAtRandom.class, cluster) > 0);
        }
    }
}
