package org.uitto.samples.seats;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.internal.testing.Seeds;
import org.uitto.replicated.Timers;
import org.uitto.samples.seats.Seats.Buy;
import org.uitto.samples.seats.Seats.Command;
import org.uitto.samples.seats.Seats.ConfirmPrinted;
import org.uitto.samples.seats.Seats.Event;
import org.uitto.samples.seats.Seats.Held;
import org.uitto.samples.seats.Seats.Hold;
import org.uitto.samples.seats.Seats.Sold;
import org.uitto.samples.seats.Seats.State;
import org.uitto.samples.seats.Seats.Ticket;
import org.uitto.testkit.Models;
import org.uitto.testkit.ReplicatedBehaviorTestKit;
import org.uitto.testkit.ReplicatedTestKit;

/** The seats, in the synchronous test kit and on simulated nodes. */
class SeatsTest {
    private static final Clock MIDNIGHT = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);

    @Test
    void holdsASeatForTenMinutes() {
        ReplicatedBehaviorTestKit<Command, Event, State> seats =
                ReplicatedBehaviorTestKit.of(new Seats(MIDNIGHT, _ -> {}));

        var held = seats.handle(seats.emptyState(), new Hold("12a", "Ann", ReplicatedBehaviorTestKit.replyTo()));

        assertEquals(List.of(new Held("12a", "Ann", Instant.parse("1970-01-01T00:10:00Z"))), held.events());
        assertEquals(Set.of("12a"), held.state().held().keySet());
        assertEquals(StatusReply.success("Yours until 1970-01-01T00:10:00Z"), held.reply());
    }

    @Test
    void sellsOnlyToTheHolder() {
        ReplicatedBehaviorTestKit<Command, Event, State> seats =
                ReplicatedBehaviorTestKit.of(new Seats(MIDNIGHT, _ -> {}));
        State held = seats.apply(seats.emptyState(), new Held("12a", "Ann", Instant.MAX));

        var refused = seats.handle(held, new Buy("12a", "Bob", ReplicatedBehaviorTestKit.replyTo()));
        var sold = seats.handle(held, new Buy("12a", "Ann", ReplicatedBehaviorTestKit.replyTo()));

        assertEquals(List.of(), refused.events());
        assertEquals(List.of(new Sold("12a", "Ann")), sold.events());
    }

    @Tag("thorough")
    @Test
    void aHoldExpiresEvenAfterAFailover() {
        ReplicatedTestKit.of("seats", () -> new Seats(MIDNIGHT, _ -> {}))
                .script(run -> {
                    run.<StatusReply<String>>done("ann", replyTo -> new Hold("12a", "Ann", replyTo));
                    StatusReply<String> no = run.done("bob", replyTo -> new Hold("12a", "Bob", replyTo));
                    assertEquals("Seat 12a is taken", no.getError().getMessage());

                    run.crash(run.leader());
                    run.runFor(Duration.ofMinutes(11));

                    StatusReply<String> yes = run.done("bob", replyTo -> new Hold("12a", "Bob", replyTo));
                    assertTrue(yes.isSuccess());
                })
                .seeds(1, 3)
                .check(Models.none());
    }

    @Tag(Seeds.TAG)
    @Test
    void retriesPrintingUntilItIsConfirmed() {
        List<Ticket> printed = new ArrayList<>();
        ReplicatedTestKit.of("seats", () -> new Seats(MIDNIGHT, printed::add))
                .script(run -> {
                    run.<StatusReply<String>>done("ann", replyTo -> new Hold("12a", "Ann", replyTo));
                    run.<StatusReply<String>>done("ann", replyTo -> new Buy("12a", "Ann", replyTo));
                    printed.clear(); // The printer was off.
                    run.crash(run.leader());
                    run.await("the ticket once more", () -> printed.contains(new Ticket("12a", "Ann")));
                })
                .seeds(1, Seeds.count(1, 3))
                .check(Models.none());

        ReplicatedBehaviorTestKit<Command, Event, State> seats =
                ReplicatedBehaviorTestKit.of(new Seats(MIDNIGHT, _ -> {}));
        State sold = seats.apply(seats.emptyState(), new Sold("12a", "Ann"));
        assertNotEquals(Timers.none(), seats.timers(sold));
        assertEquals(
                Timers.none(),
                seats.timers(seats.handle(sold, new ConfirmPrinted("12a")).state()));
    }
}
