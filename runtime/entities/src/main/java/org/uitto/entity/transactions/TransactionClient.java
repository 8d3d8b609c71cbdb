package org.uitto.entity.transactions;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.EntityCommand;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.SizeLimit;
import org.uitto.pieces.LargeMessages;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.idempotency.ResultCodec;
import org.uitto.replicated.internal.messaging.MessageSettings;
import org.uitto.replicated.internal.part.TransactionCounters;
import org.uitto.replicated.internal.part.TransactionScope;

/** The shared state of the transactions of one process. Thread-safe. */
final class TransactionClient implements Extension {
    static final ExtensionId<TransactionClient> ID = new ExtensionId<>() {
        @Override
        public TransactionClient createExtension(ActorSystem<?> system) {
            return new TransactionClient(new EntityNode(system), TransactionClient::block);
        }
    };

    /** Added to the time for which Uitto retries a command, so that a failure names its cause. */
    private static final Duration TIMEOUT_MARGIN = Duration.ofSeconds(5);

    final EntityNode node;
    final ClusterSharding sharding;
    final Duration defaultTimeout;
    final TransactionSender sender;
    final ResultCodec results;
    final KryoCodec kryo;
    final ProcedureCodec procedures;
    final TransactionCounters counters;

    /** The largest procedure of a scheduled call. It leaves room in a log entry for the record of a failure. */
    final long maxScheduledBytes;

    /** Spares the threads of replicas the lock of {@link #results}. */
    final ResultCodec resultsOnReplicas;

    /** Starts at random, so that the calls of different processes do not share mailboxes. */
    final AtomicLong callNumbers;

    /** The entity types that the calls which a replica has served have used so far. */
    final Map<ProcedureCaller.Kind, List<EntityTypeKey<?>>> typesOfCalls;

    /** The group of the only log that the transactions may use; empty for any. */
    final Optional<String> onlyLog;

    /** Leaves most threads of the blocking dispatcher to snapshots and other work. */
    final Semaphore heldCalls = new Semaphore(HeldCall.MAX_RUNNING);

    /** Created for the first live query. */
    private final AtomicReference<@Nullable Watcher> watcher;

    final EntityTurns turns;
    final Executor callbacks;
    private final SizeLimit resultLimit;
    private final ActorRef<Object> noReplyTo;
    private final BiConsumer<CompletableFuture<?>, Duration> waiter;

    /** @param waiter returns when a future is complete, or after a time */
    TransactionClient(EntityNode node, BiConsumer<CompletableFuture<?>, Duration> waiter) {
        ActorSystem<?> system = node.system();
        this.node = node;
        this.waiter = waiter;
        this.sharding = ClusterSharding.get(system);
        this.defaultTimeout = system.settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plus(TIMEOUT_MARGIN);
        this.sender = new TransactionSender(node, defaultTimeout);
        this.results = new ResultCodec(system);
        this.resultsOnReplicas = new ResultCodec(system);
        this.resultLimit = LargeMessages.get(system).replyLimit();
        this.maxScheduledBytes = MessageSettings.of(system.settings().config()).maxMessageBytes();
        this.kryo = KryoCodec.get(system);
        this.procedures = new ProcedureCodec(kryo);
        this.counters = TransactionCounters.of(system);
        this.callbacks = system.classicSystem().dispatchers().lookup("uitto.callback-dispatcher");
        this.noReplyTo = system.ignoreRef();
        this.callNumbers = new AtomicLong(ThreadLocalRandom.current().nextLong(1L << 40));
        this.typesOfCalls = new ConcurrentHashMap<>();
        this.watcher = new AtomicReference<>();
        this.turns = new EntityTurns();
        this.onlyLog = Optional.empty();
    }

    /** Creates a client for one log that shares all state with another, so that their requests stay in order. */
    TransactionClient(TransactionClient shared, String log) {
        this.node = shared.node;
        this.waiter = shared.waiter;
        this.sharding = shared.sharding;
        this.defaultTimeout = shared.defaultTimeout;
        this.sender = shared.sender;
        this.results = shared.results;
        this.resultsOnReplicas = shared.resultsOnReplicas;
        this.resultLimit = shared.resultLimit;
        this.maxScheduledBytes = shared.maxScheduledBytes;
        this.kryo = shared.kryo;
        this.procedures = shared.procedures;
        this.counters = shared.counters;
        this.callbacks = shared.callbacks;
        this.noReplyTo = shared.noReplyTo;
        this.callNumbers = shared.callNumbers;
        this.typesOfCalls = shared.typesOfCalls;
        this.watcher = shared.watcher;
        this.turns = shared.turns;
        this.onlyLog = Optional.of(log);
    }

    Watcher watcher() {
        synchronized (watcher) {
            return Objects.requireNonNull(watcher.updateAndGet(known -> known == null ? new Watcher(this) : known));
        }
    }

    /** Returns the reply-to reference of a step. The leader takes the reply from the handler's effect. */
    <Reply> ActorRef<Reply> noReplyTo() {
        return noReplyTo.narrow();
    }

    TransactionStep step(EntityTypeKey<?> type, EntityCommand<?> command) {
        return new TransactionStep(sharding.groupsOf(type), type, command, onlyLog);
    }

    /** Waits for at most {@code limit}, and returns whether {@code future} is complete. A simulation runs other code on this thread meanwhile. */
    boolean waitFor(CompletableFuture<?> future, Duration limit) {
        TransactionScope outer = TransactionScope.OUTSIDE.enter();
        try {
            waiter.accept(future, limit);
        } finally {
            outer.enter();
        }
        return future.isDone();
    }

    /** Returns the result of a request with this timeout, or throws its failure. */
    <T> T await(CompletionStage<T> request, Duration timeout) {
        CompletableFuture<T> result = CompletionStageConverter.direct(request).toCompletableFuture();
        // It may first wait for its route. Its timers end with the actor system.
        if (!waitFor(result, timeout.multipliedBy(2).plus(TIMEOUT_MARGIN))) {
            request.toCompletableFuture().cancel(false); // It is not sent after this.
            throw (Thread.currentThread().isInterrupted()
                            ? new ReplicationException.UnknownOutcome(
                                    "The transaction was interrupted" + TransactionSender.MAY_TAKE_EFFECT + ".")
                            : TransactionSender.timedOut(timeout))
                    .withCaller();
        }
        try {
            return result.join();
        } catch (CompletionException e) {
            Throwable cause = StageFailures.causeOf(e);
            if (cause instanceof TimeoutException) {
                throw TransactionSender.timedOut(timeout).withCaller();
            }
            throw cause instanceof ReplicationException own
                    ? own.withCaller()
                    : cause instanceof IllegalStateException misuse
                            ? new IllegalStateException(misuse.getMessage(), misuse)
                            : e;
        }
    }

    /** Like {@link #await}, but throws the exception of a procedure itself. */
    <T> T awaitProcedure(CompletionStage<T> call, Duration timeout, boolean isRead) {
        CompletionStage<Boolean> ended = call.handle((_, _) -> true);
        try {
            var _ = isRead ? awaitRead(ended, timeout) : await(ended, timeout);
            return call.toCompletableFuture().join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof ReplicationException own) {
                throw own.withCaller();
            }
            throw e.getCause() instanceof RuntimeException thrown ? thrown : e;
        } finally {
            call.toCompletableFuture().cancel(false); // After an interrupt, it sends nothing more.
        }
    }

    /** Like {@link #await}, for a request that changes nothing, and so has no unknown outcome. */
    <T> T awaitRead(CompletionStage<T> request, Duration timeout) {
        try {
            return await(request, timeout);
        } catch (ReplicationException.UnknownOutcome e) {
            throw (Thread.currentThread().isInterrupted() ? interruptedBeforeCommit() : unread(e)).withCaller();
        }
    }

    static ReplicationException interruptedBeforeCommit() {
        return new ReplicationException.NotLeader(
                "This call of the transaction had no effect, because its thread was interrupted before the commit.");
    }

    /** Returns the encoded result of a procedure. Throws unless it could be sent, so that the place of the run makes no difference. */
    byte[] sendable(byte[] result) {
        if (result.length > resultLimit.maxBytes()) {
            throw new IllegalStateException("The procedure had no effect, because its result has " + result.length
                    + " bytes; " + resultLimit.inWords() + ".");
        }
        return result;
    }

    /** Returns whether an encoded result leaves room for other values in its reply. */
    boolean fitsIntoHalfOfReply(byte[] result) {
        return result.length <= resultLimit.maxBytes() / 2;
    }

    /** Returns the cause of a failed request that changes nothing. */
    static Throwable ofRead(Throwable failure) {
        Throwable cause = StageFailures.causeOf(failure);
        return cause instanceof ReplicationException.UnknownOutcome unknown ? unread(unknown) : cause;
    }

    private static ReplicationException unread(ReplicationException.UnknownOutcome cause) {
        return new ReplicationException.NotLeader(
                "This call of the transaction had no effect, because one of its reads has failed: "
                        + String.valueOf(cause.getMessage())
                                .split(Pattern.quote(TransactionSender.MAY_TAKE_EFFECT), 2)[0]);
    }

    private static void block(CompletableFuture<?> future, Duration limit) {
        try {
            future.get(limit.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException _) {
            // The caller examines the future.
        }
    }
}
