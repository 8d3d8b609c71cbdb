package org.uitto.entity;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.uitto.entity.internal.rebuild.EntityExport;
import org.uitto.entity.internal.rebuild.HistoryPosition;
import org.uitto.entity.internal.rebuild.RebuildClient;
import org.uitto.entity.internal.rebuild.RebuildCommand.Status;
import org.uitto.entity.internal.scan.EntityScan;
import org.uitto.entity.internal.unique.UniqueClient;

/**
 * Shows the stored state and the events of an entity as JSON; see {@code docs/guide/rebuild.md}. Where the nodes require operator certificates,
 * the calling system needs one. Thread-safe.
 */
public final class EntityInspection {
    private final RebuildClient client;

    private EntityInspection(RebuildClient client) {
        this.client = client;
    }

    /** Returns the inspection of a type. {@code system} need not be a member, or have the application's classes. */
    public static EntityInspection of(ActorSystem<?> system, EntityTypeKey<?> typeKey) {
        return new EntityInspection(
                new RebuildClient(ClusterSharding.get(system).groupsOf(typeKey), typeKey));
    }

    /**
     * Returns the scans of all entities of a type. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public static EntityExport exportOf(ActorSystem<?> system, EntityTypeKey<?> typeKey) {
        return new EntityExport(ClusterSharding.get(system).groupsOf(typeKey), typeKey);
    }

    /**
     * Returns the scans of some types from held states. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public static EntityScan scanOf(ActorSystem<?> system, List<EntityTypeKey<?>> typeKeys) {
        return new EntityScan(ClusterSharding.get(system)::groupsOf, typeKeys);
    }

    /**
     * Returns the client for the unique constraints of a type. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public static UniqueClient constraintsOf(ActorSystem<?> system, EntityTypeKey<?> typeKey) {
        return new UniqueClient(ClusterSharding.get(system).groupsOf(typeKey), typeKey);
    }

    /**
     * Returns the client that repairs entities of this type. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public RebuildClient repairs() {
        return client;
    }

    /**
     * Returns the committed state on the entity's leader; empty if the entity does not exist. It fails above 4 million characters.
     *
     * @return fails with an {@link IllegalStateException} if the entity has failed
     */
    public CompletionStage<Optional<String>> state(String entityId) {
        ShardingEnvelope.checkId(entityId);
        return client.inspect(entityId, Optional.empty())
                .thenApply(reply -> reply.status() == Status.FOUND ? Optional.of(reply.text()) : Optional.empty());
    }

    /**
     * Streams the retained history of an entity as JSON objects, whose {@code kind} is {@code event}, {@code snapshot} (imported),
     * {@code deleted} or {@code gap} (not retained).
     */
    public Source<String, NotUsed> events(String entityId) {
        ShardingEnvelope.checkId(entityId);
        return Source.<Optional<HistoryPosition>, String>unfoldAsync(
                        Optional.of(HistoryPosition.START),
                        from -> from.isEmpty()
                                ? completedFuture(Optional.empty())
                                : client.inspect(entityId, from)
                                        .thenApply(page -> Optional.of(Pair.create(page.next(), page.text()))))
                .mapConcat(page -> page.lines().toList());
    }
}
