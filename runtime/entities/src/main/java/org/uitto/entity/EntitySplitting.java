package org.uitto.entity;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.uitto.entity.internal.layout.GroupLayout;
import org.uitto.entity.internal.routing.EntityTypeRouter;
import org.uitto.entity.internal.split.SplitRequest;

/**
 * Splits the groups of an entity type while they serve, so that the type can use more cores and nodes. The new group
 * starts on the voters of the old one; {@code uitto balance} then moves replicas. See
 * {@code docs/operate/many-groups.md}. Thread-safe.
 */
public final class EntitySplitting {
    /** The time that {@link #layout} waits for news before it returns the known layout. */
    private static final Duration REFRESH_TIMEOUT = Duration.ofSeconds(1);

    private final ClusterSharding sharding;

    private EntitySplitting(ClusterSharding sharding) {
        this.sharding = sharding;
    }

    /** Returns the splitting API of {@code system}, which need not be a member. */
    public static EntitySplitting of(ActorSystem<?> system) {
        return new EntitySplitting(ClusterSharding.get(system));
    }

    /**
     * Moves {@code firstSlice} and all later slices of its group to a new group. Does nothing if a group already starts
     * with that slice, so it is safe to retry. Waits for a split of the type that is in progress.
     *
     * @param firstSlice from 0 to 1,023
     * @return the group that starts with the slice, once the split is complete. Fails with an
     *     {@link IllegalStateException} if nothing has moved, because a
     *     voter is down, and with a {@link TimeoutException} if the split is not complete in time; it then continues
     * @throws IllegalArgumentException if there is no such slice
     */
    public CompletionStage<EntityGroup> split(EntityTypeKey<?> typeKey, int firstSlice, Duration timeout) {
        if (firstSlice < 0 || firstSlice >= EntityTypeKey.SLICES) {
            throw new IllegalArgumentException(
                    "Invalid slice " + firstSlice + ": slices go from 0 to " + (EntityTypeKey.SLICES - 1));
        }
        return new SplitRequest(sharding.groupsOf(typeKey), typeKey, _ -> firstSlice, timeout).run();
    }

    /**
     * Moves the upper half of a group's slices to a new group. A retry after a timeout may split it a second time.
     *
     * @param group the name of one of the type's {@linkplain ClusterSharding#groups groups}
     * @return as for {@link #split(EntityTypeKey, int, Duration)}; also fails with an {@link IllegalArgumentException} if
     *     the type has no such group, or it has only one slice
     */
    public CompletionStage<EntityGroup> split(EntityTypeKey<?> typeKey, String group, Duration timeout) {
        return new SplitRequest(
                        sharding.groupsOf(typeKey), typeKey, layout -> middleOf(typeKey, layout, group), timeout)
                .run();
    }

    private static int middleOf(EntityTypeKey<?> key, GroupLayout layout, String group) {
        Optional<EntityGroup> found = layout.groups(key).stream()
                .filter(each -> each.name().equals(group))
                .findFirst();
        if (found.isEmpty()) {
            throw new IllegalArgumentException(
                    "Entity type " + key.name() + " has no group " + group + ". Its groups are "
                            + layout.groups(key).stream().map(EntityGroup::name).toList());
        } else if (found.get().minSlice() == found.get().maxSlice()) {
            throw new IllegalArgumentException("Group " + group + " cannot be split, because it has only slice "
                    + found.get().minSlice());
        }
        return (found.get().minSlice() + found.get().maxSlice() + 1) / 2;
    }

    /**
     * Returns the layout of a type as this system knows it, without a request if it has used the type. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<GroupLayout> knownLayout(EntityTypeKey<?> typeKey, Duration timeout) {
        return sharding.groupsOf(typeKey).ask(timeout, (known, _) -> CompletableFuture.completedFuture(known));
    }

    /**
     * Returns the layout of a type as the leader of its first group confirms it. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<GroupLayout> confirmedLayout(EntityTypeKey<?> typeKey, Duration timeout) {
        return sharding.groupsOf(typeKey).confirm(timeout);
    }

    /**
     * Returns the layout of a type as the nearest replica knows it or, if none replies, as this system does. Not for users.
     *
     * @hidden
     */
    @InternalApi
    public CompletionStage<GroupLayout> layout(EntityTypeKey<?> typeKey, Duration timeout) {
        EntityTypeRouter router = sharding.groupsOf(typeKey);
        return router.ask(timeout, (known, remaining) -> {
            CompletableFuture<GroupLayout> result = new CompletableFuture<>();
            router.node()
                    .schedule(
                            remaining.compareTo(REFRESH_TIMEOUT) < 0 ? remaining : REFRESH_TIMEOUT,
                            () -> result.complete(known));
            router.refreshLocally().whenComplete((read, failure) -> result.complete(failure == null ? read : known));
            return result;
        });
    }
}
