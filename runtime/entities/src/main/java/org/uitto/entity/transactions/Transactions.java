package org.uitto.entity.transactions;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.SharedLogSettings;
import org.uitto.failure.internal.ApplicationExceptionPolicy;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.InvalidArgumentException;
import org.uitto.replicated.internal.effect.KeyScope;
import org.uitto.replicated.internal.machine.StateMachineContext;
import org.uitto.replicated.internal.part.TransactionScope;

/**
 * Runs transactions across the entities and records of one shared log, on any node or client. They are strictly serializable, and their events, timers, unique keys and
 * {@code thenSend} messages are committed together or not at all. Immutable and thread-safe; see {@code docs/guide/transactions.md}.
 *
 * <pre>{@code
 * CompletionStage<Boolean> isAdded = transactions.call(new AddPet(id, pet));
 * }</pre>
 *
 * <p>A call fails with a {@link org.uitto.replicated.ReplicationException}, with what its function has thrown, or with an {@link IllegalStateException} for a wrong use.
 */
public final class Transactions {
    private static final int MAX_KEY_LENGTH = 255;

    private record Idempotency(String owner, String key, String fingerprint) {}

    private final TransactionClient client;
    private final Duration timeout;
    private final @Nullable Idempotency idempotency;

    private Transactions(TransactionClient client, Duration timeout, @Nullable Idempotency idempotency) {
        this.client = client;
        this.timeout = timeout;
        this.idempotency = idempotency;
    }

    private Transactions(TransactionClient client) {
        this(client, client.defaultTimeout, null);
    }

    /** Returns the transactions of {@code system}. The timeout is {@code uitto.proxy.give-up-after} plus 5 s, which is 15 s by default. */
    public static Transactions of(ActorSystem<?> system) {
        return new Transactions(TransactionClient.ID.apply(system));
    }

    /**
     * Returns the transactions of one process of a simulation. Not for users.
     *
     * @param waiter runs the simulation until a future is complete, but for at most the given time
     * @hidden
     */
    @InternalApi
    public static Transactions simulated(Raft raft, BiConsumer<CompletableFuture<?>, Duration> waiter) {
        return new Transactions(new TransactionClient(new EntityNode(raft), waiter));
    }

    /**
     * Returns a copy whose transactions use only one shared log. Their idempotency keys belong to that log, so they
     * work while another log has no leader. A step on a type elsewhere fails with an {@link IllegalStateException}.
     *
     * @param log its name as in {@code uitto.entities.shared-log-by-type}, such as {@code eu}
     * @throws InvalidArgumentException if no log can have that name
     */
    public Transactions in(String log) {
        try {
            return new Transactions(
                    new TransactionClient(client, SharedLogSettings.groupOf(log)), timeout, idempotency);
        } catch (IllegalArgumentException e) {
            throw new InvalidArgumentException(String.valueOf(e.getMessage()));
        }
    }

    /** Returns a copy with another timeout. Each request waits that long, and {@link #run} starts no further attempt after it. */
    public Transactions withTimeout(Duration limit) {
        if (limit.toMillis() < 1) {
            throw new InvalidArgumentException("The timeout must be at least 1 ms, but is " + limit.toMillis() + " ms");
        }
        return new Transactions(client, limit, idempotency);
    }

    /**
     * Returns a copy for one transaction, which takes effect once however often it is repeated within {@code uitto.idempotency.expire-after}. A repeat gets the first
     * result, which must be serializable, and its function is not called. A refused transaction stores no key,
     * but keeps the calls with that key that have ended before it from taking effect.
     *
     * <p>The key stores what the function has returned, or the reply of a {@link Pending}; if a later release cannot read that, the repeat
     * fails with {@code AlreadyHandled}. A repeat must use the same method and class of procedure, which {@code @Formerly} or an explicit
     * Kryo id preserves. {@code NotLeader} and {@code Overloaded} do not keep an earlier call from taking effect.
     *
     * <p>The lookup of the key costs a round trip, except for a procedure in the only log, and another one after a type has moved out of a
     * log. After {@link #in}, a repeat must name the same log, and no other is asked unless a type of the transaction has moved out
     * of it.
     *
     * <p>A result takes about 45 bytes for each entity whose erasure would drop it. One with more than 1,000 takes none, and any erasure in
     * its log drops it. The reply of a {@code Pending} is dropped only with its own entity, and null never.
     *
     * @param owner who has chosen the key, such as the authenticated user or tenant, or the name of a job. Each owner has its own keys, once the log has protocol version 9
     * @param key 1 to 255 characters, which no other transaction of this owner has in the cluster or, after {@link #in}, in that log
     * @param fingerprint text that is equal only for repeats, such as the path and body of a request. Another one, or a procedure of another
     *     class, causes {@link org.uitto.replicated.ReplicationException.IdempotencyKeyReused}
     * @throws InvalidArgumentException if one of them is empty, or the key is too long
     */
    public Transactions withIdempotencyKey(String owner, String key, String fingerprint) {
        if (owner.isEmpty()) {
            throw new InvalidArgumentException(
                    "The owner of an idempotency key must not be empty. Pass the user or the job that has chosen the key");
        } else if (key.isEmpty() || key.length() > MAX_KEY_LENGTH) {
            throw new InvalidArgumentException(
                    "An idempotency key must have 1 to " + MAX_KEY_LENGTH + " characters, not " + key.length());
        } else if (fingerprint.isEmpty()) {
            throw new InvalidArgumentException("The fingerprint of a transaction must not be empty");
        }
        return new Transactions(client, timeout, new Idempotency(owner, key, fingerprint));
    }

    private TransactionKey keyFor(Procedure<?> procedure) {
        return idempotency == null
                ? TransactionKey.NONE
                : keyFor("call", TransactionKey.idsOf(procedure.getClass(), client.kryo));
    }

    /** The results of the methods differ in form, so none repeats another. */
    private TransactionKey keyFor(String method, long... procedure) {
        return idempotency == null
                ? TransactionKey.NONE
                : TransactionKey.of(
                        idempotency.owner,
                        KeyScope.of(client.node.system()).qualify(idempotency.key),
                        method + " " + idempotency.fingerprint,
                        procedure);
    }

    private static void requireNotNested() {
        if (TransactionScope.isInside()) {
            throw TransactionScope.refuse(
                    "Transactions cannot be nested. Pass tx to the code that starts this one, or start it afterwards.");
        }
    }

    private static void requireWritable() {
        requireNotNested();
        TransactionScope.requireNoForeignTransaction("a shared log");
    }

    private static void requireNoReplicaThread() {
        if (StateMachineContext.isOnReplicaThread()) {
            throw new IllegalStateException(
                    "A handler or a side effect cannot run a transaction, because its log handles nothing while it waits."
                            + " Use thenSend, or run the transaction in the caller; see docs/guide/transactions.md.");
        }
    }

    /** Returns the form whose procedures block until they have their result. */
    public BlockingTransactions blocking() {
        return new BlockingTransactions(this);
    }

    <R> R await(Supplier<CompletionStage<R>> request, boolean isRead) {
        requireNotNested();
        requireNoReplicaThread();
        return client.awaitProcedure(request.get(), timeout, isRead);
    }

    /**
     * Runs a procedure on this thread, as its caller does if the leader lacks it. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public <R> R callAsFallback(Procedure<R> procedure) {
        return new ProcedureCaller<>(client, keyFor(procedure), timeout, procedure, null).runOnThisThread();
    }

    /**
     * Runs a procedure on the leader of its log, and commits its writes, without blocking. It takes one round trip and
     * has no conflicts. It sees everything that was acknowledged before the call, but is not ordered with other
     * requests that are in flight.
     *
     * <p>It waits while an entity that it writes, or reads with {@link Transaction#read}, is busy. If it needs an index that is being
     * built, it is retried until the timeout, and then fails with {@code ViewUnavailable}.
     *
     * @throws InvalidArgumentException for a lambda, an anonymous class or a field that is not serializable
     */
    public <R> CompletionStage<R> call(Procedure<R> procedure) {
        requireWritable();
        return new ProcedureCaller<>(client, keyFor(procedure), timeout, procedure, null).start();
    }

    /** Like {@link #read(Consistency, Procedure)}, linearizably. */
    public <R> CompletionStage<R> read(Procedure<R> procedure) {
        return read(Consistency.linearizable(), procedure);
    }

    /**
     * Runs a procedure that writes nothing on the nearest replica, without blocking. It sees one moment of the log,
     * which is as fresh as {@code level}. The first use of an entity type by this process needs the leader.
     *
     * @throws InvalidArgumentException as {@link #call} does, or if this instance has an idempotency key
     */
    public <R> CompletionStage<R> read(Consistency level, Procedure<R> procedure) {
        requireReadable();
        return new ProcedureCaller<>(client, TransactionKey.NONE, timeout, procedure, Objects.requireNonNull(level))
                .start();
    }

    private void requireReadable() {
        requireNotNested();
        if (idempotency != null) {
            throw new InvalidArgumentException("A read stores nothing, so it cannot have an idempotency key. Use call");
        }
    }

    /**
     * Streams the results of a procedure that writes nothing: the present one, and then each different one. Each is one
     * committed moment, and never older than the one before. A slow subscriber can miss results, but never the last.
     * The stream fails as a {@link #read} does, for a null result, and if its process loses the log's leader; see
     * {@code docs/guide/live-queries.md}.
     *
     * <p>It also fails with an {@code IllegalStateException} if the procedure reads neither an entity nor the time, and with
     * {@code NotLeader} if its reads time out for a minute. It fails with {@code Overloaded} beyond {@code uitto.watch.max-queries}, or if
     * it is new while its replica's heap is full; other overload only delays results.
     *
     * <p>A slow subscriber causes no runs. A run delays no writes, unless it uses {@code find} or {@code read}. After one of more than 30
     * ms, the query pauses for as long, and it delays only the queries of its class. It is read once a second if its replica lacks the
     * class, or the log lacks protocol version 9.
     *
     * @throws InvalidArgumentException as {@link #read} does
     */
    public <R> Source<R, NotUsed> watch(Procedure<R> procedure) {
        requireReadable();
        var key = new LiveQuery.Key(
                ByteString.fromArrayUnsafe(client.procedures.write(procedure)), client.onlyLog, timeout);
        return Source.fromGraph(new WatchStage<>(new LiveQuery.Definition(
                key, client, procedure.getClass(), FirstTypeSearch.run(client, procedure, WriteSteps.Purpose.READ))));
    }

    /**
     * Commits commands, without blocking. It has no reads, and so no conflicts. While the leader loads its entities from disk, all later
     * requests of this process to the log wait, as they do for {@link #run}.
     *
     * @param function is called once, on this thread. With an idempotency key, it is called on another after the key was looked up, and must not block
     * @return the reply of the write that the function has returned
     */
    public <Reply> CompletionStage<Reply> submit(Function<Writes, Pending<Reply>> function) {
        requireWritable();
        TransactionKey own = keyFor("submit");
        CompletableFuture<Reply> result = new CompletableFuture<>();
        Submission<Reply> submission = new Submission<>(client, own, timeout, function, result);
        if (own.isPresent()) {
            submission.unlessStored(false, submission::send);
        } else {
            submission.send();
        }
        return result;
    }

    /**
     * Runs a function that reads and writes, commits its writes, and returns its result. It blocks, so do not call it in an actor. A handler is refused.
     *
     * <p>An attempt conflicts if a record, a reply or the owner of a unique key has changed, or an entity that was in the result of a query
     * or now has a row in its range. Replies are compared in serialized form, so one that contains the time always conflicts. A reply with a list
     * that is made from a hash table can cost a second attempt after its entity was reloaded. Reads outside the transaction are not
     * checked, and it may use a {@code Sequence}.
     *
     * <ul>
     *   <li>Queries are linearizable. A limit shortens the protected range, except with {@code prefixes}, and a page protects the earlier
     *       pages too.
     *   <li>A query also conflicts after a change of leader, an erasure in its type or about 50,000 changes of it, and may after a minute.
     *   <li>Beyond 50,000 prefixes and entities, or if the leader lacks the view, a query protects its whole type. So does a count while
     *       the leader runs Uitto 0.8.
     * </ul>
     *
     * <p>An attempt may see values from different moments, but then it neither commits, nor returns, nor throws. If these form a cycle, its
     * reads are checked after 128 repeats. After a conflict, the calls of one process take turns for that entity, and from the fourth they
     * pause for 1 to 50 ms.
     *
     * @param function runs again if something that it has read has changed, so it must have no side effects. Its exception is thrown only if its reads still hold
     * @throws org.uitto.replicated.ReplicationException.Conflict if that happens until the timeout
     */
    public <R> R run(Function<Transaction, R> function) {
        requireWritable();
        requireNoReplicaThread();
        return new TransactionRun<>(client, keyFor("run"), timeout, WriteSteps.Purpose.CLOSURE, function).run();
    }

    /** Calls {@link #run} on a thread of {@code executor}, which it blocks. */
    public <R> CompletionStage<R> runAsync(Executor executor, Function<Transaction, R> function) {
        requireWritable();
        CompletableFuture<R> result = new CompletableFuture<>();
        executor.execute(() -> {
            try {
                result.complete(run(function));
            } catch (Throwable thrown) {
                result.completeExceptionally(thrown);
                ApplicationExceptionPolicy.contain(thrown);
            }
        });
        return result;
    }
}
