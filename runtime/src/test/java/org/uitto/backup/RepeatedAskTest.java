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
    private final BlockingQueue<CompletableFuture<String>> questions = new LinkedBlockingQueue<>();
    private final CompletableFuture<String> answer =
            RepeatedAsk.ask(kit.system(), Duration.ofMillis(20), this::question).toCompletableFuture();

    private CompletableFuture<String> question() {
        CompletableFuture<String> open = new CompletableFuture<>();
        questions.add(open);
        return open;
    }

    private void leaveUnanswered() throws InterruptedException {
        assertFalse(questions.take().isDone());
    }

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void aQuestionThatIsLostIsAskedAgain() throws Exception {
        leaveUnanswered();
        questions.take().completeExceptionally(new TimeoutException());
        questions.take().complete("to the third");

        assertEquals("to the third", answer.get());
    }

    @Test
    void anAnswerThatIsSlowStillCounts() throws Exception {
        CompletableFuture<String> first = questions.take();
        leaveUnanswered();
        first.complete("to the first");

        assertEquals("to the first", answer.get());
    }

    @Test
    void patienceEndsWithThatForTheFirstQuestion() throws Exception {
        questions.take().completeExceptionally(new TimeoutException());

        assertInstanceOf(
                TimeoutException.class,
                assertThrows(ExecutionException.class, answer::get).getCause());
    }
}
