package org.uitto.laboratory.bench;

import static org.uitto.laboratory.bench.ServiceProcess.TIMEOUT;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Transactions;
import org.uitto.entity.transactions.Writes;
import org.uitto.kryo.KryoSerializable;
import org.uitto.laboratory.internal.run.Latencies;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;

/** A node of the {@link TransactionBenchmark}. Each row of pgbench's four tables is an entity. As in those tables, no events are kept. */
final class TransactionNode implements ServiceProcess.Application {
    static final String SUMS = "sums";

    private static final int ACCOUNTS_PER_BRANCH = 100_000;
    private static final int TELLERS_PER_BRANCH = 10;
    private static final int MAX_DELTA = 5_000;
    private static final int MAX_PARALLEL_READS = 1_000;

    private static final EntityTypeKey<Command> ACCOUNT = EntityTypeKey.create(Command.class, "Account");
    private static final EntityTypeKey<Command> TELLER = EntityTypeKey.create(Command.class, "Teller");
    private static final EntityTypeKey<Command> BRANCH = EntityTypeKey.create(Command.class, "Branch");
    private static final EntityTypeKey<Booking> HISTORY = EntityTypeKey.create(Booking.class, "History");

    /** A way to write the transaction. */
    enum Form {
        /** Four commands in one round trip. */
        SUBMIT,
        /** Reads the account, the teller and the branch first, so that any change of these is a conflict. */
        RUN
    }

    sealed interface Command extends KryoSerializable {}

    record Add(long delta, ActorRef<Long> replyTo) implements Command {}

    record Get(ActorRef<Long> replyTo) implements Command {}

    record Added(long delta) implements KryoSerializable {}

    /** A row of the history, which is its own command, event and state. */
    record Booking(int account, int teller, int branch, int delta, long epochMillis) implements KryoSerializable {}

    @KeepEvents(false)
    static final class Balance extends ReplicatedBehavior<Command, Added, Long> {
        @Override
        protected Long emptyState() {
            return 0L;
        }

        @Override
        protected CommandHandler<Command, Added, Long> commandHandler() {
            return (balance, command) -> command instanceof Add add
                    ? Effect().persist(new Added(add.delta())).thenReply(add.replyTo(), after -> after)
                    : Effect().reply(((Get) command).replyTo(), balance);
        }

        @Override
        protected EventHandler<Long, Added> eventHandler() {
            return (balance, added) -> balance + added.delta();
        }
    }

    @KeepEvents(false)
    static final class History extends ReplicatedBehavior<Booking, Booking, Booking> {
        @Override
        protected Booking emptyState() {
            return new Booking(0, 0, 0, 0, 0);
        }

        @Override
        protected CommandHandler<Booking, Booking, Booking> commandHandler() {
            return (empty, booking) -> Effect().persist(booking);
        }

        @Override
        protected EventHandler<Booking, Booking> eventHandler() {
            return (empty, booking) -> booking;
        }
    }

    private final ActorSystem<Void> system;
    private final String name;
    private final ClusterSharding sharding;
    private final Transactions transactions;

    /** Has a thread for each call of {@code run} in flight, like a web server. */
    private final Executor threads = Executors.newCachedThreadPool();

    private final AtomicLong startedCount = new AtomicLong();
    private final LongAdder acknowledgedCount = new LongAdder();
    private final LongAdder acknowledgedSum = new LongAdder();

    private TransactionNode(ActorSystem<Void> system) {
        this.system = system;
        name = system.settings().config().getString("uitto.node");
        sharding = ClusterSharding.get(system);
        List.of(ACCOUNT, TELLER, BRANCH).forEach(type -> sharding.init(Entity.of(type, context -> new Balance())));
        sharding.init(Entity.of(HISTORY, context -> new History()));
        transactions = Transactions.of(system);
    }

    /** The argument is the settings. */
    public static void main(String[] arguments) {
        ServiceProcess.serve(arguments[0], TransactionNode::new);
    }

    @Override
    public List<Supplier<CompletionStage<?>>> firstRequests() {
        return List.of(ACCOUNT, TELLER, BRANCH, HISTORY).stream()
                .<Supplier<CompletionStage<?>>>map(type -> () -> sharding.count(type, TIMEOUT))
                .toList();
    }

    /** Handles {@code FORM BRANCHES IN_FLIGHT SECONDS}, and {@code sums BRANCHES NODE_NUMBER}. */
    @Override
    public String handle(String[] request) throws Exception {
        int branchCount = Integer.parseInt(request[1]);
        if (request[0].equals(SUMS)) {
            return sums(branchCount, Integer.parseInt(request[2]));
        }
        Form form = Form.valueOf(request[0]);
        Latencies<Long> replies = new Latencies<>();
        Latencies.Phase phase = replies.measure(
                system,
                () -> book(form, branchCount),
                Integer.parseInt(request[2]),
                Latencies.lasting(Duration.ofSeconds(Integer.parseInt(request[3]))));
        try {
            replies.requireNoFailure();
        } catch (IllegalStateException failures) {
            System.err.println(String.join(" ", request) + ": " + failures.getMessage());
        }
        return ServiceProcess.describe(phase, replies.failed());
    }

    /** Chooses the rows and the amount as pgbench does, and returns the account's new balance. */
    private CompletionStage<Long> book(Form form, int branchCount) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        Booking booking = new Booking(
                random.nextInt(branchCount * ACCOUNTS_PER_BRANCH),
                random.nextInt(branchCount * TELLERS_PER_BRANCH),
                random.nextInt(branchCount),
                random.nextInt(-MAX_DELTA, MAX_DELTA + 1),
                System.currentTimeMillis());
        String id = name + "-" + startedCount.incrementAndGet();
        CompletionStage<Long> committed =
                form == Form.SUBMIT ? transactions.submit(tx -> write(tx, id, booking)) : readAndWrite(id, booking);
        return committed.thenApply(balance -> {
            acknowledgedCount.increment();
            acknowledgedSum.add(booking.delta());
            return balance;
        });
    }

    private CompletionStage<Long> readAndWrite(String id, Booking booking) {
        return transactions.runAsync(threads, tx -> {
            long balance = tx.read(row(ACCOUNT, booking.account()), Get::new);
            tx.read(row(TELLER, booking.teller()), Get::new);
            tx.read(row(BRANCH, booking.branch()), Get::new);
            write(tx, id, booking);
            return balance + booking.delta();
        });
    }

    private Pending<Long> write(Writes tx, String id, Booking booking) {
        Pending<Long> balance = add(tx, row(ACCOUNT, booking.account()), booking);
        add(tx, row(TELLER, booking.teller()), booking);
        add(tx, row(BRANCH, booking.branch()), booking);
        tx.tell(sharding.entityRefFor(HISTORY, id), booking);
        return balance;
    }

    private static Pending<Long> add(Writes tx, EntityRef<Command> row, Booking booking) {
        return tx.<Command, Long>write(row, replyTo -> new Add(booking.delta(), replyTo));
    }

    private EntityRef<Command> row(EntityTypeKey<Command> table, int id) {
        return sharding.entityRefFor(table, Integer.toString(id));
    }

    /** Returns this node's share of each component of {@link TransactionBenchmark.Sums}. */
    private String sums(int branchCount, int node) {
        return sum(ACCOUNT, branchCount * ACCOUNTS_PER_BRANCH, node) + " "
                + sum(TELLER, branchCount * TELLERS_PER_BRANCH, node) + " " + sum(BRANCH, branchCount, node) + " "
                + acknowledgedSum + " "
                + (node == 0
                        ? sharding.count(HISTORY, TIMEOUT).toCompletableFuture().join()
                        : 0) + " "
                + acknowledgedCount;
    }

    private long sum(EntityTypeKey<Command> table, int rowCount, int node) {
        Queue<CompletableFuture<Long>> reads = new ArrayDeque<>();
        long sum = 0;
        for (int id = node; id < rowCount; id += ServiceCluster.NODES) {
            reads.add(row(table, id)
                    .<Long>read(Consistency.linearizable(), Get::new, TIMEOUT)
                    .toCompletableFuture());
            if (reads.size() == MAX_PARALLEL_READS) {
                sum += reads.remove().join();
            }
        }
        return sum + reads.stream().mapToLong(CompletableFuture::join).sum();
    }
}
