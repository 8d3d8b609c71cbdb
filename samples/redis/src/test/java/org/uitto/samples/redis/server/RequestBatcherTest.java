package org.uitto.samples.redis.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.replica.ReplicatedRedis.Answers;
import org.uitto.samples.redis.replica.Request;
import org.uitto.samples.redis.server.RequestBatcher.BatchOutcome;

class RequestBatcherTest {
    private final Queue<Runnable> later = new ArrayDeque<>();
    private final List<BatchOutcome> outcomes = new ArrayList<>();

    /** The request numbers in each batch sent to the store. */
    private final List<List<Long>> sentBatches = new ArrayList<>();

    private final List<CompletableFuture<Answers>> answers = new ArrayList<>();
    private boolean isFollowing;
    private final RequestBatcher batcher = new RequestBatcher(later::add, outcomes::add, () -> isFollowing);
    private long number;

    private void open() {
        batcher.open(requests -> {
            sentBatches.add(requests.stream().map(Request::number).toList());
            answers.add(new CompletableFuture<>());
            return answers.getLast();
        });
    }

    private void add(Client client, boolean isReading) {
        Request request = Request.command(++number, false, List.of(Bytes.of(isReading ? "DBSIZE" : "FLUSHALL")));
        batcher.add(new PendingRequest(client, request, 0), request, isReading);
    }

    private void write() {
        add(PendingRequestsTest.client(), false);
        runPendingTasks();
    }

    private void runPendingTasks() {
        while (!later.isEmpty()) {
            later.remove().run();
        }
    }

    @Test
    void aFollowerKeepsOneBatchInFlight() {
        isFollowing = true;
        open();
        write();
        write();
        assertEquals(List.of(List.of(1L)), sentBatches);

        answers.getFirst().complete(new Answers(List.of()));
        runPendingTasks();
        batcher.onCompleted(outcomes.getFirst().batch());

        assertEquals(List.of(List.of(1L), List.of(2L)), sentBatches);
    }

    @Test
    void aLeaderPipelinesBatches() {
        open();
        write();
        write();

        assertEquals(List.of(List.of(1L), List.of(2L)), sentBatches);
    }

    @Test
    void sendsScriptsInLimitedBatchesOneAtATime() {
        open();
        Client client = PendingRequestsTest.client();
        for (int i = 0; i < 200; i++) {
            Request request = Request.command(i, false, List.of(Bytes.of("evalsha")));
            batcher.add(new PendingRequest(client, request, 0), request, false);
        }
        runPendingTasks();
        assertEquals(1, sentBatches.size());

        answers.getFirst().complete(new Answers(List.of()));
        runPendingTasks();
        batcher.onCompleted(outcomes.getFirst().batch());

        assertEquals(List.of(128, 72), sentBatches.stream().map(List::size).toList());
    }

    @Test
    void preservesTheOrderOfOneClientsReadsAndWrites() {
        open();
        Client client = PendingRequestsTest.client();
        add(client, true);
        add(client, false);
        add(client, true);
        runPendingTasks();

        assertEquals(List.of(List.of(1L), List.of(2L, 3L)), sentBatches);
    }

    @Test
    void sendsAnEarlierReadBeforeAnotherClientsWrite() {
        open();
        add(PendingRequestsTest.client(), true);
        write();

        assertEquals(List.of(List.of(1L), List.of(2L)), sentBatches);
    }

    @Test
    void buffersUntilOpenAndNeverSendsFailedRequests() {
        RuntimeException reason = new IllegalStateException("Nobody leads");
        write();
        batcher.failUnsent(reason);
        write();
        assertEquals(List.of(), sentBatches);

        open();

        assertSame(reason, outcomes.getFirst().failure());
        assertEquals(List.of(List.of(2L)), sentBatches);
    }

    @Test
    void neverRetriesARequestBehindALaterOneOfItsClient() {
        open();
        Client pipelining = PendingRequestsTest.client();
        add(pipelining, false);
        write();
        add(pipelining, false);
        runPendingTasks();
        answers.getFirst().completeExceptionally(new IllegalStateException("Rejected"));
        runPendingTasks();
        RequestBatcher.Batch rejected = outcomes.getFirst().batch();

        assertEquals(rejected.requests.subList(0, 1), batcher.retryIndividually(rejected));
        batcher.onCompleted(rejected);

        assertEquals(List.of(List.of(1L, 2L), List.of(3L), List.of(2L)), sentBatches);
    }
}
