package org.uitto.laboratory.bench;

import static org.uitto.laboratory.bench.ServiceProcess.TIMEOUT;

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
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.Entity;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.entity.transactions.Writes;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.KeepEvents;
import org.uitto.replicated.ReplicatedBehavior;

/** A node of the {@link TransactionBenchmark}. Each row of pgbench's four tables is an entity, or a record. As in those tables, no events are kept. */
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
    private static final EntityTypeKey<RecordCommand<Row>> ACCOUNT_RECORD = RecordBehavior.typeKey("AccountRecord");
    private static final EntityTypeKey<RecordCommand<Row>> TELLER_RECORD = RecordBehavior.typeKey("TellerRecord");
    private static final EntityTypeKey<RecordCommand<Row>> BRANCH_RECORD = RecordBehavior.typeKey("BranchRecord");
    private static final EntityTypeKey<RecordCommand<Booking>> HISTORY_RECORD = RecordBehavior.typeKey("HistoryRecord");

    /** A way to write the transaction. */
    enum Form {
        /** A procedure that reads three records, and writes four. */
        CALL,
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

    /** An account, a teller or a branch. One without a record has a balance of 0. */
    record Row(long balance) implements KryoSerializable {}

    record Book(String historyId, Booking booking) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            addTo(tx, TELLER_RECORD, booking.teller());
            addTo(tx, BRANCH_RECORD, booking.branch());
            tx.create(HISTORY_RECORD, historyId, booking);
            return addTo(tx, ACCOUNT_RECORD, booking.account());
        }

        private long addTo(Transaction tx, EntityTypeKey<RecordCommand<Row>> table, int number) {
            String id = Integer.toString(number);
            long balance = tx.get(table, id).map(Row::balance).orElse(0L) + booking.delta();
            tx.put(table, id, new Row(balance));
            return balance;
        }
    }

    /** Adds up the records of a table whose ids are in a range. */
    record SumRows(String table, int from, int until) implements Procedure<Long> {
        @Override
        public Long run(Transaction tx) {
            EntityTypeKey<RecordCommand<Row>> key = RecordBehavior.typeKey(table);
            return IntStream.range(from, until)
                    .mapToLong(id ->
                            tx.get(key, Integer.toString(id)).map(Row::balance).orElse(0L))
                    .sum();
        }
    }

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
            return (_, booking) -> Effect().persist(booking);
        }

        @Override
        protected EventHandler<Booking, Booking> eventHandler() {
            return (_, booking) -> booking;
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
        List.of(ACCOUNT, TELLER, BRANCH).forEach(type -> sharding.init(Entity.of(type, _ -> new Balance())));
        sharding.init(Entity.of(HISTORY, _ -> new History()));
        List.of(ACCOUNT_RECORD, TELLER_RECORD, BRANCH_RECORD)
                .forEach(type -> sharding.init(Entity.of(type, context -> new RecordBehavior<Row>(context) {})));
        sharding.init(Entity.of(HISTORY_RECORD, context -> new RecordBehavior<Booking>(context) {}));
        transactions = Transactions.of(system);
    }

    /** The argument is the settings. */
    public static void main(String[] arguments) {
        ServiceProcess.serve(arguments[0], TransactionNode::new);
    }

    @Override
    public List<Supplier<CompletionStage<?>>> firstRequests() {
        return Stream.of(ACCOUNT, TELLER, BRANCH, HISTORY, ACCOUNT_RECORD, TELLER_RECORD, BRANCH_RECORD, HISTORY_RECORD)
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
        return ServiceProcess.measure(system, request, () -> book(form, branchCount));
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
        CompletionStage<Long> committed = switch (form) {
            case CALL -> transactions.call(new Book(id, booking));
            case SUBMIT -> transactions.submit(tx -> write(tx, id, booking));
            case RUN -> readAndWrite(id, booking);
        };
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
        return sum(ACCOUNT, ACCOUNT_RECORD, branchCount * ACCOUNTS_PER_BRANCH, node) + " "
                + sum(TELLER, TELLER_RECORD, branchCount * TELLERS_PER_BRANCH, node) + " "
                + sum(BRANCH, BRANCH_RECORD, branchCount, node) + " " + acknowledgedSum + " "
                + (node == 0 ? count(HISTORY) + count(HISTORY_RECORD) : 0) + " " + acknowledgedCount;
    }

    private long count(EntityTypeKey<?> type) {
        return sharding.count(type, TIMEOUT).toCompletableFuture().join();
    }

    private long sum(EntityTypeKey<Command> entities, EntityTypeKey<?> records, int rowCount, int node) {
        long sum = count(entities) == 0 ? 0 : sum(entities, rowCount, node);
        for (int from = 0; node == 0 && from < rowCount; from += MAX_PARALLEL_READS) {
            SumRows some = new SumRows(records.name(), from, from + MAX_PARALLEL_READS);
            sum += transactions
                    .read(Consistency.linearizable(), some)
                    .toCompletableFuture()
                    .join();
        }
        return sum;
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
