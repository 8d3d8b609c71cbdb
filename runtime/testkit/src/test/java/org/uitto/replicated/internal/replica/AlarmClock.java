package org.uitto.replicated.internal.replica;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;

/** An alarm clock: sets timers on request, and records each one that fires. */
final class AlarmClock extends ReplicatedBehavior<AlarmClock.Command, AlarmClock.Event, AlarmClock.State> {
    static final Config REGISTRATIONS = ConfigFactory.parseString("""
            uitto.kryo.registrations {
              "org.uitto.replicated.internal.replica.AlarmClock$Command" { Order = 1300, CallOff = 1301, Ring = 1302, Look = 1303 }
              "org.uitto.replicated.internal.replica.AlarmClock$Event" { Ordered = 1304, CalledOff = 1305, Rung = 1306 }
              "org.uitto.replicated.internal.replica.AlarmClock$State" = 1307
            }
            """);

    sealed interface Command extends KryoSerializable {}

    /** Sets a timer for {@code atMillis} on the leader's clock or, if negative, every {@code -atMillis}. */
    record Order(String bell, long atMillis, ActorRef<State> replyTo) implements Command {}

    record CallOff(String bell, ActorRef<State> replyTo) implements Command {}

    record Ring(String bell) implements Command {}

    record Look(ActorRef<State> replyTo) implements Command {}

    sealed interface Event extends KryoSerializable {}

    record Ordered(String bell, long atMillis) implements Event {}

    record CalledOff(String bell) implements Event {}

    record Rung(String bell) implements Event {}

    record State(TreeMap<String, Long> ordered, ArrayList<String> rung) implements KryoSerializable {}

    private final Consumer<Boolean> onFired;

    /** How many times the handler of {@link Ring} throws before it succeeds. */
    private int failures;

    /** @param onFired called for each timer that fires, with whether the state still declares it */
    AlarmClock(int failures, Consumer<Boolean> onFired) {
        this.failures = failures;
        this.onFired = onFired;
    }

    @Override
    protected State emptyState() {
        return new State(new TreeMap<>(), new ArrayList<>());
    }

    @Override
    protected Timers<Command> timers(State state) {
        Timers<Command> timers = Timers.none();
        for (var order : state.ordered().entrySet()) {
            String bell = order.getKey();
            long atMillis = order.getValue();
            timers = atMillis > 0
                    ? timers.at(bell, Instant.ofEpochMilli(atMillis), new Ring(bell))
                    : timers.every(bell, Duration.ofMillis(-atMillis), new Ring(bell));
        }
        return timers;
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return newCommandHandlerBuilder()
                .forAnyState()
                .onCommand(
                        Order.class,
                        (_, order) -> Effect()
                                .persist(new Ordered(order.bell(), order.atMillis()))
                                .thenReply(order.replyTo(), after -> after))
                .onCommand(
                        CallOff.class,
                        (_, callOff) -> Effect()
                                .persist(new CalledOff(callOff.bell()))
                                .thenReply(callOff.replyTo(), after -> after))
                .onCommand(Ring.class, (state, ring) -> {
                    if (failures-- > 0) {
                        throw new IllegalStateException("The bell is stuck");
                    }
                    onFired.accept(state.ordered().containsKey(ring.bell()));
                    return Effect().persist(new Rung(ring.bell()));
                })
                .onCommand(Look.class, (state, look) -> Effect().reply(look.replyTo(), state))
                .build();
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return (state, event) -> {
            TreeMap<String, Long> ordered = new TreeMap<>(state.ordered());
            ArrayList<String> rung = new ArrayList<>(state.rung());
            if (event instanceof Ordered order) {
                ordered.put(order.bell(), order.atMillis());
            } else if (event instanceof CalledOff calledOff) {
                ordered.remove(calledOff.bell());
            } else if (event instanceof Rung ring) {
                ordered.computeIfPresent(ring.bell(), (_, atMillis) -> atMillis > 0 ? null : atMillis);
                rung.add(ring.bell());
            }
            return new State(ordered, rung);
        };
    }
}
