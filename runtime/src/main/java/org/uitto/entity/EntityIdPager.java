package org.uitto.entity;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.concurrent.internal.Stages;
import org.uitto.replicated.Consistency;

/** Makes a page of ids of what the groups of a type list, one after the other. */
final class EntityIdPager {
    private final ActorSystem<?> system;
    private final EntityTypeKey<?> key;
    private final int groups;
    private final Duration timeout;
    private final long beganNanos = System.nanoTime();

    /** @param timeout for all groups together */
    EntityIdPager(ActorSystem<?> system, EntityTypeKey<?> key, int groups, Duration timeout) {
        this.system = system;
        this.key = key;
        this.groups = groups;
        this.timeout = timeout;
    }

    /** Some ids: those that follow {@code after}, or the first ones. */
    CompletionStage<EntityPage> page(Optional<String> after, int limit) {
        int first =
                after.map(id -> SliceRange.of(key.slotOf(id), groups).number()).orElse(0);
        return from(first, after, List.of(), limit);
    }

    /** @param before what the groups before have listed: fewer than {@code limit}, or as many, and then it is asked if there are more */
    private CompletionStage<EntityPage> from(int number, Optional<String> after, List<String> before, int limit) {
        int room = limit - before.size();
        return ask(number, after, Math.max(room, 1)).thenCompose(page -> {
            if (room == 0 && !page.entityIds().isEmpty()) {
                return done(before, Optional.of(before.get(before.size() - 1)));
            }
            List<String> all = new ArrayList<>(before);
            all.addAll(page.entityIds());
            return page.next().isPresent() || number == groups - 1
                    ? done(all, page.next())
                    : from(number + 1, Optional.empty(), all, limit);
        });
    }

    private static CompletionStage<EntityPage> done(List<String> ids, Optional<String> next) {
        return CompletableFuture.completedFuture(new EntityPage(ids, next));
    }

    private CompletionStage<EntityPage> ask(int number, Optional<String> after, int limit) {
        return Stages.of(
                system,
                Raft.get(system)
                        .read(
                                new SliceRange(number, groups).groupOf(key),
                                Consistency.linearizable(),
                                replyTo -> new EntityCommand.ListIds<>(after, limit, replyTo),
                                GroupsOfType.left(timeout, beganNanos)));
    }
}
