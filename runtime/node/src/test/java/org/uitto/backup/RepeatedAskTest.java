package org.uitto.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.backup.internal.RepeatedAsk;

@Timeout(60)
class RepeatedAskTest {
    private final ActorTestKit kit = ActorTestKit.create();
    private final BlockingQueue<CompletableFuture<String>> requests = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> reply = RepeatedAsk.ask(
                    kit.system(), Duration.ofMillis(20), this::newRequest)
            .toCompletableFuture();

    private CompletableFuture<String> newRequest() {
        CompletableFuture<String> open = new CompletableFuture<>();
        requests.add(open);
        return open;
    }

    private void leaveUnanswered() throws InterruptedException {
        assertFalse(requests.take().isDone());
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void retriesALostRequest() throws Exception {
        leaveUnanswered();
        requests.take().completeExceptionally(new TimeoutException());
        requests.take().complete("to the third");

        assertEquals("to the third", reply.get());
    }

    @Test
    void acceptsALateReplyToAnEarlierRequest() throws Exception {
        CompletableFuture<String> first = requests.take();
        leaveUnanswered();
        first.complete("to the first");

        assertEquals("to the first", reply.get());
    }

    @Test
    void failsWhenTheFirstRequestTimesOut() throws Exception {
        requests.take().completeExceptionally(new TimeoutException());

        assertInstanceOf(
                TimeoutException.class,
                assertThrows(ExecutionException.class, reply::get).getCause());
    }
}
