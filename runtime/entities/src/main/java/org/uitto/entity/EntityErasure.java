package org.uitto.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.concurrent.internal.StageFailures;
import org.uitto.concurrent.internal.StageResults;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.routing.EntityNode;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.routing.SplitCommand;
import org.uitto.internal.admin.Deadline;
import org.uitto.internal.census.Retry;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ErasureStatus;
import org.uitto.replicated.ErasureStatus.Outstanding;
import org.uitto.replicated.ReplicationException;
import org.uitto.replicated.internal.messaging.MessageErasure;
import org.uitto.replicated.internal.part.TransactionScope;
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
    private final EntityNode node;
    private final Function<EntityTypeKey<?>, EntityTypeRouter> routers;

    EntityErasure(EntityNode node, Function<EntityTypeKey<?>, EntityTypeRouter> routers) {
        this.system = node.system();
        this.node = node;
        this.routers = routers;
    }

    /** Returns the erasure API of {@code system}, which need not be a member. */
    public static EntityErasure of(ActorSystem<?> system) {
        return new EntityErasure(new EntityNode(system), ClusterSharding.get(system)::groupsOf);
    }

    /**
     * Deletes an entity, whether it exists or not, and erases all its events so far. Streams then deliver only an
     * {@link EntityEvent.Deleted} for it. The members remove the bytes from their disks afterwards; see {@link #status}. A later
     * command finds a new entity with the empty state.
     *
     * @return completes when the erasure is committed; fails like {@link EntityRef#ask}
     * @throws IllegalArgumentException if the id is empty or too long
     */
    public CompletionStage<Done> erase(EntityTypeKey<?> typeKey, String entityId, Duration timeout) {
        ShardingEnvelope.checkId(entityId);
        TransactionScope.requireNoForeignTransaction(typeKey.name());
        if (ClusterSharding.isInTransaction()) {
            throw new IllegalStateException(
                    "An erasure in " + typeKey.name()
                            + " would bypass the transaction, and remain if that aborts. Erase the entity after the transaction.");
        }
        Deadline deadline = Deadline.in(system, timeout);
        EntityTypeRouter router = routers.apply(typeKey);
        CompletionStage<Done> inOwners = router.ask(
                timeout,
                (known, _) -> withoutMove(typeKey, known)
                        .thenCompose(layout ->
                                eraseInAll(groupsIn(layout, typeKey, Optional.of(entityId)), entityId, deadline)));
        return within(
                timeout,
                "erasing entity " + entityId,
                inOwners.thenCompose(_ -> router.ask(
                        deadline.remaining(), (layout, _) -> eraseMessages(typeKey, layout, entityId, deadline))));
    }

    /**
     * Erases an entity in its owner, the last of {@code groups}, and then in its former owners. In this order, a stale layout has no effect, and
     * {@link #merged} can detect an interrupted erasure.
     */
    private CompletionStage<Done> eraseInAll(List<String> groups, String entityId, Deadline deadline) {
        int owner = groups.size() - 1;
        CompletionStage<Done> erased = eraseIn(
                groups.get(owner), replyTo -> new EntityCommand.Erase<>(entityId, replyTo), deadline.remaining());
        for (int i = owner - 1; i >= 0; i--) {
            String former = groups.get(i);
            erased = erased.thenCompose(_ ->
                    eraseIn(former, replyTo -> new SplitCommand.EraseMoved<>(entityId, replyTo), deadline.remaining()));
        }
        return erased;
    }

    private CompletionStage<Done> eraseMessages(
            EntityTypeKey<?> typeKey, GroupLayout layout, String entityId, Deadline deadline) {
        return messagesOf(typeKey, groupsIn(layout, typeKey, Optional.of(entityId)), entityId, deadline::remaining)
                .run()
                .thenCompose(_ -> requireOwners(typeKey, layout, Optional.of(entityId), deadline.remaining()));
    }

    /**
     * Fails with {@code SlicesMoved} if a split or a move has taken slices from the owners in {@code layout}. The record of an unfinished erasure of
     * messages moves with its slice, so a former owner reports none.
     */
    private CompletionStage<Done> requireOwners(
            EntityTypeKey<?> typeKey, GroupLayout layout, Optional<String> entityId, Duration timeout) {
        return StageResults.all(layout.ranges().stream()
                        .filter(range -> entityId.map(typeKey::sliceOf)
                                .map(range::contains)
                                .orElse(true))
                        .map(range -> routers.apply(typeKey)
                                .count(range, timeout)
                                .exceptionallyCompose(failure -> isRejectedByOwner(failure)
                                        ? CompletableFuture.completedFuture(0)
                                        : CompletableFuture.failedFuture(failure)))
                        .toList())
                .thenApply(_ -> Done.getInstance());
    }

    /** A group whose replicas differ rejects a count, but may erase an entity. */
    private static boolean isRejectedByOwner(Throwable failure) {
        return StageFailures.causeOf(failure) instanceof ReplicationException.Rejected
                && !EntityTypeRouter.isMoved(failure);
    }

    /** Returns a layout without a pending move, whose handover would keep a copy of the entity. */
    private CompletionStage<GroupLayout> withoutMove(EntityTypeKey<?> typeKey, GroupLayout known) {
        return known.pendingMove().isEmpty()
                ? CompletableFuture.completedFuture(known)
                : routers.apply(typeKey).refresh().thenApply(current -> {
                    if (current.pendingMove().isPresent()) {
                        throw new IllegalStateException("Nothing was erased, because entity type " + typeKey.name()
                                + " is being moved. Erase the entity when \"uitto move " + typeKey.name()
                                + "\" shows that the move is complete.");
                    }
                    return current;
                });
    }

    private MessageErasure messagesOf(
            EntityTypeKey<?> typeKey, List<String> owners, String entityId, Supplier<Duration> remaining) {
        return new MessageErasure(system, node::ref, typeKey.group(), owners, entityId, remaining);
    }

    private CompletionStage<Done> eraseIn(
            String group, Function<ActorRef<Boolean>, EntityCommand<?>> command, Duration timeout) {
        return node.ask(group, command, timeout).thenCompose(_ -> {
            // Waits until the local replica, from which this system's streams read, has applied the erasure.
            return node.<GroupLayout>query(
                            group, Consistency.linearizable(), SplitCommand.GetLayout::new, MEMBER_TIMEOUT)
                    .handle((_, _) -> Done.getInstance());
        });
    }

    /**
     * Reports whether an entity was erased, and which members have yet to remove it from their disks.
     *
     * @return fails with a {@link TimeoutException} if the type's first group, or a group that has owned the entity, has no leader
     * @throws IllegalArgumentException if the id is empty or too long
     */
    public CompletionStage<ErasureStatus> status(EntityTypeKey<?> typeKey, String entityId, Duration timeout) {
        ShardingEnvelope.checkId(entityId);
        return poll(typeKey, Optional.of(entityId), timeout, _ -> true, _ -> {});
    }

    /** Like {@link #status(EntityTypeKey, String, Duration)}, for all entities of the type that were erased so far. */
    public CompletionStage<ErasureStatus> status(EntityTypeKey<?> typeKey, Duration timeout) {
        return poll(typeKey, Optional.empty(), timeout, _ -> true, _ -> {});
    }

    private CompletionStage<ErasureStatus> query(
            EntityTypeKey<?> typeKey, Optional<String> entityId, Duration timeout, Consumer<String> onGroup) {
        Duration share = timeout.dividedBy(4);
        Duration perRound = share.compareTo(MEMBER_TIMEOUT) < 0 ? share : MEMBER_TIMEOUT;
        BiFunction<String, Optional<String>, CompletionStage<ErasureStatus>> ofGroup = (group, id) -> {
            onGroup.accept(group);
            return node.operations().erasureStatus(group, id, perRound);
        };
        return within(
                timeout,
                "querying the erasures of " + typeKey.name(),
                routers.apply(typeKey).confirm(timeout).thenCompose(layout -> {
                    List<String> groups = groupsIn(layout, typeKey, entityId);
                    return StageResults.all(groups.stream()
                                    .map(group -> ofGroup.apply(group, entityId))
                                    .toList())
                            .thenApply(statuses -> merged(groups, statuses, entityId.isPresent()))
                            .thenCompose(own -> !own.isErased()
                                    ? CompletableFuture.completedFuture(own)
                                    : messagesOf(typeKey, groups, entityId.orElse(""), () -> perRound)
                                            .extend(own, ofGroup)
                                            .thenCompose(all -> all.isComplete()
                                                    ? requireOwners(typeKey, layout, entityId, perRound)
                                                            .thenApply(_ -> all)
                                                    : CompletableFuture.completedFuture(all)));
                }));
    }

    /** @param areOwners whether the groups have owned one entity in turn, so that an erasure in one must also be in those before it */
    private static ErasureStatus merged(List<String> groups, List<ErasureStatus> statuses, boolean areOwners) {
        boolean isErased = false;
        List<Outstanding> outstanding = new ArrayList<>();
        for (int i = groups.size() - 1; i >= 0; i--) {
            ErasureStatus status = statuses.get(i);
            if (areOwners && isErased && !status.isErased()) {
                outstanding.add(
                        0,
                        new Outstanding(
                                groups.get(i),
                                "all",
                                "the erasure has not reached " + groups.get(i)
                                        + ", which owned the entity before a split; erase it again"));
            }
            outstanding.addAll(0, status.outstanding());
            isErased |= status.isErased();
        }
        return new ErasureStatus(isErased, outstanding);
    }

    /**
     * Waits until no member has an erased entity on its disk any more.
     *
     * @return the status, which is complete. Fails with a {@link TimeoutException} that names the outstanding members, or with an
     *     {@link IllegalStateException} if the entity was never erased. The erasure continues after a timeout; {@link #status} reports its progress
     * @throws IllegalArgumentException if the id is empty or too long
     */
    public CompletionStage<ErasureStatus> awaitCompletion(EntityTypeKey<?> typeKey, String entityId, Duration timeout) {
        ShardingEnvelope.checkId(entityId);
        return awaitCompletion(typeKey, entityId, timeout, _ -> {});
    }

    private CompletionStage<ErasureStatus> awaitCompletion(
            EntityTypeKey<?> typeKey, String entityId, Duration timeout, Consumer<String> onGroup) {
        return poll(
                        typeKey,
                        Optional.of(entityId),
                        timeout,
                        status -> status.outstanding().isEmpty(),
                        onGroup)
                .thenCompose(status -> {
                    if (status.isComplete()) {
                        return CompletableFuture.completedFuture(status);
                    }
                    String entity = typeKey.name() + " \"" + entityId + "\"";
                    return CompletableFuture.failedFuture(
                            status.isErased()
                                    ? new TimeoutException(
                                            "The erasure of " + entity + " still waits for " + status.outstanding()
                                                    + ". It continues, so wait again or query its status.")
                                    : new IllegalStateException(entity + " was never erased. Call erase first."));
                });
    }

    /**
     * Waits until an erasure is complete and a new restore point has copied its groups, and returns the time by which the entity leaves the location of
     * the continuous backups. That point is made within seconds, whatever {@code uitto.backup.interval} is. The time holds even if the type is then
     * removed, provided that backups keep succeeding.
     *
     * @return empty if the cluster has no continuous backups. Fails with a {@link TimeoutException} that names what it was waiting for, or with an
     *     {@link IllegalStateException} if the entity was never erased
     * @throws IllegalArgumentException if the id is empty or too long
     */
    public CompletionStage<Optional<Instant>> awaitBackupExpiry(
            EntityTypeKey<?> typeKey, String entityId, Duration timeout) {
        ShardingEnvelope.checkId(entityId);
        Deadline deadline = Deadline.in(system, timeout);
        Set<String> groups = ConcurrentHashMap.newKeySet();
        return awaitCompletion(
                        typeKey,
                        entityId,
                        timeout,
                        group -> groups.add(node.logOf(group).orElse(group)))
                .thenCompose(_ -> node.operations().backups().awaitExpiry(groups, deadline.remaining()));
    }

    /** Repeats a query until its result is final, and also after a failure, such as during an election. Passes each queried group to {@code onGroup}. */
    private CompletionStage<ErasureStatus> poll(
            EntityTypeKey<?> typeKey,
            Optional<String> entityId,
            Duration timeout,
            Predicate<ErasureStatus> isFinal,
            Consumer<String> onGroup) {
        Deadline deadline = Deadline.in(system, timeout);
        // A later query would report members as outstanding only because it could not wait.
        Retry retry = new Retry(POLL_INTERVAL, timeout.minus(POLL_INTERVAL).minus(MEMBER_TIMEOUT));
        return retry.until(system, () -> query(typeKey, entityId, deadline.remaining(), onGroup), isFinal);
    }

    /** Returns the names of the groups that own or have owned the entity, oldest first, or of all groups of the type. */
    private static List<String> groupsIn(GroupLayout layout, EntityTypeKey<?> typeKey, Optional<String> entityId) {
        Optional<Integer> slice = entityId.map(typeKey::sliceOf);
        return layout.everOwned(slice.orElse(0), slice.orElse(EntityTypeKey.SLICES - 1)).stream()
                .map(number -> GroupLayout.nameOf(typeKey, number))
                .toList();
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
                result.completeExceptionally(StageFailures.causeOf(failure));
            }
        });
        return result;
    }
}
