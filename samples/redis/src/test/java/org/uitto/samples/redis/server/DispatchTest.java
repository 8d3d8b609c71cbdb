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

class DispatchTest {
    private final Queue<Runnable> later = new ArrayDeque<>();
    private final List<BatchOutcome> heard = new ArrayList<>();

    /** The numbers of the requests in each message to the store, and its answer. */
    private final List<List<Long>> asked = new ArrayList<>();

    private final List<CompletableFuture<Answers>> answers = new ArrayList<>();
    private boolean isFollowing;
    private final RequestBatcher dispatch = new RequestBatcher(later::add, heard::add, () -> isFollowing);
    private long number;

    private void open() {
        dispatch.open(requests -> {
            asked.add(requests.stream().map(Request::number).toList());
            answers.add(new CompletableFuture<>());
            return answers.get(answers.size() - 1);
        });
    }

    private void add(Client client, boolean isReading) {
        Request request = Request.command(++number, false, List.of(Bytes.of(isReading ? "DBSIZE" : "FLUSHALL")));
        dispatch.add(new PendingRequest(client, request, 0), request, isReading);
    }

    private void write() {
        add(QuestionsTest.client(), false);
        goOn();
    }

    private void goOn() {
        while (!later.isEmpty()) {
            later.remove().run();
        }
    }

    @Test
    void letsNothingOvertakeWhatAnotherNodeMayRefuse() {
        isFollowing = true;
        open();
        write();
        write();
        assertEquals(List.of(List.of(1L)), asked);

        answers.get(0).complete(new Answers(List.of()));
        goOn();
        dispatch.onCompleted(heard.get(0).batch());

        assertEquals(List.of(List.of(1L), List.of(2L)), asked);
    }

    @Test
    void asksSeveralTimesAtOnceWhereItsOwnNodeLeads() {
        open();
        write();
        write();

        assertEquals(List.of(List.of(1L), List.of(2L)), asked);
    }

    @Test
    void keepsWhatOneClientReadsAndWritesInItsOrder() {
        open();
        Client client = QuestionsTest.client();
        add(client, true);
        add(client, false);
        add(client, true);
        goOn();

        assertEquals(List.of(List.of(1L), List.of(2L, 3L)), asked);
    }

    @Test
    void sendsAReadThatCameFirstBeforeAnothersWrite() {
        open();
        add(QuestionsTest.client(), true);
        write();

        assertEquals(List.of(List.of(1L), List.of(2L)), asked);
    }

    @Test
    void sendsNothingUntilItIsOpenAndNeverWhatItHasRefused() {
        RuntimeException reason = new IllegalStateException("Nobody leads");
        write();
        dispatch.failUnsent(reason);
        write();
        assertEquals(List.of(), asked);

        open();

        assertSame(reason, heard.get(0).failure());
        assertEquals(List.of(List.of(2L)), asked);
    }
}
