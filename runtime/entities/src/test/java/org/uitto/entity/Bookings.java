package org.uitto.entity;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.uitto.entity.internal.storage.EntityTable;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;
import org.uitto.replicated.internal.behavior.Rehearsal;

/** An entity with seat reservations, each of which expires by its own timer. */
final class Bookings extends ReplicatedBehavior<Bookings.Command, Bookings.Event, Bookings.Held> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Bookings");

    static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.entity.Bookings$Command" { Hold = 1240, Release = 1241, Clean = 1242 }
              "org.uitto.entity.Bookings$Event" { WasHeld = 1243, Released = 1244, Cleaned = 1245 }
              "org.uitto.entity.Bookings$Held" = 1246
            }
            """);

    sealed interface Command extends KryoSerializable {}

    record Hold(String seat, long untilMillis) implements Command {}

    record Release(String seat) implements Command {}

    record Clean() implements Command {}

    sealed interface Event extends KryoSerializable {}

    record WasHeld(String seat, long untilMillis) implements Event {}

    record Released(String seat) implements Event {}

    record Cleaned() implements Event {}

    /** The held seats and their deadlines. */
    record Held(List<String> seats, List<Long> untilMillis) implements KryoSerializable {}

    /**
     * Differences in code between nodes.
     *
     * @param isReversed whether timers are declared in reverse order
     * @param graceMillis how much longer than requested a seat is held
     * @param cleaning the cleanup interval; zero for never
     */
    record Version(boolean isReversed, long graceMillis, Duration cleaning) {
        static final Version FIRST = new Version(false, 0, Duration.ZERO);
    }

    private final Version version;

    Bookings(Version version) {
        this.version = version;
    }

    static Rehearsal<EntityCommand<Command>, EntityEvent, EntityTable> host(
            ActorSystem<?> system, Version version, LongSupplier clock) {
        return Rehearsal.of(new MachineHandlers<>(Entity.of(KEY, _ -> new Bookings(version)), system, clock));
    }

    @Override
    protected Held emptyState() {
        return new Held(List.of(), List.of());
    }

    @Override
    protected Timers<Command> timers(Held held) {
        List<String> seats = new ArrayList<>(held.seats());
        if (version.isReversed()) {
            Collections.reverse(seats);
        }
        Timers<Command> timers = version.cleaning().isZero()
                ? Timers.none()
                : Timers.<Command>none().every("cleaning", version.cleaning(), new Clean());
        for (String seat : seats) {
            long untilMillis = held.untilMillis().get(held.seats().indexOf(seat)) + version.graceMillis();
            timers = timers.at(seat, Instant.ofEpochMilli(untilMillis), new Release(seat));
        }
        return timers;
    }

    @Override
    protected CommandHandler<Command, Event, Held> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(Hold.class, (_, hold) -> Effect().persist(new WasHeld(hold.seat(), hold.untilMillis())))
                .onCommand(Release.class, (_, release) -> Effect().persist(new Released(release.seat())))
                .onCommand(Clean.class, (_, _) -> Effect().persist(new Cleaned()))
                .build();
    }

    @Override
    protected EventHandler<Held, Event> eventHandler() {
        return (held, event) -> {
            List<String> seats = new ArrayList<>(held.seats());
            List<Long> untilMillis = new ArrayList<>(held.untilMillis());
            if (event instanceof WasHeld added) {
                seats.add(added.seat());
                untilMillis.add(added.untilMillis());
            } else if (event instanceof Released released) {
                untilMillis.remove(seats.indexOf(released.seat()));
                seats.remove(released.seat());
            }
            return new Held(List.copyOf(seats), List.copyOf(untilMillis));
        };
    }
}
