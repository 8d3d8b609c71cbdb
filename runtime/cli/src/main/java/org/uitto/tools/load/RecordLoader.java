package org.uitto.tools.load;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.records.RecordBehavior;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.RecordLoad;
import org.uitto.entity.transactions.Pending;
import org.uitto.entity.transactions.Transactions;
import org.uitto.entity.transactions.Writes;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.tools.sql.SqlFailure;
import org.uitto.tools.terminal.ProgressBar;

/** Lets the nodes check and store rows. Every request can be repeated, because an id with an equal record is left alone. Blocks. */
public final class RecordLoader {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_OUTAGE = Duration.ofMinutes(1);
    private static final long RETRY_DELAY_MILLIS = 500;
    private static final int MAX_BATCH_CHARS = 500_000;
    private static final int MAX_BATCHES_IN_FLIGHT = 4;

    private final ClusterSharding sharding;
    private final Transactions transactions;
    private final EntityTypeKey<RecordCommand<KryoSerializable>> type;
    private final boolean isInSharedLog;
    private final SortedMap<Long, String> refusals;
    private final ProgressBar progress;
    private final RecordLoad.Schema schema;

    /** The rows whose parents may be later rows of the file. */
    private final List<Row> orphans = new ArrayList<>();

    private long storedCount;
    private long unchangedCount;

    /**
     * Reads the columns of a type.
     *
     * @param refusals receives the reason for each line that the nodes refuse
     */
    public RecordLoader(
            ActorSystem<?> system,
            String type,
            boolean isInSharedLog,
            SortedMap<Long, String> refusals,
            ProgressBar progress) {
        this.sharding = ClusterSharding.get(system);
        this.transactions = Transactions.of(system).withTimeout(TIMEOUT);
        this.type = RecordBehavior.typeKey(type);
        this.isInSharedLog = isInSharedLog;
        this.refusals = refusals;
        this.progress = progress;
        this.schema = describe();
    }

    /** The factory of a type may refuse ids of another form. */
    private RecordLoad.Schema describe() {
        try {
            return describe("1")
                    .exceptionallyCompose(_ -> describe(new UUID(0, 0).toString()))
                    .toCompletableFuture()
                    .join();
        } catch (CompletionException e) {
            throw new SqlFailure(
                    "Cannot read the fields of " + type.name() + ", which must be a type of records: "
                            + StageFailures.causeOf(e).getMessage(),
                    e);
        }
    }

    private CompletionStage<RecordLoad.Schema> describe(String id) {
        return entity(id).read(Consistency.linearizable(), RecordLoad.Describe::new, TIMEOUT);
    }

    private EntityRef<RecordCommand<KryoSerializable>> entity(String id) {
        return sharding.entityRefFor(type, id);
    }

    public RecordLoad.Schema schema() {
        return schema;
    }

    public long storedCount() {
        return storedCount;
    }

    /** Returns the number of rows whose ids already had an equal record. */
    public long unchangedCount() {
        return unchangedCount;
    }

    /** Notes the rows from which no record can be built. Writes nothing. */
    public void check(List<Row> rows) {
        this.<List<String>>inBatches("Checking", rows, this::problemsOf, (batch, reply) -> {
            List<String> problems = await(reply, batch, this::problemsOf);
            for (int i = 0; i < batch.size(); i++) {
                if (!problems.get(i).isEmpty()) {
                    refusals.put(batch.get(i).line(), problems.get(i));
                }
            }
        });
    }

    private CompletionStage<List<String>> problemsOf(List<Row> batch) {
        List<String> cells = batch.stream().map(Row::cells).toList();
        return entity(batch.getFirst().id())
                .<List<String>>read(
                        Consistency.local(), replyTo -> new RecordLoad.Check<>(schema.hash(), cells, replyTo), TIMEOUT);
    }

    /** Stores the rows. Those without a parent are repeated while others are stored, in alternating directions. */
    public void store(List<Row> rows) {
        List<Row> rest = rows;
        long countBefore;
        do {
            countBefore = storedCount + unchangedCount;
            orphans.clear();
            rest.forEach(row -> refusals.remove(row.line()));
            inBatches("Writing", rest, isInSharedLog ? this::together : this::separately, this::onWritten);
            rest = List.copyOf(orphans.reversed());
        } while (!rest.isEmpty() && storedCount + unchangedCount > countBefore);
    }

    private <T> void inBatches(
            String activity,
            List<Row> rows,
            Function<List<Row>, CompletionStage<T>> send,
            BiConsumer<List<Row>, CompletionStage<T>> await) {
        Queue<Runnable> inFlight = new ArrayDeque<>();
        for (int end = 0; end < rows.size(); ) {
            int start = end;
            for (long chars = 0;
                    end < rows.size() && end - start < Writes.MAX_STEPS && chars < MAX_BATCH_CHARS;
                    end++) {
                chars += rows.get(end).id().length() + rows.get(end).cells().length();
            }
            List<Row> batch = rows.subList(start, end);
            CompletionStage<T> reply = send.apply(batch);
            inFlight.add(() -> {
                await.accept(batch, reply);
                progress.show(activity, (double) (start + batch.size()) / rows.size(), start + batch.size());
            });
            if (inFlight.size() == MAX_BATCHES_IN_FLIGHT) {
                inFlight.remove().run();
            }
        }
        inFlight.forEach(Runnable::run);
    }

    private Function<ActorRef<StatusReply<Boolean>>, RecordCommand<KryoSerializable>> commandOf(Row row) {
        return replyTo -> new RecordLoad.Store<>(schema.hash(), row.cells(), replyTo);
    }

    /** Returns the replies. An error among them is a failure of that row alone. */
    private CompletionStage<List<StatusReply<Boolean>>> together(List<Row> batch) {
        List<Pending<StatusReply<Boolean>>> replies = new ArrayList<>();
        return transactions
                .submit(tx -> {
                    batch.forEach(row -> replies.add(tx.write(entity(row.id()), commandOf(row))));
                    return replies.getLast();
                })
                .thenApply(_ -> replies.stream().map(Pending::get).toList());
    }

    private CompletionStage<List<StatusReply<Boolean>>> separately(List<Row> batch) {
        return StageResults.all(batch.stream()
                .map(row -> entity(row.id()).ask(commandOf(row), TIMEOUT).exceptionally(failure -> {
                    Throwable cause = StageFailures.causeOf(failure);
                    if (!isCausedByRow(cause)) {
                        throw new CompletionException(cause);
                    }
                    return StatusReply.error(cause);
                }))
                .toList());
    }

    private static boolean isCausedByRow(Throwable failure) {
        return failure instanceof ReplicationException.Rejected
                && !(failure instanceof ReplicationException.MemoryLimitReached)
                && !isTemporary(failure);
    }

    private void onWritten(List<Row> batch, CompletionStage<List<StatusReply<Boolean>>> reply) {
        Function<CompletionStage<List<StatusReply<Boolean>>>, CompletionStage<List<StatusReply<Boolean>>>> orEach =
                sent -> sent.exceptionallyCompose(failure -> isCausedByRow(StageFailures.causeOf(failure))
                        ? separately(batch)
                        : CompletableFuture.failedFuture(failure));
        List<StatusReply<Boolean>> replies = await(
                orEach.apply(reply), batch, _ -> isInSharedLog ? orEach.apply(together(batch)) : separately(batch));
        for (int i = 0; i < batch.size(); i++) {
            StatusReply<Boolean> each = replies.get(i);
            if (each.isError()) {
                refusals.put(batch.get(i).line(), String.valueOf(each.getError().getMessage()));
                if (each.getError() instanceof ReplicationException.BrokenReference) {
                    orphans.add(batch.get(i));
                }
            } else if (each.getValue()) {
                storedCount++;
            } else {
                unchangedCount++;
            }
        }
    }

    /** Waits for a reply, and sends the batch again while the cluster is unavailable. */
    private <T> T await(CompletionStage<T> first, List<Row> batch, Function<List<Row>, CompletionStage<T>> send) {
        long endNanos = System.nanoTime() + MAX_OUTAGE.toNanos();
        for (CompletionStage<T> reply = first; ; ) {
            try {
                return reply.toCompletableFuture().join();
            } catch (CompletionException e) {
                Throwable cause = StageFailures.causeOf(e);
                if (!isTemporary(cause) || System.nanoTime() - endNanos > 0) {
                    throw new SqlFailure(
                            "The load has stopped at line " + batch.getFirst().line() + ": " + cause.getMessage(), e);
                }
                reply = CompletableFuture.supplyAsync(
                                () -> batch,
                                CompletableFuture.delayedExecutor(RETRY_DELAY_MILLIS, TimeUnit.MILLISECONDS))
                        .thenCompose(send);
            }
        }
    }

    private static boolean isTemporary(Throwable failure) {
        return switch (failure) {
            case ReplicationException.UniqueUnavailable _,
                    ReplicationException.SlicesMoved _,
                    ReplicationException.ViewUnavailable _,
                    TimeoutException _ -> true;
            case ReplicationException.Rejected _ -> false;
            default -> failure instanceof ReplicationException;
        };
    }
}
