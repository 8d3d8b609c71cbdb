package org.uitto.testkit.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityGroup;
import org.uitto.entity.EntityRef;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.Unique;
import org.uitto.entity.View;
import org.uitto.entity.ViewPage;
import org.uitto.entity.ViewQuery;
import org.uitto.entity.ViewRow;
import org.uitto.entity.internal.cascade.CascadeClient;
import org.uitto.entity.internal.schedule.ScheduleClock;
import org.uitto.entity.records.RecordCommand;
import org.uitto.entity.records.Records;
import org.uitto.entity.records.Sequence;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.replicated.IdempotentRef;
import org.uitto.replicated.ReplicationException;
import org.uitto.testkit.SeededRandom;
import org.uitto.testkit.internal.cluster.DetectedBug;
import org.uitto.testkit.internal.cluster.EntityTypesCluster;
import org.uitto.testkit.internal.cluster.PlannedFault;
import org.uitto.testkit.internal.cluster.RunPlan;
import org.uitto.testkit.internal.world.World;

/** One run of an {@link EntityTestKit}, as its script sees it. Virtual time passes only in the methods that wait. Not thread-safe. */
public final class EntityRun {
    private static final double FALLBACK_CHANCE = 0.2;
    private static final Duration FAULTS_DURATION = Duration.ofMinutes(1);

    /** The planned faults are repeated at this interval, which leaves time to recover. */
    private static final Duration FAULTS_INTERVAL = Duration.ofSeconds(15);

    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** A lost notice is found by the second check, and the first may have to wait for a retry. */
    private static final Duration MAX_LIVE_QUERY_DELAY = Duration.ofSeconds(6);

    private final EntityTypesCluster cluster;
    private final World world;
    private final SeededRandom random;
    private final List<CompletionStage<?>> submitted = new ArrayList<>();
    private long commandCount;
    private boolean hasLiveQueries;
    private @Nullable Transactions transactions;

    EntityRun(EntityTypesCluster cluster, RunPlan plan) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.random = world.random("script");
        CascadeClient.of(cluster.system().system()).sendWith(this::transactions);
        settle();
        cluster.faults().activate(plan.isRough(), UnaryOperator.identity());
        for (long nanos = 0; nanos < FAULTS_DURATION.toNanos(); nanos += FAULTS_INTERVAL.toNanos()) {
            for (PlannedFault fault : plan.faults()) {
                world.after(nanos + fault.atNanos(), () -> cluster.faults().inject(fault));
            }
        }
        world.after(FAULTS_DURATION, cluster.faults()::healAll);
    }

    /** Returns the only source of randomness that the script may use. */
    public SeededRandom random() {
        return random;
    }

    /** Returns the reference that a client has. Its commands are not retried, and so may fail because of a fault. */
    public <Command> EntityRef<Command> entityRefFor(EntityTypeKey<Command> typeKey, String entityId) {
        return ClusterSharding.get(cluster.system().system()).entityRefFor(typeKey, entityId);
    }

    /** Returns the query that a client has. Pass its results to {@link #await}. They are not retried, and so may fail because of a fault. */
    public <Value> ViewQuery<Value> query(View<?, Value> view) {
        return ClusterSharding.get(cluster.system().system()).query(view);
    }

    /** Returns the records that a client has. Pass the results to {@link #await}. They may fail because of a fault. */
    public <T> Records<T> records(EntityTypeKey<RecordCommand<T>> typeKey) {
        return Records.of(cluster.system().system(), typeKey);
    }

    /** Like {@link #records(EntityTypeKey)}, for a table. */
    public <T> Records<T> records(Class<T> table) {
        return Records.of(cluster.system().system(), table);
    }

    /**
     * Returns the transactions that a client has. {@code run} lets time pass, and the result of
     * {@code submit} goes to {@link #await}. They may fail because of a fault.
     */
    public Transactions transactions() {
        if (transactions == null) {
            transactions =
                    Transactions.simulated(cluster.client(), (result, limit) -> world.runUntil(result::isDone, limit));
        }
        return transactions;
    }

    /**
     * Calls a procedure with an idempotency key, and retries it until it has a result or is rejected. The client runs
     * some calls itself, as during a rolling update.
     */
    public <R> R call(Procedure<R> procedure) {
        return withKey(keyed -> random.chance(FALLBACK_CHANCE)
                ? keyed.callAsFallback(procedure)
                : keyed.blocking().call(procedure));
    }

    /**
     * Subscribes to a live query until the end of the run, and waits for its first result. It subscribes again after a
     * fault, as a browser does, and any other failure of the stream fails the run.
     *
     * @return an unmodifiable view of the results so far. After {@link #settle}, the last one is current
     */
    public <R> List<R> watch(Procedure<R> procedure) {
        List<R> results = new ArrayList<>();
        Source<R, NotUsed> source = transactions().watch(procedure);
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        var _ = retry(() -> CompletionStageConverter.direct(source.runForeach(
                        result -> {
                            if (results.isEmpty() || !Objects.deepEquals(result, results.getLast())) {
                                results.add(result);
                            }
                            started.complete(true);
                        },
                        cluster.system().system())))
                .whenComplete((_, failure) -> {
                    if (failure != null && !started.completeExceptionally(StageFailures.causeOf(failure))) {
                        world.fail(StageFailures.causeOf(failure));
                    }
                });
        var _ = await(started);
        hasLiveQueries = true;
        return Collections.unmodifiableList(results);
    }

    /** Like {@link #call}, for the function of {@link Transactions#run}. */
    public <R> R transact(Function<Transaction, R> function) {
        return withKey(keyed -> keyed.run(function));
    }

    private <R> R withKey(Function<Transactions, R> transaction) {
        Transactions keyed =
                transactions().withIdempotencyKey("simulation", "simulated-" + ++commandCount, "transaction");
        long endNanos = world.nowNanos() + LIMIT.toNanos();
        while (true) {
            try {
                return transaction.apply(keyed);
            } catch (ReplicationException failure) {
                if (!isTransient(failure) || world.nowNanos() > endNanos) {
                    throw failure;
                }
                world.runFor(RETRY_DELAY);
            }
        }
    }

    /** Returns a new instance of a client's sequence. The kit must have {@link Sequence#entity()}. */
    public Sequence sequence(String name) {
        return Sequence.of(cluster.system().system(), name);
    }

    /** Returns all rows of a view, in order. Waits for the end of any fault that prevents that. */
    public <Value> List<ViewRow<Value>> rows(View<?, Value> view) {
        List<ViewRow<Value>> rows = new ArrayList<>();
        Optional<String> next = Optional.empty();
        do {
            Optional<String> cursor = next;
            ViewPage<Value> page = await(retry(() -> query(view).page(ViewQuery.MAX_PAGE_ROWS, cursor, TIMEOUT)));
            rows.addAll(page.rows());
            next = page.next();
        } while (next.isPresent());
        return rows;
    }

    /** Returns the id of the entity that has a unique key. Waits for the end of any fault that prevents that. */
    public Optional<String> lookup(Unique<?> constraint, Key key) {
        return await(
                retry(() -> ClusterSharding.get(cluster.system().system()).lookup(constraint, key, FAULTS_DURATION)));
    }

    /** Sends a command with an idempotency key, and retries it until it has a reply or is rejected. Does not wait. */
    public <Command, Reply> CompletionStage<Reply> submit(
            EntityTypeKey<Command> typeKey, String entityId, Function<ActorRef<Reply>, Command> command) {
        IdempotentRef<Command> ref = entityRefFor(typeKey, entityId).withIdempotencyKey("simulated-" + ++commandCount);
        CompletionStage<Reply> reply = retry(() -> ref.ask(command, TIMEOUT));
        submitted.add(reply);
        return reply;
    }

    /** Like {@link #submit}, but waits for the reply. */
    public <Command, Reply> Reply ask(
            EntityTypeKey<Command> typeKey, String entityId, Function<ActorRef<Reply>, Command> command) {
        return await(submit(typeKey, entityId, command));
    }

    /**
     * Starts to move the slices from {@code firstSlice} to the end of their group into a new group. A fault may cancel the split, which
     * fails the result. The type needs groups of its own, from {@code application.conf} or {@link EntityTestKit#config}.
     */
    public CompletionStage<EntityGroup> split(EntityTypeKey<?> typeKey, int firstSlice) {
        return cluster.typeOnRunningNode(typeKey).split(firstSlice, LIMIT.dividedBy(2));
    }

    /** Lets time pass. */
    public void runFor(Duration time) {
        world.runFor(time);
    }

    /** Returns the time of {@code tx.now()}. */
    public Instant now() {
        return Instant.ofEpochMilli(ScheduleClock.of(cluster.system().system()).millis());
    }

    /**
     * Advances the time of scheduled procedures and of {@code tx.now()} in one step, which is much faster than
     * {@link #runFor}. Timers of entities keep their time. To wait for the calls that become due, {@link #settle}.
     */
    public void advanceClock(Duration time) {
        ScheduleClock.of(cluster.system().system()).advance(time);
    }

    /** Waits for a result, and throws a {@link CompletionException} if it is a failure. */
    public <T> T await(CompletionStage<T> stage) {
        submitted.remove(stage);
        CompletableFuture<T> result = CompletionStageConverter.direct(stage).toCompletableFuture();
        if (!world.runUntil(result::isDone, LIMIT)) {
            throw new DetectedBug(
                    DetectedBug.Kind.NO_ANSWER,
                    "No reply within " + LIMIT.toSeconds() + " s. Does a command handler forget to reply?");
        }
        return result.join();
    }

    /** Ends the faults, and waits until all submitted commands have replies, all messages and due calls are handled, and the replicas agree. A parked message or call fails the run. */
    public void settle() {
        cluster.faults().healAll();
        List.copyOf(submitted).forEach(this::await);
        long endNanos = world.nowNanos() + LIMIT.toNanos();
        for (Optional<String> pending = cluster.pendingWork(); pending.isPresent(); pending = cluster.pendingWork()) {
            if (world.nowNanos() > endNanos) {
                throw new DetectedBug(
                        DetectedBug.Kind.NO_AGREEMENT,
                        "The cluster did not settle within " + LIMIT.toSeconds() + " s: " + pending.get());
            }
            world.runFor(RETRY_DELAY);
        }
        if (hasLiveQueries) {
            world.runFor(MAX_LIVE_QUERY_DELAY);
        }
    }

    <T> CompletionStage<T> retry(Supplier<CompletionStage<T>> request) {
        return CompletionStageConverter.direct(request.get()).exceptionallyCompose(failure -> {
            Throwable cause = StageFailures.causeOf(failure);
            if (!isTransient(cause)) {
                return CompletableFuture.failedFuture(cause);
            }
            CompletableFuture<Boolean> delay = new CompletableFuture<>();
            world.after(RETRY_DELAY, () -> delay.complete(true));
            return delay.thenCompose(_ -> retry(request));
        });
    }

    private static boolean isTransient(Throwable cause) {
        return cause instanceof TimeoutException
                || (cause instanceof ReplicationException.ViewUnavailable view && view.isBuilding())
                || (cause instanceof ReplicationException && !(cause instanceof ReplicationException.Rejected));
    }

    EntityTypesCluster cluster() {
        return cluster;
    }
}
