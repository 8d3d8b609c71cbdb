package org.uitto.samples.tickets;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.entity.EntityTypeKey;
import org.uitto.entity.Key;
import org.uitto.entity.View;
import org.uitto.kryo.KryoSerializable;
import org.uitto.replicated.CommandHandler;
import org.uitto.replicated.Effect;
import org.uitto.replicated.EventHandler;
import org.uitto.replicated.ReplicatedBehavior;

/** A show, which never sells more seats than it has. */
final class Show extends ReplicatedBehavior<Show.Command, Show.Event, Show.State> {
    static final EntityTypeKey<Command> KEY = EntityTypeKey.create(Command.class, "Show");

    /** The shows that have free seats, by city. */
    static final View<State, State> ON_SALE = View.of(
            KEY, "on-sale", 1, (_, show) -> show.free() > 0 ? List.of(View.row(Key.of(show.city()), show)) : List.of());

    sealed interface Command extends KryoSerializable {}

    record Open(String city, int seats, int priceCents, ActorRef<StatusReply<State>> replyTo) implements Command {}

    record Book(String customer, int seats, ActorRef<StatusReply<State>> replyTo) implements Command {}

    /** Takes seats off sale for a {@link Reservation}. */
    record Hold(int seats, ActorRef<StatusReply<State>> replyTo) implements Command {}

    record Release(int seats) implements Command {}

    sealed interface Event extends KryoSerializable {}

    record Opened(String city, int seats, int priceCents) implements Event {}

    record Booked(String customer, int seats) implements Event {}

    record Held(int seats) implements Event {}

    record Released(int seats) implements Event {}

    /** @param city empty until the show is opened */
    record State(String city, int free, int priceCents) implements KryoSerializable {
        State plusFree(int seats) {
            return new State(city, free + seats, priceCents);
        }
    }

    @Override
    protected State emptyState() {
        return new State("", 0, 0);
    }

    @Override
    protected CommandHandler<Command, Event, State> commandHandler() {
        return (state, command) -> switch (command) {
            case Open open -> open(state, open);
            case Book book -> book(state, book);
            case Hold hold -> hold(state, hold);
            case Release release -> Effect().persist(new Released(release.seats()));
        };
    }

    private Effect<Event, State> open(State show, Open open) {
        if (!show.city().isEmpty()) {
            return Effect().reply(open.replyTo(), StatusReply.error("The show is already open."));
        }
        return Effect()
                .persist(new Opened(open.city(), open.seats(), open.priceCents()))
                .thenReply(open.replyTo(), StatusReply::success);
    }

    private Effect<Event, State> book(State show, Book book) {
        if (book.seats() > show.free()) {
            return Effect().reply(book.replyTo(), tooFewSeats(show));
        }
        // The message is committed with the event, so the customer is charged exactly once.
        return Effect()
                .persist(new Booked(book.customer(), book.seats()))
                .thenSend(Customer.KEY, book.customer(), new Customer.Charge((long) book.seats() * show.priceCents()))
                .thenReply(book.replyTo(), StatusReply::success);
    }

    private Effect<Event, State> hold(State show, Hold hold) {
        return hold.seats() > show.free()
                ? Effect().reply(hold.replyTo(), tooFewSeats(show))
                : Effect().persist(new Held(hold.seats())).thenReply(hold.replyTo(), StatusReply::success);
    }

    private static StatusReply<State> tooFewSeats(State show) {
        return StatusReply.error("The show has " + show.free() + " free seats.");
    }

    @Override
    protected EventHandler<State, Event> eventHandler() {
        return (show, event) -> switch (event) {
            case Opened opened -> new State(opened.city(), opened.seats(), opened.priceCents());
            case Booked booked -> show.plusFree(-booked.seats());
            case Held held -> show.plusFree(-held.seats());
            case Released released -> show.plusFree(released.seats());
        };
    }
}
