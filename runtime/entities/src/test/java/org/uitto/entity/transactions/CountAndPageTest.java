package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.TIMEOUT;
import static org.uitto.entity.transactions.TransactionCluster.joined;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.kryo.KryoSerializable;

/** Counts, pages and entries in each kind of transaction, on a real node. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CountAndPageTest {
    /** It has a row for each tag, so equal tags are a tie. */
    record Post(List<Integer> tags) implements KryoSerializable {
        static final EntityTypeKey<RecordCommand<Post>> KEY = RecordBehavior.typeKey("Post");
        static final View<Post, Integer> BY_TAG = View.of(
                KEY,
                "by-tag",
                1,
                (_, post) -> IntStream.range(0, post.tags.size())
                        .mapToObj(i -> View.row(Key.of(post.tags.get(i), post.tags.size()), i))
                        .toList());
    }

    enum Selection {
        ALL,
        PREFIX,
        BOUNDS_DESCENDING,
        INVERTED_BOUNDS,
        PREFIXES,
        PREFIXES_DESCENDING,
        NO_PREFIXES;

        ViewQuery<Integer> of(ViewQuery<Integer> all) {
            return switch (this) {
                case ALL -> all;
                case PREFIX -> all.prefix(1);
                case BOUNDS_DESCENDING -> all.after(0).to(2).descending();
                case INVERTED_BOUNDS -> all.from(2).to(0);
                case PREFIXES -> all.prefixes(List.of(Key.of(0), Key.of(2))).from(2);
                case PREFIXES_DESCENDING -> PREFIXES.of(all).descending();
                case NO_PREFIXES -> all.prefixes(List.of());
            };
        }
    }

    record Read(long count, ViewPage<Integer> page) implements KryoSerializable {}

    record ReadPage(Selection selection, int limit, Optional<String> cursor, boolean streams)
            implements Procedure<Read> {
        @Override
        public Read run(Transaction tx) {
            if (streams) {
                var _ = tx.stream(Post.KEY);
            }
            ViewQuery<Integer> query = selection.of(tx.query(Post.BY_TAG));
            return new Read(tx.count(query), tx.page(query, limit, cursor));
        }
    }

    /** Stores each post, or deletes it if it has no tags, and counts after each write. Returns the last counts. */
    record Write(List<String> ids, List<Post> posts) implements Procedure<List<Long>> {
        @Override
        public List<Long> run(Transaction tx) {
            List<Long> counts = new ArrayList<>();
            for (int i = 0; i < ids.size(); i++) {
                if (posts.get(i).tags.isEmpty()) {
                    tx.delete(Post.KEY, ids.get(i));
                } else {
                    tx.put(Post.KEY, ids.get(i), posts.get(i));
                }
                counts.clear();
                for (Selection selection : Selection.values()) {
                    counts.add(tx.count(selection.of(tx.query(Post.BY_TAG))));
                }
            }
            return counts;
        }
    }

    record AddPet(String id, Pet pet) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            if (tx.count(tx.query(Pet.BY_OWNER).prefix(pet.ownerId())) >= 5) {
                return false;
            }
            tx.create(Pet.KEY, id, pet);
            return true;
        }
    }

    record PetsOf(String ownerId, Optional<String> cursor) implements Procedure<ViewPage<Pet>> {
        @Override
        public ViewPage<Pet> run(Transaction tx) {
            return tx.page(Pet.KEY, tx.query(Pet.BY_OWNER).prefix(ownerId), 20, cursor);
        }
    }

    record FindOwner(String email) implements Procedure<Optional<Map.Entry<String, Owner>>> {
        @Override
        public Optional<Map.Entry<String, Owner>> run(Transaction tx) {
            return tx.findEntry(Owner.EMAIL, Key.of(email));
        }
    }

    private TransactionCluster cluster;
    private BlockingTransactions transactions;

    @BeforeAll
    void start() {
        cluster = new TransactionCluster("", "a");
        ClusterSharding.get(cluster.nodes.system("a"))
                .init(Entity.of(Post.KEY, context -> new RecordBehavior<Post>(context) {})
                        .withViews(Post.BY_TAG));
        transactions = cluster.transactions.blocking();
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    private ViewQuery<Integer> query(Selection selection) {
        return selection.of(ClusterSharding.get(cluster.client).query(Post.BY_TAG));
    }

    @Test
    void agreeWithQueriesAfterRandomWrites() {
        Random random = new Random(1);
        for (int round = 0; round < 6; round++) {
            Write write = new Write(
                    random.ints(5, 0, 8).mapToObj(i -> "p" + i).toList(),
                    random.ints(5, 0, 5)
                            .mapToObj(size ->
                                    new Post(random.ints(size, 0, 3).boxed().toList()))
                            .toList());

            List<Long> counts = round % 2 == 0 ? transactions.call(write) : cluster.transactions.run(write::run);

            for (Selection selection : Selection.values()) {
                assertEquals(joined(query(selection).count(TIMEOUT)), counts.removeFirst(), selection.name());
                assertSamePages(selection, round % 3 + 1, random);
            }
        }
    }

    /** Each page comes from another kind of reader, so they must share their cursors. */
    private void assertSamePages(Selection selection, int limit, Random random) {
        List<ViewRow<Integer>> expected =
                joined(query(selection).page(1_000, TIMEOUT)).rows();
        List<ViewRow<Integer>> found = new ArrayList<>();
        Optional<String> cursor = Optional.empty();
        do {
            ReadPage request = new ReadPage(selection, limit, cursor, false);
            Read read = switch (random.nextInt(5)) {
                case 0 -> transactions.call(request);
                case 1 -> transactions.read(request);
                case 2 -> transactions.read(new ReadPage(selection, limit, cursor, true));
                case 3 -> cluster.transactions.run(request::run);
                default -> new Read(expected.size(), joined(query(selection).page(limit, cursor, TIMEOUT)));
            };
            assertEquals(expected.size(), read.count);
            assertEquals(
                    Math.min(limit, expected.size() - found.size()),
                    read.page.rows().size());
            found.addAll(read.page.rows());
            cursor = read.page.next();
            assertEquals(found.size() < expected.size(), cursor.isPresent());
        } while (cursor.isPresent());
        assertEquals(expected, found);
    }

    @Test
    void aQuotaHoldsAmongConcurrentCalls() {
        List<CompletionStage<Boolean>> calls = IntStream.range(0, 30)
                .mapToObj(i -> cluster.transactions.call(new AddPet("quota-" + i, new Pet("quota", "Rex"))))
                .toList();

        assertEquals(5, calls.stream().filter(TransactionCluster::joined).count());
    }

    private void addPets(String owner, int count) {
        cluster.transactions.run(tx -> {
            IntStream.range(0, count)
                    .forEach(i -> tx.create(Pet.KEY, owner + "-" + (1_000 + i), new Pet(owner, "Rex")));
            return true;
        });
    }

    @Test
    void countsMoreRowsThanAProcedureCanRead() {
        addPets("many", 1_000);

        assertEquals(20_000L, transactions.call(new CountTwentyTimes("many")));
    }

    record CountTwentyTimes(String ownerId) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            return IntStream.range(0, 20)
                    .mapToLong(_ -> tx.count(tx.query(Pet.BY_OWNER).prefix(ownerId)))
                    .sum();
        }
    }

    @Test
    void aProcedureReturnsAPageOfRecords() {
        addPets("paged", 21);

        ViewPage<Pet> first = transactions.read(new PetsOf("paged", Optional.empty()));
        ViewPage<Pet> second = transactions.read(new PetsOf("paged", first.next()));

        assertEquals(20, first.rows().size());
        assertEquals(
                new ViewPage<>(
                        List.of(new ViewRow<>("paged-1020", Key.of("paged", "Rex"), new Pet("paged", "Rex"))),
                        Optional.empty()),
                second);
        assertThrows(IllegalArgumentException.class, () -> transactions.read(new PetsOf("other", first.next())));
    }

    @Test
    void aPageMayFollowWritesOnlyBeforeItsCursor() {
        addPets("edit", 3);

        cluster.transactions.run(tx -> {
            var query = tx.query(Pet.BY_OWNER).prefix("edit");
            Optional<String> next = tx.page(query, 1, Optional.empty()).next();
            tx.delete(Pet.KEY, "edit-1000");
            assertEquals("edit-1001", tx.page(query, 1, next).rows().getFirst().entityId());
            tx.delete(Pet.KEY, "edit-1001");
            return assertThrows(IllegalStateException.class, () -> tx.page(query, 1, next));
        });
    }

    /** Returns how often a function that counts an owner's pets runs, if another transaction follows its first count. */
    private int runCountBeside(String owner, Consumer<Transaction> other) {
        AtomicInteger runCount = new AtomicInteger();
        cluster.transactions.run(tx -> {
            long count = tx.count(tx.query(Pet.BY_OWNER).prefix(owner));
            if (runCount.incrementAndGet() == 1) {
                CompletableFuture.runAsync(
                                () -> cluster.transactions.run(inner -> {
                                    other.accept(inner);
                                    return true;
                                }),
                                Thread::startVirtualThread)
                        .join();
            }
            tx.put(Owner.KEY, owner, new Owner(owner + count));
            return true;
        });
        return runCount.get();
    }

    @Test
    void aCountConflictsOnlyIfARowEntersOrLeavesItsRange() {
        addPets("c", 3);
        addPets("d", 1);

        assertEquals(2, runCountBeside("c", tx -> tx.delete(Pet.KEY, "c-1000")));
        assertEquals(2, runCountBeside("c", tx -> tx.put(Pet.KEY, "c-1001", new Pet("d", "Rex"))));
        assertEquals(2, runCountBeside("c", tx -> tx.put(Pet.KEY, "d-1000", new Pet("c", "Rex"))));
        assertEquals(2, runCountBeside("c", tx -> tx.create(Pet.KEY, "c-new", new Pet("c", "Rex"))));
        assertEquals(1, runCountBeside("c", tx -> tx.put(Pet.KEY, "c-new", new Pet("c", "Rex"))));
        assertEquals(1, runCountBeside("c", tx -> tx.delete(Pet.KEY, "c-1001")));
        assertEquals(Optional.of(new Owner("c3")), cluster.records(Owner.KEY).get("c"));
    }

    @Test
    void aCountIsRefusedAfterACommandToItsType() {
        Throwable failure = assertThrows(
                IllegalStateException.class,
                () -> cluster.transactions.run(tx -> {
                    tx.<RecordCommand<Pet>, Boolean>write(tx.entityRefFor(Pet.KEY, "any"), RecordCommand.Delete::new);
                    return tx.count(tx.query(Pet.BY_OWNER));
                }));

        assertTrue(String.valueOf(failure.getMessage()).contains("cannot count after its write to Pet"));
    }

    @Test
    void aResultByUniqueKeyHasItsId() {
        Owner anna = new Owner("anna@example.org");
        cluster.records(Owner.KEY).put("anna", anna);

        assertEquals(Optional.of(Map.entry("anna", anna)), transactions.read(new FindOwner(anna.email())));
        assertEquals(
                Optional.of(Map.entry("anna", anna)),
                cluster.records(Owner.KEY).findEntry(Owner.EMAIL, Key.of(anna.email())));
        assertFalse(transactions.call(new FindOwner("nobody")).isPresent());
    }
}
