package org.uitto.entity;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;

/**
 * Runs this node's replicas of the groups of a type: the first at once, the others when it is known how many there are. So no setting can
 * have nodes host different ones. The log of the first group tells its members; a node that is none of these asks them. Whoever has known it
 * once has it on its own disk.
 */
final class HostedType<Command> {
    private static final Duration ASK_AGAIN_AFTER = Duration.ofSeconds(5);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

    private final ActorSystem<?> system;
    private final Entity<Command, ?> entity;
    private final GroupsOfType groups;
    private final int wanted;
    private final CompletableFuture<Integer> known = new CompletableFuture<>();

    /** The longer a type is not used, the more seldom its first group is woken by the question. */
    private volatile Duration pause = ASK_AGAIN_AFTER;

    /** Runs nothing yet. */
    HostedType(ActorSystem<?> system, Entity<Command, ?> entity, GroupsOfType groups) {
        this.system = system;
        this.entity = entity;
        this.groups = groups;
        this.wanted = entity.groups(system.settings().config());
    }

    /** @param isFirst whether this node has not begun to host the type since its system was started */
    void start(boolean isFirst) {
        start(SliceRange.of(0, wanted), new HostSetup(null, wanted, this::startOthers));
        if (isFirst) {
            GroupCountStore.keep(system, entity.typeKey(), known, count -> startOthers(new SliceRange(0, count)));
        }
        askMembers();
    }

    /** Until somebody knows, or this node's own log or its disk has told. */
    private void askMembers() {
        if (known.isDone()) {
            return;
        }
        groups.settledAsLeaderSays().whenComplete((count, failure) -> {
            if (failure == null && count > 0) {
                startOthers(new SliceRange(0, count));
            } else {
                system.scheduler().scheduleOnce(pause, this::askMembers, system.executionContext());
                pause = pause.compareTo(LONGEST_PAUSE) < 0 ? pause.multipliedBy(2) : pause;
            }
        });
    }

    private void start(SliceRange part, HostSetup setup) {
        ReplicatedActor<EntityCommand<Command>> actor =
                ReplicatedActor.of(part.groupOf(entity.typeKey()), () -> entity.host(system, setup));
        boolean hasTurn = part.groups() > 1 && !system.settings().config().getBoolean("uitto.leaders.spread");
        int turn = entity.typeKey().name().hashCode() + part.number(); // Not all types begin with the same node.
        Raft.get(system).start(hasTurn ? actor.withLeaderInTurn(turn) : actor);
    }

    private void startOthers(SliceRange first) {
        int count = first.groups();
        if (!known.complete(count)) {
            if (known.join() != count) {
                system.log()
                        .error(
                                "The entities of {} are in {}, and this node runs {}, as its note from earlier says. If you have begun the type anew,"
                                        + " remove what the journal has of {} too, and start this node again.",
                                entity.typeKey().name(),
                                counted(count),
                                counted(known.join()),
                                GroupCountStore.persistenceId(system, entity.typeKey()));
            }
            return;
        }
        if (count != wanted) {
            system.log()
                    .error(
                            "{}: the entities of {} can't be in {} now. They are in {}, which their log has said when they began, and"
                                    + " which holds for as long as they are kept. Nothing has changed, and they go on there. Let"
                                    + " Entity.withGroups({}), or the setting, say so on this node.",
                            entity.whereGroupsAreSaid(system.settings().config()),
                            entity.typeKey().name(),
                            counted(wanted),
                            counted(count),
                            count);
        }
        for (int number = 1; number < count; number++) {
            SliceRange part = new SliceRange(number, count);
            start(part, new HostSetup(part, count, known -> {}));
        }
    }

    private static String counted(int count) {
        return count == 1 ? "1 group" : count + " groups";
    }
}
