package org.uitto.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.pekko.pattern.StatusReply;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.test.web.reactive.server.WebTestClient;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.server.ResponseStatusException;
import org.uitto.replicated.ReplicationException;
import reactor.core.publisher.Mono;

class ProblemResponsesTest {
    private static final String SECRET = "node a at 10.0.0.1";

    private static final Map<ReplicationException, Integer> STATUSES = Map.ofEntries(
            Map.entry(new ReplicationException.NotLeader(SECRET), 503),
            Map.entry(new ReplicationException.Overloaded(SECRET), 503),
            Map.entry(new ReplicationException.OutboxFull(SECRET), 503),
            Map.entry(new ReplicationException.SlicesMoved(SECRET), 503),
            Map.entry(new ReplicationException.ViewUnavailable(SECRET, true), 503),
            Map.entry(new ReplicationException.ViewUnavailable(SECRET, false), 500),
            Map.entry(new ReplicationException.Rejected(SECRET), 500),
            Map.entry(new ReplicationException.MemoryLimitReached(SECRET), 507),
            Map.entry(new ReplicationException.IdempotencyKeyReused(SECRET), 422),
            Map.entry(new ReplicationException.AlreadyHandled(SECRET), 409),
            Map.entry(new ReplicationException.Conflict(SECRET), 409),
            Map.entry(
                    new ReplicationException.Refused(
                            SECRET, 0, Optional.of(StatusReply.error(new IOException(SECRET)))),
                    409),
            Map.entry(new ReplicationException.DuplicateKey(SECRET, "email"), 409),
            Map.entry(new ReplicationException.BrokenReference(SECRET, "Pet.ownerId"), 409),
            Map.entry(new ReplicationException.UniqueUnavailable(SECRET), 503),
            Map.entry(new ReplicationException.UnknownOutcome(SECRET), 504));

    private final ProblemResponses responses = new ProblemResponses();

    @Test
    void mapsEveryFailureWithoutItsMessageAndInvitesNoRetryOfAWrite() throws Throwable {
        assertEquals(
                Set.of(ReplicationException.class.getClasses()),
                STATUSES.keySet().stream().map(Object::getClass).collect(Collectors.toSet()));
        for (var expected : STATUSES.entrySet()) {
            ResponseEntity<ProblemDetail> response =
                    responses.handle(new CompletionException(expected.getKey()), HttpMethod.POST);

            ProblemDetail problem = Objects.requireNonNull(response.getBody());
            assertEquals(expected.getValue(), problem.getStatus(), expected.getKey()::toString);
            assertEquals(
                    switch (expected.getKey()) {
                        case ReplicationException.DuplicateKey _ -> Map.of("retrySafe", false, "constraint", "email");
                        case ReplicationException.BrokenReference _ ->
                            Map.of("retrySafe", false, "reference", "Pet.ownerId");
                        default -> Map.of("retrySafe", false);
                    },
                    problem.getProperties());
            assertFalse(problem.toString().contains("no effect"), "An earlier call of the request may have had one");
            assertFalse(response.getHeaders().containsHeader("Retry-After"));
            assertFalse(problem.toString().contains(SECRET));
        }
    }

    @Test
    void showsTheErrorTextOfARefusedTransaction() throws Throwable {
        var refused = new ReplicationException.Refused(SECRET, 1, Optional.of(StatusReply.error("No credit")));

        assertEquals(
                "No credit",
                Objects.requireNonNull(
                                responses.handle(refused, HttpMethod.POST).getBody())
                        .getDetail());
    }

    @RestController
    static class ReactiveController {
        @PostMapping("/stage")
        CompletionStage<String> stage() {
            return CompletableFuture.<String>failedFuture(new ReplicationException.NotLeader(SECRET))
                    .thenApply(String::strip);
        }

        @PostMapping("/mono")
        Mono<String> mono() {
            return Mono.error(new ExecutionException(new ReplicationException.UnknownOutcome(SECRET)));
        }

        @PostMapping("/own")
        Mono<String> own() {
            return Mono.error(new CompletionException(new ReplicationException.Overloaded(SECRET)));
        }
    }

    @RestControllerAdvice
    static class OwnAdvice {
        @ExceptionHandler(ReplicationException.Overloaded.class)
        ResponseEntity<Void> overloaded() {
            return ResponseEntity.status(429).build();
        }
    }

    @Test
    @Tag("thorough")
    void mapsWrappedFailuresInWebFluxUnlessTheApplicationDoes() {
        WebTestClient client = WebTestClient.bindToController(new ReactiveController())
                .controllerAdvice(new OwnAdvice(), responses)
                .configureClient()
                .responseTimeout(Duration.ofMinutes(1))
                .build();

        Map.of("/stage", 503, "/mono", 504, "/own", 429)
                .forEach((path, status) ->
                        client.post().uri(path).exchange().expectStatus().isEqualTo(status));
    }

    @Test
    void aReadCanAlwaysBeRetried() throws Throwable {
        ProblemDetail problem = responses
                .handle(new ReplicationException.UnknownOutcome(SECRET), HttpMethod.GET)
                .getBody();

        assertEquals(Map.of("retrySafe", true), Objects.requireNonNull(problem).getProperties());
        assertEquals(
                "1",
                responses
                        .handle(new ReplicationException.NotLeader(SECRET), HttpMethod.GET)
                        .getHeaders()
                        .getFirst("Retry-After"));
    }

    @Test
    void leavesOtherTimeoutsAndTheApplicationsOwnStatusAlone() {
        for (Exception other : List.of(
                assertThrows(TimeoutException.class, () -> new CompletableFuture<>().get(0, TimeUnit.SECONDS)),
                new ResponseStatusException(HttpStatus.GONE, "sold", new ReplicationException.Rejected(SECRET)))) {
            assertSame(other, assertThrows(Exception.class, () -> responses.handle(other, HttpMethod.POST)));
        }
    }
}
