package org.uitto.samples.seats;

import java.time.Clock;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.uitto.Raft;
import org.uitto.ReplicatedActor;
import org.uitto.samples.seats.Seats.Command;
import org.uitto.samples.seats.Seats.ConfirmPrinted;
import org.uitto.samples.seats.Seats.Ticket;

/** Stands on each node between the seats and a printer that knows nothing of them. */
final class TicketDesk {
    /** What the printer is told, and what it answers. */
    record Print(Ticket ticket, ActorRef<Done> replyTo) {}

    record Done(String seat) {}

    private TicketDesk() {}

    static Behavior<Done> create(ActorRef<Print> printer) {
        return Behaviors.setup(context -> {
            ActorRef<Done> self = context.getSelf();
            ActorRef<Command> seats = Raft.get(context.getSystem())
                    .start(ReplicatedActor.of(
                            "seats",
                            () -> new Seats(Clock.systemUTC(), ticket -> printer.tell(new Print(ticket, self)))));
            return Behaviors.receiveMessage(done -> {
                seats.tell(new ConfirmPrinted(done.seat()));
                return Behaviors.same();
            });
        });
    }
}
