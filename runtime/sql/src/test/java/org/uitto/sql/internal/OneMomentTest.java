package org.uitto.sql.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityErasure;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.internal.testing.Waiting;
import org.uitto.kryo.KryoSerializable;
import org.uitto.sql.internal.Nodes.Run;

/** Reads all accounts of two types while transfers commit and nodes are killed. A sum is exact, or fails clearly. */
@Tag("thorough")
class OneMomentTest {
    private static final int COUNT = 1_500;
    private static final long TOTAL = 2L * COUNT * 100;
    private static final Pattern CENTS = Pattern.compile("\"cents\":(-?\\d+)");

    /** The note makes an export longer than what a client reads ahead. */
    record Account(long cents, int branch, String note) implements KryoSerializable {
        Account plus(long amount) {
            return new Account(cents + amount, branch, note);
        }
    }

    private static final EntityTypeKey<RecordCommand<Account>> CHECKING = RecordBehavior.typeKey("Checking");
    private static final EntityTypeKey<RecordCommand<Account>> SAVINGS = RecordBehavior.typeKey("Savings");
    private static final View<Account, Done> BY_BRANCH = View.of(
            CHECKING,
            "by-branch",
            1,
            (_, account) -> List.of(View.row(Key.of(account.branch(), 1)), View.row(Key.of(account.branch(), 2))));

    /** Its result needs several chunks. */
    record Balances() implements Procedure<List<Account>> {
        @Override
        public List<Account> run(Transaction tx) {
            return Stream.concat(tx.stream(CHECKING), tx.stream(SAVINGS))
                    .map(Map.Entry::getValue)
                    .toList();
        }
    }

    @TempDir
    private Path folder = Path.of("");

    private final AtomicBoolean isDone = new AtomicBoolean();
    private final AtomicInteger transferCount = new AtomicInteger();

    private Nodes start(String store, String... names) throws IOException {
        Nodes nodes = new Nodes(
                folder,
                Nodes.SHARED_LOG + "uitto.entities.store = " + store,
                sharding -> {
                    sharding.init(Entity.of(CHECKING, context -> new RecordBehavior<Account>(context) {})
                            .withViews(BY_BRANCH));
                    sharding.init(Entity.of(SAVINGS, context -> new RecordBehavior<Account>(context) {}));
                },
                names);
        Map<String, Account> accounts = IntStream.range(0, COUNT)
                .boxed()
                .collect(Collectors.toMap(Object::toString, i -> new Account(100, i % 10, "x".repeat(1_000))));
        nodes.create(CHECKING, accounts);
        nodes.create(SAVINGS, accounts);
        return nodes;
    }

    private void transfer(Nodes nodes) {
        Random random = new Random(1);
        Transactions transactions = Transactions.of(nodes.system("a")).withTimeout(Nodes.TIMEOUT);
        while (!isDone.get()) {
            String from = Integer.toString(random.nextInt(COUNT));
            String to = Integer.toString(random.nextInt(COUNT));
            transactions.run(tx -> {
                tx.update(CHECKING, from, account -> account.plus(-7));
                return tx.update(SAVINGS, to, account -> account.plus(7));
            });
            transferCount.incrementAndGet();
            LockSupport.parkNanos(10_000_000);
        }
    }

    private void awaitTransfers() {
        int before = transferCount.get();
        Waiting.waitAtMost(Nodes.TIMEOUT).until(() -> transferCount.get() >= before + 20);
    }

    private static long sumOf(Run export) {
        assertEquals(2 * COUNT, export.lines().size());
        return CENTS.matcher(export.out())
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void aSumIsExactOrFailsClearly(String store) throws IOException {
        try (Nodes nodes = start(store, "a", "b", "c")) {
            CompletableFuture<?> transfers =
                    CompletableFuture.runAsync(() -> transfer(nodes), task -> new Thread(task).start());
            try {
                Runnable commitAndWrite = () -> {
                    awaitTransfers();
                    nodes.run("snapshot", "shared-main"); // It writes later states to the disk store.
                };
                Run export = nodes.run(commitAndWrite, "export", "Checking", "Savings", "--one-moment");
                assertEquals(TOTAL, sumOf(export));
                assertTrue(export.out().startsWith("{\"type\":\"Checking\",\"id\":"));
                assertExactSums(nodes);

                Runnable restartTwo = () -> List.of("b", "c").forEach(node -> {
                    nodes.kill(node);
                    nodes.start(node);
                });
                Run interrupted = nodes.run(restartTwo, "export", "Checking", "Savings");
                if (interrupted.exitCode() == 0) { // Node a has held the state.
                    assertEquals(TOTAL, sumOf(interrupted));
                } else {
                    assertTrue(
                            interrupted.err().contains("has stopped serving the read of shared-main"),
                            interrupted::err);
                }
                awaitTransfers();
                assertExactSums(nodes);
            } finally {
                isDone.set(true);
                transfers.join();
            }
        }
    }

    private static void assertExactSums(Nodes nodes) {
        String sum = "select sum(cents) as total from (from Checking union all from Savings)";
        assertEquals(new Run(0, "{\"total\":" + TOTAL + "}\n", ""), nodes.run("sql", sum, "--json"));
        for (String node : List.of("a", "b")) {
            List<Account> accounts = Transactions.of(nodes.system(node))
                    .withTimeout(Nodes.TIMEOUT)
                    .blocking()
                    .read(new Balances());
            assertEquals(TOTAL, accounts.stream().mapToLong(Account::cents).sum());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void anErasureEndsAllButThePlainExport(String store) throws IOException {
        try (Nodes nodes = start(store, "a")) {
            List<String> all = nodes.run("export", "Checking").lines();
            List<String> ids = all.stream().map(line -> line.split("\"", -1)[3]).toList();
            Function<String, Runnable> erasing = id -> () -> EntityErasure.of(nodes.system("a"))
                    .erase(CHECKING, id, Nodes.TIMEOUT)
                    .toCompletableFuture()
                    .join();

            Run strict = nodes.run(erasing.apply(ids.get(COUNT - 1)), "export", "Checking", "--one-moment");
            Run plain = nodes.run(erasing.apply(ids.get(COUNT - 2)), "export", "Checking");

            assertEquals(1, strict.exitCode());
            assertTrue(strict.err().contains("because an entity of its type was erased"), strict::err);
            assertEquals(all.subList(0, COUNT - 2), plain.lines());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"heap", "disk"})
    void selectsEachEntityOfAViewOnce(String store) throws IOException {
        try (Nodes nodes = start(store, "a")) {
            nodes.run("snapshot", "shared-main").lines();
            nodes.records(CHECKING).blocking().delete("3");
            Runnable moveLast = () -> nodes.records(CHECKING).blocking().put("999", new Account(1, 0, ""));

            Run run = nodes.run(moveLast, "export", "Checking", "--view", "by-branch", "--from", "1");
            Run merged = nodes.run("export", "Checking", "--view", "by-branch", "--any-of", "3", "4", "--descending");

            assertEquals(
                    idsOf(i -> i % 10 > 0, Comparator.comparing(id -> id.charAt(id.length() - 1) + id)), idsOf(run));
            assertEquals(idsOf(i -> i % 10 == 3 || i % 10 == 4, Comparator.reverseOrder()), idsOf(merged));
            assertTrue(run.lines().stream().allMatch(line -> line.contains("\"cents\":100,")));
            assertEquals(2, nodes.run("export", "Checking", "--prefix", "1").exitCode());
            assertTrue(nodes.run("export", "Checking", "Saving").err().contains("Savings"));
        }
    }

    private static List<String> idsOf(IntPredicate isSelected, Comparator<String> order) {
        return IntStream.range(0, COUNT)
                .filter(isSelected.and(i -> i != 3))
                .mapToObj(Integer::toString)
                .sorted(order)
                .toList();
    }

    private static List<String> idsOf(Run export) {
        return export.lines().stream().map(line -> line.split("\"", -1)[3]).toList();
    }
}
