package org.uitto.entity;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.entity.internal.routing.SharedLogSettings;
import org.uitto.entity.internal.split.MoveRequest;

/**
 * Moves an entity type into a shared log, where it can take part in transactions, or into a group of its own, which can be split. The type pauses while its entities are copied. See
 * {@code docs/operate/move.md}. Thread-safe.
 */
public final class EntityMoves {
    private final ClusterSharding sharding;

    private EntityMoves(ClusterSharding sharding) {
        this.sharding = sharding;
    }

    /** Returns the API of {@code system}, which need not be a member. */
    public static EntityMoves of(ActorSystem<?> system) {
        return new EntityMoves(ClusterSharding.get(system));
    }

    /**
     * Moves a type into a shared log, which is created if necessary. Does nothing if the type is there, so it is safe to retry. Waits for a move or a split of the type that is in progress.
     *
     * @param log a name as in {@code uitto.entities.shared-log}, such as {@code main}
     * @return completes when the move is complete. Fails with an {@link IllegalStateException} if it is refused and nothing has moved, and with a {@link TimeoutException} if it is not complete
     *     in time; the message says whether it continues
     * @throws IllegalArgumentException if {@code log} is not a valid name
     */
    public CompletionStage<Done> toSharedLog(EntityTypeKey<?> typeKey, String log, Duration timeout) {
        return request(typeKey, Optional.of(log), timeout).run().thenApply(_ -> Done.getInstance());
    }

    /**
     * Moves a type out of its shared log. Transactions with the log's other types are refused afterwards. Does nothing if the type has its own groups.
     *
     * @return as for {@link #toSharedLog}
     */
    public CompletionStage<Done> toOwnGroup(EntityTypeKey<?> typeKey, Duration timeout) {
        return request(typeKey, Optional.empty(), timeout).run().thenApply(_ -> Done.getInstance());
    }

    /**
     * Returns a move to the log with this name, or to a group of its own. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public MoveRequest request(EntityTypeKey<?> typeKey, Optional<String> log, Duration timeout) {
        return new MoveRequest(sharding.groupsOf(typeKey), typeKey, log.map(SharedLogSettings::groupOf), timeout);
    }
}
