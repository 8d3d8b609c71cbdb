package org.uitto.entity;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicaSignal;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.SignalHandler;
import org.uitto.replicated.Timers;

/**
 * An entity with a deadline timer and an optional periodic timer, which counts how often each has fired. At the
 * deadline, an entity whose id starts with "stuck" throws, and one whose id starts with "heavy" persists an event that
 * is too large for the log.
 */
final class Sandglass extends ReplicatedBehavior<Sandglass.Command, Sandglass.Event, Sandglass.Sand>
        implements Deletable<Sandglass.Sand> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Sandglass");

    static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.entity.Sandglass$Command" { Turn = 1220, Tick = 1221, RunOut = 1222, Look = 1223, Replace = 1228 }
              "org.uitto.entity.Sandglass$Event" { Turned = 1224, Ticked = 1225, RanOut = 1226, Burst = 1229 }
              "org.uitto.entity.Sandglass$Sand" = 1227
            }
            """);

    sealed interface Command extends KryoSerializable {}

    /**
     * Sets the deadline, and the tick interval until then.
     *
     * @param everyMillis 0 for no ticks
     */
    record Turn(long untilMillis, long everyMillis, ActorRef<Sand> replyTo) implements Command {}

    /** Deletes the entity and recreates it with a new deadline. */
    record Replace(long untilMillis, ActorRef<Sand> replyTo) implements Command {}

    record Tick() implements Command {}

    record RunOut() implements Command {}

    record Look(ActorRef<Sand> replyTo) implements Command {}

    sealed interface Event extends KryoSerializable {}

    record Turned(long untilMillis, long everyMillis) implements Event {}

    record Ticked() implements Event {}

    record RanOut() implements Event {}

    record Burst(String noise) implements Event {}

    /** @param untilMillis 0 once the deadline has fired */
    record Sand(long untilMillis, long everyMillis, int ticks, int ends, int greetings) implements KryoSerializable {}

    private final String id;
    private int greetings;

    private Sandglass(String id) {
        this.id = id;
    }

    static Entity<Command, ShardingEnvelope<Command>> entity() {
        return Entity.of(KEY, context -> new Sandglass(context.getEntityId()));
    }

    @Override
    protected Sand emptyState() {
        return new Sand(0, 0, 0, 0, 0);
    }

    @Override
    protected Timers<Command> timers(Sand sand) {
        Timers<Command> timers = Timers.none();
        if (sand.untilMillis() > 0) {
            timers = timers.at("end", Instant.ofEpochMilli(sand.untilMillis()), new RunOut());
        }
        return sand.untilMillis() > 0 && sand.everyMillis() > 0
                ? timers.every("tick", Duration.ofMillis(sand.everyMillis()), new Tick())
                : timers;
    }

    @Override
    protected SignalHandler<Sand> signalHandler() {
        return newSignalHandlerBuilder()
                .onSignal(ReplicaSignal.RecoveryCompleted.class, (_, _) -> greetings++)
                .build();
    }

    @Override
    protected CommandHandler<Command, Event, Sand> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Turn.class,
                        (_, turn) -> Effect()
                                .persist(new Turned(turn.untilMillis(), turn.everyMillis()))
                                .thenReply(turn.replyTo(), after -> after))
                .onCommand(
                        Replace.class,
                        (_, replace) -> Effect()
                                .persist(List.of(new Turned(-1, 0), new Turned(replace.untilMillis(), 0)))
                                .thenReply(replace.replyTo(), after -> after))
                .onCommand(Tick.class, (_, _) -> Effect().persist(new Ticked()))
                .onCommand(RunOut.class, (_, _) -> runOut())
                .onCommand(
                        Look.class,
                        (_, look) -> Effect()
                                .none()
                                .thenReply(
                                        look.replyTo(),
                                        now -> new Sand(
                                                now.untilMillis(),
                                                now.everyMillis(),
                                                now.ticks(),
                                                now.ends(),
                                                greetings)))
                .build();
    }

    private Effect<Event, Sand> runOut() {
        if (id.startsWith("stuck")) {
            throw new IllegalStateException("It is stuck");
        }
        return Effect().persist(id.startsWith("heavy") ? new Burst("!".repeat(200_000)) : new RanOut());
    }

    @Override
    public boolean isDeleted(Sand sand) {
        return sand.untilMillis() < 0;
    }

    @Override
    protected EventHandler<Sand, Event> eventHandler() {
        return (sand, event) -> {
            if (event instanceof Turned turned) {
                return new Sand(turned.untilMillis(), turned.everyMillis(), sand.ticks(), sand.ends(), 0);
            } else if (sand.untilMillis() == 0) {
                throw new IllegalStateException(id + " has run out already: " + event);
            }
            return event instanceof Ticked
                    ? new Sand(sand.untilMillis(), sand.everyMillis(), sand.ticks() + 1, sand.ends(), 0)
                    : new Sand(0, 0, sand.ticks(), sand.ends() + 1, 0);
        };
    }
}
