package org.uitto.entity.transactions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.entity.transactions.TransactionCluster.joined;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.uitto.LoopbackCluster;
import org.uitto.Raft;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.records.BlockingRecords;
import org.uitto.entity.records.Records;
import org.uitto.entity.transactions.Clinic.Owner;
import org.uitto.entity.transactions.Clinic.Pet;
import org.uitto.replicated.ReplicationException;

/**
 * Races transfers with audits, and inserts with cascades, on three processes with default settings. Kills the leader twice, and then all nodes at once. The nodes' logs are
 * kept if the test fails.
 */
@Tag("thorough")
class TransactionProcessesTest {
    private static final List<String> NODES = List.of("a", "b", "c");
    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final long TOTAL = 400;
    private static final int MAX_PETS_PER_OWNER = 10;
    private static final int TRANSFERS_PER_AUDIT = 8;
    private static final int SUCCESSES_PER_PHASE = 10;

    /** A node that runs until its input ends. The argument is its settings. */
    static final class Node {
        private Node() {}

        public static void main(String[] arguments) throws IOException {
            Clinic.entities().forEach(ClusterSharding.get(startSystem(arguments[0]))::init);
            System.in.readAllBytes();
            Runtime.getRuntime().halt(0);
        }

        static ActorSystem<Void> startSystem(String settings) {
            return ActorSystem.create(
                    Behaviors.empty(), "uitto", ConfigFactory.load(ConfigFactory.parseString(settings)));
        }
    }

    /** A thread that repeats one kind of transaction. */
    private record Worker(String name, AtomicInteger successCount, CompletableFuture<Void> end) {}

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder = Path.of("");

    private final Map<String, String> addresses =
            NODES.stream().collect(Collectors.toMap(node -> node, _ -> "127.0.0.1:" + LoopbackCluster.nextFreePort()));
    private final String settings = "include required(classpath(\"uitto.conf\"))\n"
            + NODES.stream()
                    .map(node -> "uitto.members." + node + " = \"" + addresses.get(node) + "\"\n")
                    .collect(Collectors.joining());
    private final ActorSystem<Void> client =
            Node.startSystem(settings + "pekko.remote.artery.canonical { hostname = \"127.0.0.1\", port = 0 }");
    private final Transactions transactions = Transactions.of(client);
    private final BlockingRecords<Owner> owners = Records.of(client, Owner.KEY).blocking();
    private final BlockingRecords<Pet> pets = Records.of(client, Pet.KEY).blocking();

    /** Half of them have an actor, and so a barrier after each write. */
    private final List<EntityRef<Account.Command>> accounts = IntStream.range(0, 4)
            .mapToObj(i -> ClusterSharding.get(client).entityRefFor(i % 2 == 0 ? Account.KEY : Account.PORTED, "a" + i))
            .toList();

    private final Map<String, Process> processes = new HashMap<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Worker> workers = new ArrayList<>();
    private final Set<String> deletedOwners = ConcurrentHashMap.newKeySet();
    private final AtomicInteger repeatedCascadeCount = new AtomicInteger();
    private final AtomicInteger unavailableCount = new AtomicInteger();

    /** Each audit allows a few more. Without a pause in the transfers, every audit would end in a conflict. */
    private final AtomicInteger allowedTransferCount = new AtomicInteger();

    /** The owner that gets pets and is deleted. No number is used again, so an orphan stays until the end. */
    private final AtomicInteger currentOwner = new AtomicInteger();

    private volatile boolean usesProcedures;
    private volatile boolean isStopping;

    record Audit() implements Procedure<List<Long>> {
        @Override
        public List<Long> run(Transaction tx) {
            return IntStream.range(0, 4)
                    .mapToObj(i -> tx.entityRefFor(i % 2 == 0 ? Account.KEY : Account.PORTED, "a" + i))
                    .map(account -> tx.<Account.Command, Long>read(account, Account.GetBalance::new))
                    .toList();
        }
    }

    record AddPet(String owner, String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            boolean isAdded =
                    tx.get(Owner.KEY, owner).isPresent() && tx.get(Pet.KEY, id).isEmpty();
            if (isAdded) {
                tx.create(Pet.KEY, id, new Pet(owner, id));
            }
            return isAdded;
        }
    }

    /** Deletes an owner once it has pets. */
    record Cascade(String owner) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            Set<String> ids = tx.list(tx.query(Pet.BY_OWNER).prefix(owner)).keySet();
            ids.forEach(pet -> tx.delete(Pet.KEY, pet));
            return !ids.isEmpty() && tx.delete(Owner.KEY, owner);
        }
    }

    @AfterEach
    void stop() {
        isStopping = true;
        threads.shutdownNow();
        kill(List.copyOf(processes.keySet()));
        client.terminate();
        joined(client.getWhenTerminated());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void killsLeaveNoOrphanAndNoHalfTransfer(boolean procedures) throws IOException {
        usesProcedures = procedures;
        start(NODES);
        waitAtMost(TIMEOUT).until(() -> attempt(this::openAccounts));
        repeat("cascade", this::createAndDeleteOwner);
        repeat("audit", this::audit);
        for (int i = 0; i < 2; i++) {
            repeat("insert", this::addPet);
            repeat("transfer", this::transfer);
        }
        awaitProgress();

        for (int kill = 0; kill < 2; kill++) {
            List<String> leader = List.of(awaitLeaderOfAll());
            kill(leader);
            awaitProgress();
            start(leader);
        }
        awaitLeaderOfAll();
        kill(NODES);
        start(NODES);
        awaitProgress();
        isStopping = true;
        workers.forEach(worker -> joined(worker.end()));

        Set<String> remaining = owners.all().keySet();
        assertEquals(
                List.of(),
                pets.all().values().stream()
                        .filter(pet -> !remaining.contains(pet.ownerId()))
                        .toList(),
                "orphans");
        assertEquals(
                List.of(), remaining.stream().filter(deletedOwners::contains).toList(), "deleted owners");
        assertEquals(
                TOTAL,
                accounts.stream().mapToLong(TransactionCluster::balanceOf).sum());
        assertTrue(usesProcedures || repeatedCascadeCount.get() > 0, "no insert has raced with a cascade");
        System.out.println(workers.stream()
                        .map(worker -> worker.name() + " " + worker.successCount())
                        .toList() + ", " + repeatedCascadeCount + " repeated cascades, " + unavailableCount
                + " failed calls");
    }

    private boolean openAccounts() {
        joined(transactions
                .withIdempotencyKey("anna", "open", "open")
                .submit(tx -> tx.tell(accounts.getFirst(), new Account.Credit(TOTAL))));
        return true;
    }

    /** The deposit comes first, so a refused withdrawal must undo it. */
    private boolean transfer() {
        waitAtMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> isStopping || allowedTransferCount.getAndDecrement() > 0);
        ThreadLocalRandom random = ThreadLocalRandom.current();
        int from = random.nextInt(accounts.size());
        int to = (from + random.nextInt(1, accounts.size())) % accounts.size();
        long amount = random.nextLong(1, TOTAL / 2);
        try {
            joined(transactions.submit(tx -> {
                tx.<Account.Command, Long>write(accounts.get(to), replyTo -> new Account.Deposit(amount, replyTo));
                return tx.<Account.Command, StatusReply<Long>>write(
                        accounts.get(from), replyTo -> new Account.Withdraw(amount, replyTo));
            }));
            return true;
        } catch (CompletionException e) {
            if (StageFailures.causeOf(e) instanceof ReplicationException.Refused) {
                return false;
            }
            throw e;
        }
    }

    private boolean audit() {
        List<Long> balances =
                usesProcedures ? transactions.blocking().read(new Audit()) : transactions.run(new Audit()::run);
        assertEquals(TOTAL, balances.stream().mapToLong(Long::longValue).sum(), balances::toString);
        assertFalse(balances.stream().anyMatch(balance -> balance < 0), balances::toString);
        allowedTransferCount.set(TRANSFERS_PER_AUDIT);
        return true;
    }

    /** An owner has few pets, so that its cascade commits in the end. */
    private boolean addPet() {
        String owner = "o" + currentOwner.get();
        String id = owner + "/" + ThreadLocalRandom.current().nextInt(MAX_PETS_PER_OWNER);
        AddPet add = new AddPet(owner, id);
        return usesProcedures ? transactions.blocking().call(add) : transactions.run(add::run);
    }

    private boolean createAndDeleteOwner() {
        String owner = "o" + currentOwner.incrementAndGet();
        owners.create(owner, new Owner(owner + "@example.com"));
        boolean isDeleted = false;
        while (!isDeleted && !isStopping) {
            isDeleted = usesProcedures ? transactions.blocking().call(new Cascade(owner)) : runCascade(owner);
        }
        return isDeleted && deletedOwners.add(owner);
    }

    private boolean runCascade(String owner) {
        AtomicInteger attemptCount = new AtomicInteger();
        boolean isDeleted = transactions.run(tx -> {
            attemptCount.incrementAndGet();
            return new Cascade(owner).run(tx);
        });
        repeatedCascadeCount.addAndGet(attemptCount.get() - 1);
        return isDeleted;
    }

    private void repeat(String name, BooleanSupplier transaction) {
        AtomicInteger successCount = new AtomicInteger();
        Runnable loop = () -> {
            while (!isStopping) {
                successCount.addAndGet(attempt(transaction) ? 1 : 0);
            }
        };
        workers.add(new Worker(name, successCount, CompletableFuture.runAsync(loop, threads)));
    }

    /** Returns false if the cluster was unavailable. A refusal or any other exception fails the test. */
    private boolean attempt(BooleanSupplier transaction) {
        try {
            return transaction.getAsBoolean();
        } catch (ReplicationException | CompletionException e) {
            Throwable cause = StageFailures.causeOf(e);
            if (!(cause instanceof ReplicationException) || cause instanceof ReplicationException.Refused) {
                throw e;
            }
            unavailableCount.incrementAndGet();
            return false;
        }
    }

    private void awaitProgress() {
        List<Integer> before =
                workers.stream().map(worker -> worker.successCount().get()).toList();
        waitAtMost(TIMEOUT).untilAsserted(() -> {
            for (int i = 0; i < workers.size(); i++) {
                Worker worker = workers.get(i);
                worker.end().getNow(null); // Throws its failure.
                assertTrue(
                        worker.successCount().get() >= before.get(i) + SUCCESSES_PER_PHASE,
                        worker.name() + " makes no progress");
            }
        });
    }

    /** Returns the leader once all nodes follow it. */
    private String awaitLeaderOfAll() {
        return waitAtMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> addresses.values().stream()
                                .map(address -> joined(Raft.get(client)
                                        .operations()
                                        .status(TransactionCluster.LOG, address, Duration.ofSeconds(5))))
                                .map(status ->
                                        status.group().leader().orElseThrow().value())
                                .distinct()
                                .toList(),
                        leaders -> leaders.size() == 1)
                .getFirst();
    }

    private void start(List<String> nodes) throws IOException {
        for (String node : nodes) {
            ProcessBuilder builder = new ProcessBuilder(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx512m",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-cp",
                    System.getProperty("java.class.path"),
                    Node.class.getName(),
                    settings
                            + "uitto { node = %s, data-directory = %s }"
                                    .formatted(
                                            node,
                                            ConfigUtil.quoteString(
                                                    folder.resolve(node).toString())));
            var log = ProcessBuilder.Redirect.appendTo(
                    folder.resolve(node + ".log").toFile());
            processes.put(
                    node, builder.redirectErrorStream(true).redirectOutput(log).start());
        }
    }

    private void kill(List<String> nodes) {
        nodes.stream()
                .map(node -> Objects.requireNonNull(processes.remove(node))
                        .destroyForcibly()
                        .onExit())
                .toList()
                .forEach(CompletableFuture::join);
    }
}
