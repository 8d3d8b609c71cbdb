package org.uitto.entity;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;

/**
 * Runs this node's replicas of the groups of an entity type: the first immediately, the others once their number is
 * known. Different settings therefore cannot make nodes host different groups. Members of the first group read the
 * number from its log, and other nodes query them. Each node then stores it on its own disk.
 */
final class HostedEntityType<Command> {
    private static final Duration MIN_BACKOFF = Duration.ofSeconds(5);
    private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);

    private final ActorSystem<?> system;
    private final Entity<Command, ?> entity;
    private final EntityTypeRouter groups;
    private final int configuredCount;
    private final CompletableFuture<Integer> known = new CompletableFuture<>();

    /** Backs off while the type is unused, because each query wakes its quiescent first group. */
    private volatile Duration backoff = MIN_BACKOFF;

    /** Creates an instance without starting any replica. */
    HostedEntityType(ActorSystem<?> system, Entity<Command, ?> entity, EntityTypeRouter groups) {
        this.system = system;
        this.entity = entity;
        this.groups = groups;
        this.configuredCount = entity.groups(system.settings().config());
    }

    /** @param isFirst whether the type is started for the first time in this actor system */
    void start(boolean isFirst) {
        start(SliceRange.of(0, configuredCount), new EntityHostParameters(null, configuredCount, this::startOthers));
        if (isFirst) {
            GroupCountStore.start(system, entity.typeKey(), known, count -> startOthers(new SliceRange(0, count)));
        }
        queryMembers();
    }

    /** Retries until the count is known, from a member, this node's log or its stored count. */
    private void queryMembers() {
        if (known.isDone()) {
            return;
        }
        groups.readConfirmedCount().whenComplete((count, failure) -> {
            if (failure == null && count > 0) {
                startOthers(new SliceRange(0, count));
            } else {
                system.scheduler().scheduleOnce(backoff, this::queryMembers, system.executionContext());
                backoff = backoff.compareTo(MAX_BACKOFF) < 0 ? backoff.multipliedBy(2) : backoff;
            }
        });
    }

    private void start(SliceRange range, EntityHostParameters setup) {
        ReplicatedActor<EntityCommand<Command>> actor =
                ReplicatedActor.of(range.groupOf(entity.typeKey()), () -> entity.host(system, setup));
        boolean isRoundRobin = range.groups() > 1 && !system.settings().config().getBoolean("uitto.leaders.spread");
        int leaderIndex =
                entity.typeKey().name().hashCode() + range.number(); // Different types start at different nodes.
        Raft.get(system).start(isRoundRobin ? actor.withLeaderInTurn(leaderIndex) : actor);
    }

    private void startOthers(SliceRange first) {
        int count = first.groups();
        if (!known.complete(count)) {
            if (known.join() != count) {
                system.log()
                        .error(
                                "Entity type {} has {}, but this node runs {}, the number that it stored in its journal earlier. If you recreated the type, also delete {} from the journal, and restart this node.",
                                entity.typeKey().name(),
                                formatCount(count),
                                formatCount(known.join()),
                                GroupCountStore.persistenceId(system, entity.typeKey()));
            }
            return;
        }
        if (count != configuredCount) {
            system.log()
                    .error(
                            "{}: entity type {} cannot be changed to {}. It has {}, which was fixed when it was created and"
                                    + " cannot change while its data exists. Nothing has changed, and the entities remain available. Use"
                                    + " Entity.withGroups({}), or the same value in the setting, on this node.",
                            entity.groupCountOrigin(system.settings().config()),
                            entity.typeKey().name(),
                            formatCount(configuredCount),
                            formatCount(count),
                            count);
        }
        for (int number = 1; number < count; number++) {
            SliceRange range = new SliceRange(number, count);
            start(range, new EntityHostParameters(range, count, known -> {}));
        }
    }

    private static String formatCount(int count) {
        return count == 1 ? "1 group" : count + " groups";
    }
}
