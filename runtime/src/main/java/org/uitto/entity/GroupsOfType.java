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
import org.uitto.concurrent.internal.Stages;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.proxy.CommandRouter;

/**
 * The groups of a type as this system reaches them. Nobody need tell it how many there are: it asks the first one, once, for the answer never
 * changes. Thread-safe.
 */
final class GroupsOfType {
    private static final Duration SHORTEST = Duration.ofMillis(1);

    /** How soon it is asked again for those who still wait. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private final ActorSystem<?> system;
    private final EntityTypeKey<?> key;

    /** Longer than it takes a proxy to say what is wrong. */
    private final Duration patience;

    private final CommandRouter router;
    private volatile @Nullable CompletableFuture<Integer> count;

    /**
     * Asks nothing yet.
     *
     * @throws org.uitto.InvalidSettings if neither members nor contact points are set
     */
    GroupsOfType(ActorSystem<?> system, EntityTypeKey<?> key) {
        this.system = system;
        this.key = key;
        this.patience = system.settings()
                .config()
                .getDuration("uitto.proxy.give-up-after")
                .plusSeconds(5);
        first();
        this.router = new CommandRouter(system, key.group(), System::nanoTime, this::learn);
    }

    private ActorRef<Object> first() {
        return Raft.get(system).ref(Object.class, key.group());
    }

    private ActorRef<Object> holderOf(SliceRange part) {
        return Raft.get(system).ref(Object.class, part.groupOf(key));
    }

    private List<ActorRef<Object>> holders(int groups) {
        return IntStream.range(0, groups)
                .mapToObj(number -> holderOf(new SliceRange(number, groups)))
                .toList();
    }

    /** Takes commands for all entities of the type. */
    <Command> ActorRef<EntityCommand<Command>> host() {
        return router.ref().narrow();
    }

    /** Takes commands for one entity. */
    <Command> ActorRef<EntityCommand<Command>> hostOf(String entityId) {
        CompletableFuture<Integer> known = count;
        return known != null && isAnswered(known)
                ? holderOf(SliceRange.of(key.slotOf(entityId), known.join())).narrow()
                : host();
    }

    /** What comes of it, the router is told. */
    private void learn() {
        var unused = count();
    }

    private static boolean isAnswered(CompletableFuture<Integer> question) {
        return question.isDone() && !question.isCompletedExceptionally();
    }

    /** How many there are. */
    synchronized CompletableFuture<Integer> count() {
        CompletableFuture<Integer> present = count;
        if (present == null) {
            CompletableFuture<Integer> asked = new CompletableFuture<>();
            present = asked;
            count = asked;
            ask().whenComplete((groups, failure) -> {
                if (failure == null) {
                    router.open(
                            holders(groups),
                            command -> SliceRange.of(slotOf(command), groups).number());
                    asked.complete(groups); // Last: whoever is sent to a group itself overtakes nobody.
                } else {
                    failed(asked, failure);
                }
            });
        }
        return present;
    }

    private void failed(CompletableFuture<Integer> asked, Throwable failure) {
        Throwable cause = causeOf(failure);
        ReplicationException reason = cause instanceof ReplicationException known
                ? known
                : new ReplicationException.NotLeader(
                        "Nobody has said in how many groups the entities of " + key.name() + " are: " + cause);
        synchronized (this) {
            count = null; // First: whoever comes now asks again.
        }
        asked.completeExceptionally(reason);
        if (router.fail(reason)) {
            system.scheduler().scheduleOnce(PAUSE, this::learn, system.executionContext());
        }
    }

    private static Throwable causeOf(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** How many there are, as any member of the first one knows, also without a leader; 0 as long as nobody has settled it. */
    private CompletionStage<Integer> settled() {
        return settled(Consistency.local());
    }

    /** The same, and 0 only if the leader says so: this node's own replica may not have heard of it, or not any more. */
    CompletionStage<Integer> settledAsLeaderSays() {
        return settled()
                .thenCompose(groups ->
                        groups > 0 ? CompletableFuture.completedFuture(groups) : settled(Consistency.lease()));
    }

    private CompletionStage<Integer> settled(Consistency consistency) {
        return Stages.of(
                system,
                Raft.get(system)
                        .<EntityCommand<?>, Integer>read(
                                key.group(),
                                consistency,
                                replyTo -> new EntityCommand.GetGroups<>(false, replyTo),
                                patience));
    }

    /** Has it settled if nobody has asked before. */
    private CompletionStage<Integer> ask() {
        return settled()
                .thenCompose(groups -> groups > 0
                        ? CompletableFuture.completedFuture(groups)
                        : Stages.of(
                                system,
                                AskPattern.<Object, Integer>ask(
                                        first(),
                                        replyTo -> new EntityCommand.GetGroups<>(true, replyTo),
                                        patience,
                                        system.scheduler())));
    }

    private int slotOf(Object command) {
        if (command instanceof ShardingEnvelope<?> envelope) {
            return key.slotOf(envelope.entityId());
        }
        return command instanceof EntityCommand.Delete<?> delete ? key.slotOf(delete.entityId()) : 0;
    }

    /**
     * Asks something once it is known how many groups there are.
     *
     * @param question is given that, and how much is left of {@code timeout}
     * @return fails with the cause itself, as an ask does
     */
    <T> CompletionStage<T> ask(Duration timeout, BiFunction<Integer, Duration, CompletionStage<T>> question) {
        CompletableFuture<Integer> known = count;
        if (known != null && isAnswered(known)) {
            return failingBare(known.thenCompose(groups -> question.apply(groups, timeout)));
        }
        long beganNanos = System.nanoTime();
        CompletableFuture<Integer> inTime = known == null
                ? count().copy()
                : known.exceptionallyCompose(failure -> count()); // That question was older than this one.
        system.scheduler()
                .scheduleOnce(
                        timeout,
                        () -> inTime.completeExceptionally(new TimeoutException("Nobody has said within " + timeout
                                + " in how many groups the entities of " + key.name() + " are")),
                        system.executionContext());
        return failingBare(inTime.thenCompose(groups -> question.apply(groups, left(timeout, beganNanos))));
    }

    /** What is left of a timeout, and at least a moment. */
    static Duration left(Duration timeout, long beganNanos) {
        Duration left = timeout.minusNanos(System.nanoTime() - beganNanos);
        return left.compareTo(SHORTEST) < 0 ? SHORTEST : left;
    }

    private static <T> CompletionStage<T> failingBare(CompletionStage<T> stage) {
        CompletableFuture<T> bare = new CompletableFuture<>();
        stage.whenComplete((answer, failure) -> {
            if (failure == null) {
                bare.complete(answer);
            } else {
                bare.completeExceptionally(causeOf(failure));
            }
        });
        return bare;
    }
}
