package org.uitto.samples.tickets;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.uitto.entity.Table;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;

/** Seats that are held for a customer. Unless they are bought in time, they become free, and the record is deleted. */
@Table
record Reservation(String show, String customer, int seats, Instant until, boolean isBought) {
    private static String callName(String id) {
        return "end reservation " + id;
    }

    /** Holds the seats, and schedules the end. Both are aborted if the show has too few. Returns the id. */
    record Reserve(String id, String show, String customer, int seats, Duration time) implements Procedure<String> {
        @Override
        public String run(Transaction tx) {
            Instant until = tx.now().plus(time);
            tx.write(
                    tx.entityRefFor(Show.KEY, show),
                    (ActorRef<StatusReply<Show.State>> replyTo) -> new Show.Hold(seats, replyTo));
            tx.put(Reservation.class, id, new Reservation(show, customer, seats, until, false));
            tx.schedule(callName(id), until, new End(id));
            return id;
        }
    }

    /** Frees the seats, unless they are bought. Returns whether the reservation has ended, now or before. */
    record End(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            Optional<Reservation> found = tx.get(Reservation.class, id);
            found.filter(held -> !held.isBought()).ifPresent(held -> {
                held.release(tx, id);
                tx.delete(Reservation.class, id);
            });
            return found.filter(Reservation::isBought).isEmpty();
        }
    }

    /** Books the seats, once however often it is called. Returns false if the reservation has ended. */
    record Buy(String id) implements Procedure<Boolean> {
        @Override
        public Boolean run(Transaction tx) {
            Optional<Reservation> found = tx.get(Reservation.class, id);
            found.filter(held -> !held.isBought()).ifPresent(held -> {
                held.release(tx, id);
                tx.write(
                        tx.entityRefFor(Show.KEY, held.show),
                        (ActorRef<StatusReply<Show.State>> replyTo) ->
                                new Show.Book(held.customer, held.seats, replyTo));
                tx.put(Reservation.class, id, new Reservation(held.show, held.customer, held.seats, held.until, true));
            });
            return found.isPresent();
        }
    }

    record Get(String id) implements Procedure<Optional<Reservation>> {
        @Override
        public Optional<Reservation> run(Transaction tx) {
            return tx.get(Reservation.class, id);
        }
    }

    private void release(Transaction tx, String id) {
        tx.tell(tx.entityRefFor(Show.KEY, show), new Show.Release(seats));
        tx.unschedule(callName(id));
    }
}
