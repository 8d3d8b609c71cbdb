package org.uitto.samples.tickets;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.stream.javadsl.Source;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpStatus;
import org.springframework.http.codec.ServerSentEvent;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;
import org.uitto.entity.ClusterSharding;
import org.uitto.entity.transactions.Procedure;
import org.uitto.entity.transactions.Transaction;
import org.uitto.entity.transactions.Transactions;
import org.uitto.kryo.KryoSerializable;

/** The HTTP API. Any node serves any request. */
@RestController
class TicketsController {
    /** Longer than {@code uitto.proxy.give-up-after}, so that a failure reports whether the command took effect. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private static final int MAX_NAME_LENGTH = 100;

    private final ClusterSharding sharding;
    private final Transactions transactions;
    private final Duration reservationTime;

    record Offer(String show, int free, int priceCents) {}

    /** @param next the cursor of the next page, if there is one */
    record Offers(List<Offer> offers, Optional<String> next) implements KryoSerializable {}

    /** Reads a page of a city's shows with free seats. */
    record OnSale(String city, Optional<String> cursor) implements Procedure<Offers> {
        @Override
        public Offers run(Transaction tx) {
            var page = tx.page(tx.query(Show.ON_SALE).prefix(city), 50, cursor);
            List<Offer> offers = page.rows().stream()
                    .map(row -> new Offer(
                            row.entityId(), row.value().free(), row.value().priceCents()))
                    .toList();
            return new Offers(offers, page.next());
        }
    }

    TicketsController(
            ClusterSharding sharding,
            Transactions transactions,
            @Value("${tickets.reservation-time}") Duration reservationTime) {
        this.sharding = sharding;
        this.transactions = transactions;
        this.reservationTime = reservationTime;
    }

    @PutMapping("/shows/{show}")
    CompletionStage<Show.State> open(
            @PathVariable String show,
            @RequestParam String city,
            @RequestParam int seats,
            @RequestParam int priceCents) {
        require(isName(city) && seats > 0 && priceCents >= 0);
        return sharding.entityRefFor(Show.KEY, show)
                .askWithStatus(replyTo -> new Show.Open(city, seats, priceCents, replyTo), TIMEOUT);
    }

    @PostMapping("/shows/{show}/bookings")
    CompletionStage<Show.State> book(
            @PathVariable String show,
            @RequestParam String customer,
            @RequestParam int seats,
            @RequestHeader("Idempotency-Key") String key) {
        require(isName(customer) && seats > 0);
        return sharding.entityRefFor(Show.KEY, show)
                .withIdempotencyKey(key)
                .askWithStatus(replyTo -> new Show.Book(customer, seats, replyTo), TIMEOUT);
    }

    @GetMapping("/shows")
    CompletionStage<Offers> onSale(@RequestParam String city, @RequestParam Optional<String> cursor) {
        return transactions.read(new OnSale(city, cursor));
    }

    @GetMapping(path = "/shows/live", produces = "text/event-stream")
    Source<ServerSentEvent<Offers>, ?> liveOnSale(@RequestParam String city, @RequestParam Optional<String> cursor) {
        return events(new OnSale(city, cursor));
    }

    /** Returns the id of the reservation, which only its customer should know. */
    @PostMapping("/shows/{show}/reservations")
    CompletionStage<Map<String, String>> reserve(
            @PathVariable String show,
            @RequestParam String customer,
            @RequestParam int seats,
            @RequestHeader("Idempotency-Key") String key) {
        require(isName(customer) && seats > 0);
        return transactions
                .withIdempotencyKey(customer, key, seats + " seats of " + show)
                .call(new Reservation.Reserve(UUID.randomUUID().toString(), show, customer, seats, reservationTime))
                .thenApply(id -> Map.of("id", id));
    }

    @GetMapping(path = "/reservations/{id}/live", produces = "text/event-stream")
    Source<ServerSentEvent<Optional<Reservation>>, ?> liveReservation(@PathVariable String id) {
        return events(new Reservation.Get(id));
    }

    @PutMapping("/reservations/{id}/booking")
    CompletionStage<Void> buy(@PathVariable String id) {
        return callOrFail(new Reservation.Buy(id), HttpStatus.GONE, "The reservation has ended.");
    }

    @DeleteMapping("/reservations/{id}")
    CompletionStage<Void> cancel(@PathVariable String id) {
        return callOrFail(new Reservation.End(id), HttpStatus.CONFLICT, "The seats are already bought.");
    }

    @GetMapping("/customers/{customer}")
    CompletionStage<Customer.Bill> bill(@PathVariable String customer) {
        return sharding.entityRefFor(Customer.KEY, customer).ask(Customer.GetBill::new, TIMEOUT);
    }

    /** Streams the results of a live query. The heartbeat reveals a closed connection. */
    private <T> Source<ServerSentEvent<T>, ?> events(Procedure<T> query) {
        var heartbeat = ServerSentEvent.<T>builder().comment("").build();
        return transactions
                .watch(query)
                .map(result -> ServerSentEvent.builder(result).build())
                .keepAlive(Duration.ofSeconds(15), () -> heartbeat);
    }

    private CompletionStage<Void> callOrFail(Procedure<Boolean> procedure, HttpStatus status, String reason) {
        return transactions.call(procedure).thenAccept(isDone -> {
            if (!isDone) {
                throw new ResponseStatusException(status, reason);
            }
        });
    }

    private static boolean isName(String text) {
        return !text.isBlank() && text.length() <= MAX_NAME_LENGTH;
    }

    private static void require(boolean isValid) {
        if (!isValid) {
            throw new ResponseStatusException(
                    HttpStatus.BAD_REQUEST,
                    "A name has 1 to " + MAX_NAME_LENGTH
                            + " characters, seats are positive, and a price is not negative.");
        }
    }
}
