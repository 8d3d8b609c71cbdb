package org.uitto.entity;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.jspecify.annotations.Nullable;
import org.uitto.Raft;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.proxy.CommandRouter;
import org.uitto.text.internal.Durations;

/**
 * Routes requests from this system to the groups of an entity type. It reads the number of groups from the first group,
 * only once, because the number never changes. Thread-safe.
 */
final class EntityTypeRouter {
    private static final Duration MIN_TIMEOUT = Duration.ofMillis(1);

    /** The delay before the query is retried while commands are still buffered. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final ActorSystem<?> system;
    private final EntityTypeKey<?> key;

    /** Longer than the proxy's own timeout, so that its more specific error arrives first. */
    private final Duration queryTimeout;

    private final CommandRouter router;
    private volatile @Nullable CompletableFuture<Integer> count;

    /**
     * Creates the router; the number of groups is queried on first use.
     *
     * @throws org.uitto.InvalidSettings if neither members nor contact points are configured
     */
    EntityTypeRouter(ActorSystem<?> system, EntityTypeKey<?> key) {
        this.system = system;
        this.key = key;
        this.queryTimeout = system.settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5);
        firstGroup();
        this.router = new CommandRouter(system, key.group(), System::nanoTime, this::startQuery);
    }

    private ActorRef<Object> firstGroup() {
        return Raft.get(system).ref(Object.class, key.group());
    }

    private ActorRef<Object> groupFor(SliceRange range) {
        return Raft.get(system).ref(Object.class, range.groupOf(key));
    }

    private List<ActorRef<Object>> allGroups(int groups) {
        return IntStream.range(0, groups)
                .mapToObj(number -> groupFor(new SliceRange(number, groups)))
                .toList();
    }

    /** Returns a reference that accepts commands for all entities of the type. */
    <Command> ActorRef<EntityCommand<Command>> host() {
        return router.ref().narrow();
    }

    /** Returns a reference that accepts commands for one entity. */
    <Command> ActorRef<EntityCommand<Command>> hostOf(String entityId) {
        CompletableFuture<Integer> known = count;
        return known != null && hasSucceeded(known)
                ? groupFor(SliceRange.of(key.sliceOf(entityId), known.join())).narrow()
                : host();
    }

    /** Starts the query. Its result goes to the router. */
    private void startQuery() {
        var unused = count();
    }

    private static boolean hasSucceeded(CompletableFuture<Integer> request) {
        return request.isDone() && !request.isCompletedExceptionally();
    }

    /** Returns the number of groups. */
    synchronized CompletableFuture<Integer> count() {
        CompletableFuture<Integer> current = count;
        if (current == null) {
            CompletableFuture<Integer> query = new CompletableFuture<>();
            current = query;
            count = query;
            readOrSetCount().whenComplete((groups, failure) -> {
                if (failure == null) {
                    router.open(
                            allGroups(groups),
                            command -> SliceRange.of(sliceOf(command), groups).number());
                    query.complete(
                            groups); // Last, so that commands sent directly to a group cannot overtake buffered ones.
                } else {
                    failed(query, failure);
                }
            });
        }
        return current;
    }

    private void failed(CompletableFuture<Integer> query, Throwable failure) {
        Throwable cause = causeOf(failure);
        ReplicationException reason = cause instanceof ReplicationException known
                ? known
                : new ReplicationException.NotLeader(
                        "Cannot determine the number of groups of entity type " + key.name() + ": " + cause);
        synchronized (this) {
            count = null; // First, so that new callers start a new query.
        }
        query.completeExceptionally(reason);
        if (router.fail(reason)) {
            system.scheduler().scheduleOnce(RETRY_DELAY, this::startQuery, system.executionContext());
        }
    }

    private static Throwable causeOf(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /**
     * Reads the number of groups from any member of the first group, without needing a leader; 0 if it is not set yet.
     */
    private CompletionStage<Integer> readCount() {
        return readCount(Consistency.local());
    }

    /**
     * Reads the number of groups, and returns 0 only if the leader confirms it, because the local replica may be stale
     * or may have lost its data.
     */
    CompletionStage<Integer> readConfirmedCount() {
        return readCount()
                .thenCompose(groups ->
                        groups > 0 ? CompletableFuture.completedFuture(groups) : readCount(Consistency.lease()));
    }

    private CompletionStage<Integer> readCount(Consistency consistency) {
        return CompletionStageConverter.of(
                system,
                Raft.get(system)
                        .<EntityCommand<?>, Integer>read(
                                key.group(),
                                consistency,
                                replyTo -> new EntityCommand.GetGroups<>(false, replyTo),
                                queryTimeout));
    }

    /** Reads the number of groups, and sets it if it is not set yet. */
    private CompletionStage<Integer> readOrSetCount() {
        return readCount()
                .thenCompose(groups -> groups > 0
                        ? CompletableFuture.completedFuture(groups)
                        : CompletionStageConverter.of(
                                system,
                                AskPattern.<Object, Integer>ask(
                                        firstGroup(),
                                        replyTo -> new EntityCommand.GetGroups<>(true, replyTo),
                                        queryTimeout,
                                        system.scheduler())));
    }

    private int sliceOf(Object command) {
        if (command instanceof ShardingEnvelope<?> envelope) {
            return key.sliceOf(envelope.entityId());
        }
        return command instanceof EntityCommand.Delete<?> delete ? key.sliceOf(delete.entityId()) : 0;
    }

    /**
     * Runs a request once the number of groups is known.
     *
     * @param request receives that number and the remaining time
     * @return fails with the unwrapped cause, like an ask
     */
    <T> CompletionStage<T> ask(Duration timeout, BiFunction<Integer, Duration, CompletionStage<T>> request) {
        CompletableFuture<Integer> known = count;
        if (known != null && hasSucceeded(known)) {
            return unwrapFailure(known.thenCompose(groups -> request.apply(groups, timeout)));
        }
        long startNanos = System.nanoTime();
        CompletableFuture<Integer> inTime = known == null
                ? count().copy()
                : known.exceptionallyCompose(
                        failure -> count()); // That query started before this request, so retry it.
        system.scheduler()
                .scheduleOnce(
                        timeout,
                        () -> inTime.completeExceptionally(
                                new TimeoutException("Timed out after " + Durations.format(timeout)
                                        + " while determining the number of groups of entity type " + key.name())),
                        system.executionContext());
        return unwrapFailure(inTime.thenCompose(groups -> request.apply(groups, remaining(timeout, startNanos))));
    }

    /** Returns the remainder of a timeout, but at least 1 ms. */
    static Duration remaining(Duration timeout, long startNanos) {
        Duration remaining = timeout.minusNanos(System.nanoTime() - startNanos);
        return remaining.compareTo(MIN_TIMEOUT) < 0 ? MIN_TIMEOUT : remaining;
    }

    private static <T> CompletionStage<T> unwrapFailure(CompletionStage<T> stage) {
        CompletableFuture<T> result = new CompletableFuture<>();
        stage.whenComplete((reply, failure) -> {
            if (failure == null) {
                result.complete(reply);
            } else {
                result.completeExceptionally(causeOf(failure));
            }
        });
        return result;
    }
}
