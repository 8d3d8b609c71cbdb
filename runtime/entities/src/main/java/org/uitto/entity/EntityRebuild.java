package org.uitto.entity;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.internal.rebuild.RebuildClient;
import org.uitto.entity.internal.rebuild.RebuildRun;
import org.uitto.entity.internal.routing.EntityTypeRouter;

/**
 * Recomputes the states of entities from their retained events, with the event handler that their leader runs now. The entities stay
 * available, and the results go through the log. See {@code docs/guide/rebuild.md}. Immutable.
 *
 * <p>Each rebuilt entity is restarted, also a failed one, and a repair is replaced. Its timers are recomputed, and unchanged ones keep
 * their deadlines; they do not start during an import. Each new state is retained like an event.
 *
 * <ul>
 *   <li>An entity is refused if its events are missing, unreadable or newer than the leader, its handler throws, or its state exceeds the
 *       size of an event or the memory limit. So is a plain {@code ReplicatedBehavior} whose group has discarded any events, unless it was
 *       deleted since, because its gaps cannot be detected.
 *   <li>A deleted entity stays deleted, and of a recreated one only the latest life counts. An imported one starts from its imported
 *       snapshot. One whose recomputed state counts as deleted is removed.
 *   <li>It covers the entities that exist on the leader. Use {@link #only} for one that a faulty {@code isDeleted} has deleted, or that
 *       only a follower has.
 * </ul>
 */
public final class EntityRebuild {
    private final RebuildClient client;
    private final EntityTypeKey<?> key;
    private final Function<RebuildRun, CompletionStage<RebuildReport>> scope;
    private final Consumer<RebuildReport> listener;

    private EntityRebuild(
            RebuildClient client,
            EntityTypeKey<?> key,
            Function<RebuildRun, CompletionStage<RebuildReport>> scope,
            Consumer<RebuildReport> listener) {
        this.client = client;
        this.key = key;
        this.scope = scope;
        this.listener = listener;
    }

    /** Returns the rebuild of all entities of a type. {@code system} need not be a member, or have the application's classes. */
    public static EntityRebuild of(ActorSystem<?> system, EntityTypeKey<?> typeKey) {
        return of(ClusterSharding.get(system).groupsOf(typeKey), typeKey);
    }

    static EntityRebuild of(EntityTypeRouter router, EntityTypeKey<?> typeKey) {
        return new EntityRebuild(
                new RebuildClient(router, typeKey), typeKey, run -> run.all(Optional.empty()), _ -> {});
    }

    /** Selects one entity. If it does not exist, all counts of the report are 0. */
    public EntityRebuild only(String entityId) {
        ShardingEnvelope.checkId(entityId);
        return new EntityRebuild(client, key, run -> run.one(entityId), listener);
    }

    /** Selects the entities that follow the {@link RebuildReport#lastId} of an interrupted rebuild. */
    public EntityRebuild after(String lastId) {
        ShardingEnvelope.checkId(lastId);
        return new EntityRebuild(client, key, run -> run.all(Optional.of(lastId)), listener);
    }

    /** Sets the receiver of a report after each batch of entities. An exception from it ends the rebuild. */
    public EntityRebuild onProgress(Consumer<RebuildReport> receiver) {
        return new EntityRebuild(client, key, scope, receiver);
    }

    /** Reports what {@link #run} would do, without changing a state. */
    public CompletionStage<RebuildReport> dryRun() {
        return scope.apply(new RebuildRun(client, key, false, listener));
    }

    /**
     * Replaces the states. It continues through failovers and splits, and is idempotent. Cancelling the result ends it after the current batch.
     *
     * @return fails like {@link EntityRef#ask} if a group stays unavailable
     */
    public CompletionStage<RebuildReport> run() {
        return scope.apply(new RebuildRun(client, key, true, listener));
    }
}
