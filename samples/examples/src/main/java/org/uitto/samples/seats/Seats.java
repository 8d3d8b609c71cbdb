package org.uitto.samples.seats;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.Immutable;
import org.uitto.replicated.ReplicatedBehavior;
import org.uitto.replicated.Timers;

/**
 * The seat reservations of a show. A seat is held for ten minutes, and is then sold or released. Each sale is delivered
 * to a ticket printer at least once.
 */
public final class Seats extends ReplicatedBehavior<Seats.Command, Seats.Event, Seats.State> {
    private static final Duration HELD_FOR = Duration.ofMinutes(10);
    private static final Duration REMINDED_AFTER = Duration.ofSeconds(5);

    /** The commands of the actor. */
    public sealed interface Command extends KryoSerializable {}

    /** Holds a free seat for {@code guest}. */
    public record Hold(String seat, String guest, ActorRef<StatusReply<String>> replyTo) implements Command {}

    /** Buys a seat that is held for {@code guest}. */
    public record Buy(String seat, String guest, ActorRef<StatusReply<String>> replyTo) implements Command {}

    /** Confirms that the ticket for a seat was printed. */
    public record ConfirmPrinted(String seat) implements Command {}

    /** Sent by a timer when a hold expires. */
    public record EndHold(String seat) implements Command {}

    /** Sent by a timer while there are unconfirmed tickets. */
    public record Remind() implements Command {}

    /** The events of the actor. */
    public sealed interface Event extends KryoSerializable {}

    /** A seat was put on hold until the given time. */
    public record Held(String seat, String guest, Instant until) implements Event {}

    /** A seat was released. */
    public record Freed(String seat) implements Event {}

    /** A seat was sold; its ticket is not yet printed. */
    public record Sold(String seat, String guest) implements Event {}

    /** A ticket was printed. */
    public record Printed(String seat) implements Event {}

    /** A ticket to print. */
    public record Ticket(String seat, String guest) {}

    /**
     * The state.
     *
     * @param held by seat
     * @param sold the guests, by seat
     * @param toPrint the guests whose tickets are unconfirmed, by seat
     */
    @Immutable
    public record State(TreeMap<String, Held> held, TreeMap<String, String> sold, TreeMap<String, String> toPrint)
            implements KryoSerializable {
        private State after(Event event) {
            State next = new State(new TreeMap<>(held), new TreeMap<>(sold), new TreeMap<>(toPrint));
            switch (event) {
                case Held hold -> next.held.put(hold.seat(), hold);
                case Freed freed -> next.held.remove(freed.seat());
                case Sold sale -> {
                    next.held.remove(sale.seat());
                    next.sold.put(sale.seat(), sale.guest());
                    next.toPrint.put(sale.seat(), sale.guest());
                }
                case Printed printed -> next.toPrint.remove(printed.seat());
            }
            return next;
        }
    }

    private final Clock clock;
    private final Consumer<Ticket> printer;

    /**
     * Creates the behavior.
     *
     * @param clock determines when a hold expires
     * @param printer called with each ticket on the leader, repeatedly until {@link ConfirmPrinted} arrives
     */
    public Seats(Clock clock, Consumer<Ticket> printer) {
        this.clock = clock;
        this.printer = printer;
    }

    @Override
    protected State emptyState() {
        return new State(new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    }

    @Override
    protected Timers<Command> timers(State state) {
        Timers<Command> timers = Timers.none();
        for (Held hold : state.held().values()) {
            timers = timers.at(hold.seat(), hold.until(), new EndHold(hold.seat()));
        }
        return state.toPrint().isEmpty() ? timers : timers.every("tickets", REMINDED_AFTER, new Remind());
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return (state, command) -> switch (command) {
            case Hold hold -> hold(state, hold);
            case Buy buy -> buy(state, buy);
            case ConfirmPrinted done -> Effect().persist(new Printed(done.seat()));
            case EndHold end -> Effect().persist(new Freed(end.seat()));
            case Remind _ -> Effect().none().thenRun(this::print);
        };
    }

    private Effect<Event, State> hold(State state, Hold hold) {
        if (state.held().containsKey(hold.seat()) || state.sold().containsKey(hold.seat())) {
            return Effect().reply(hold.replyTo(), StatusReply.error("Seat " + hold.seat() + " is taken"));
        }
        Instant until = clock.instant().plus(HELD_FOR);
        return Effect()
                .persist(new Held(hold.seat(), hold.guest(), until))
                .thenReply(hold.replyTo(), _ -> StatusReply.success("Yours until " + until));
    }

    private Effect<Event, State> buy(State state, Buy buy) {
        Held hold = state.held().get(buy.seat());
        if (hold == null || !hold.guest().equals(buy.guest())) {
            return Effect().reply(buy.replyTo(), StatusReply.error("Seat " + buy.seat() + " is not held for you"));
        }
        return Effect()
                .persist(new Sold(buy.seat(), buy.guest()))
                .thenRun(this::print)
                .thenReply(buy.replyTo(), _ -> StatusReply.success("Sold"));
    }

    private void print(State state) {
        state.toPrint().forEach((seat, guest) -> printer.accept(new Ticket(seat, guest)));
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return State::after;
    }
}
