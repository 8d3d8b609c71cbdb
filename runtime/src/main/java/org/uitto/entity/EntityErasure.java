package org.uitto.entity;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.uitto.Raft;
import org.uitto.concurrent.internal.CompletionStageConverter;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ErasureStatus;
import org.uitto.text.internal.Durations;

/**
 * Erases entities permanently: their states, events and cached replies are removed from the files of all members. See
 * {@code docs/guide/erasure.md}, which also lists what remains. Thread-safe.
 */
public final class EntityErasure {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    /** The time after which a member that has not replied counts as outstanding. */
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(2);

    private final ActorSystem<?> system;

    private EntityErasure(ActorSystem<?> system) {
        this.system = system;
    }

    /** Returns the erasure API of {@code system}, which need not be a member. */
    public static EntityErasure of(ActorSystem<?> system) {
        return new EntityErasure(system);
    }

    /**
     * Deletes an entity, whether it exists or not, and erases all its events so far. Streams then deliver only an
     * {@link EntityEvent.Deleted} for it. The members remove the bytes from their disks afterwards; see {@link #status}. A later
     * command finds a new entity with the empty state.
     *
     * @return completes when the erasure is committed; fails with an {@link IllegalStateException} if the group is not upgraded
     *     to protocol version 3, and otherwise like {@link EntityRef#ask}
     * @throws IllegalArgumentException if the id is empty or too long
     */
    public CompletionStage<Done> erase(EntityTypeKey<?> typeKey, String entityId, Duration timeout) {
        ShardingEnvelope.checkId(entityId);
        long startNanos = System.nanoTime();
        return within(
                timeout,
                "erasing entity " + entityId,
                groups(typeKey, Optional.of(entityId), timeout)
                        .thenCompose(groups ->
                                eraseIn(groups.get(0), entityId, EntityTypeRouter.remaining(timeout, startNanos))));
    }

    private CompletionStage<Done> eraseIn(String group, String entityId, Duration timeout) {
        Raft raft = Raft.get(system);
        CompletionStage<Boolean> accepted = AskPattern.ask(
                raft.ref(Object.class, group),
                replyTo -> new EntityCommand.Erase<>(entityId, replyTo),
                timeout,
                system.scheduler());
        return CompletionStageConverter.of(system, accepted).thenCompose(isAccepted -> {
            if (!isAccepted) {
                throw new IllegalStateException("Entity \"" + entityId + "\" was not erased, because group " + group
                        + " does not use protocol version 3 yet. Update all its nodes and run upgrade; see"
                        + " docs/operate/upgrade.md.");
            }
            // Waits until the local replica, from which this system's streams read, has applied the erasure.
            return CompletionStageConverter.of(
                            system,
                            raft.<EntityCommand<?>, Integer>read(
                                    group, Consistency.linearizable(), EntityCommand.Count::new, MEMBER_TIMEOUT))
                    .handle((count, failure) -> Done.getInstance());
        });
    }

    /**
     * Reports whether an entity was erased, and which members have yet to remove it from their disks.
     *
     * @return fails with a {@link TimeoutException} if the entity's group has no leader
     * @throws IllegalArgumentException if the id is empty or too long
     */
    public CompletionStage<ErasureStatus> status(EntityTypeKey<?> typeKey, String entityId, Duration timeout) {
        ShardingEnvelope.checkId(entityId);
        return new Poller(typeKey, Optional.of(entityId), timeout, status -> true).poll();
    }

    /** Like {@link #status(EntityTypeKey, String, Duration)}, for all entities of the type that were erased so far. */
    public CompletionStage<ErasureStatus> status(EntityTypeKey<?> typeKey, Duration timeout) {
        return new Poller(typeKey, Optional.empty(), timeout, status -> true).poll();
    }

    private CompletionStage<ErasureStatus> query(
            EntityTypeKey<?> typeKey, Optional<String> entityId, Duration timeout) {
        Duration share = timeout.dividedBy(4);
        Duration perRound = share.compareTo(MEMBER_TIMEOUT) < 0 ? share : MEMBER_TIMEOUT;
        Function<String, CompletableFuture<ErasureStatus>> ofGroup = group -> Raft.get(system)
                .operations()
                .erasureStatus(group, entityId, perRound)
                .toCompletableFuture();
        return within(
                timeout,
                "querying the erasures of " + typeKey.name(),
                groups(typeKey, entityId, timeout)
                        .thenCompose(
                                groups -> merged(groups.stream().map(ofGroup).toList())));
    }

    private static CompletionStage<ErasureStatus> merged(List<CompletableFuture<ErasureStatus>> ofGroups) {
        return CompletableFuture.allOf(ofGroups.toArray(CompletableFuture[]::new))
                .thenApply(done -> new ErasureStatus(
                        ofGroups.stream().anyMatch(each -> each.join().isErased()),
                        ofGroups.stream()
                                .flatMap(each -> each.join().outstanding().stream())
                                .toList()));
    }

    /**
     * Waits until no member has an erased entity on its disk any more.
     *
     * @return the status as soon as no member is outstanding, or else the last one before the timeout; check
     *     {@link ErasureStatus#isComplete()}. Fails like {@link #status} if there was none
     * @throws IllegalArgumentException if the id is empty or too long
     */
    public CompletionStage<ErasureStatus> awaitCompletion(EntityTypeKey<?> typeKey, String entityId, Duration timeout) {
        ShardingEnvelope.checkId(entityId);
        return new Poller(
                        typeKey,
                        Optional.of(entityId),
                        timeout,
                        status -> status.outstanding().isEmpty())
                .poll();
    }

    /** Repeats a query until its result is final, and also after a failure, such as during an election. */
    private final class Poller {
        private final CompletableFuture<ErasureStatus> result = new CompletableFuture<>();
        private final long startNanos = System.nanoTime();
        private final EntityTypeKey<?> typeKey;
        private final Optional<String> entityId;
        private final Duration timeout;
        private final Predicate<ErasureStatus> isFinal;
        private volatile Optional<ErasureStatus> latest = Optional.empty();

        Poller(
                EntityTypeKey<?> typeKey,
                Optional<String> entityId,
                Duration timeout,
                Predicate<ErasureStatus> isFinal) {
            this.typeKey = typeKey;
            this.entityId = entityId;
            this.timeout = timeout;
            this.isFinal = isFinal;
        }

        CompletionStage<ErasureStatus> poll() {
            query(typeKey, entityId, EntityTypeRouter.remaining(timeout, startNanos))
                    .whenComplete((status, failure) -> {
                        if (failure == null) {
                            latest = Optional.of(status);
                        }
                        Duration remaining = EntityTypeRouter.remaining(timeout, startNanos);
                        // A shorter query would report members as outstanding only because it could not wait.
                        boolean hasTime = remaining.compareTo(POLL_INTERVAL.plus(MEMBER_TIMEOUT)) > 0;
                        if (hasTime && (failure != null || !isFinal.test(status))) {
                            system.scheduler().scheduleOnce(POLL_INTERVAL, this::poll, system.executionContext());
                        } else {
                            latest.ifPresentOrElse(result::complete, () -> result.completeExceptionally(failure));
                        }
                    });
            return result;
        }
    }

    /** Returns the name of the entity's group, or of all groups of the type. */
    private CompletionStage<List<String>> groups(
            EntityTypeKey<?> typeKey, Optional<String> entityId, Duration timeout) {
        Optional<Integer> slice = entityId.map(typeKey::sliceOf);
        return ClusterSharding.get(system)
                .groups(typeKey, timeout)
                .thenApply(all -> all.stream()
                        .filter(group -> slice.map(at -> at >= group.minSlice() && at <= group.maxSlice())
                                .orElse(true))
                        .map(EntityGroup::name)
                        .toList());
    }

    /** Returns {@code stage} with a timeout, and with its failure unwrapped like that of an ask. */
    private <T> CompletionStage<T> within(Duration timeout, String activity, CompletionStage<T> stage) {
        CompletableFuture<T> result = new CompletableFuture<>();
        var timer = system.scheduler()
                .scheduleOnce(
                        timeout,
                        () -> result.completeExceptionally(new TimeoutException(
                                "Timed out after " + Durations.format(timeout) + " while " + activity)),
                        system.executionContext());
        stage.whenComplete((value, failure) -> {
            timer.cancel();
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure instanceof CompletionException ? failure.getCause() : failure);
            }
        });
        return result;
    }
}
