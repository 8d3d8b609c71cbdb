package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.ReplicationException;

/** Tests commands that are buffered while they have no route yet. */
class CommandRouterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final ActorTestKit KIT = ActorTestKit.create(
            ConfigFactory.parseString("uitto.proxy.give-up-after = 3 s").withFallback(ConfigFactory.load()));

    private final ReplicationException noLeader = new ReplicationException.NotLeader("Nobody is there");

    private record Question(String text, ActorRef<String> replyTo) {}

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static CompletableFuture<String> ask(CommandRouter router, String text) {
        return AskPattern.<Object, String>ask(
                        router.ref(),
                        replyTo -> new Question(text, replyTo),
                        TIMEOUT,
                        KIT.system().scheduler())
                .toCompletableFuture();
    }

    @Tag("thorough")
    @Test
    void aCommandWaitsItsFullTimeoutDespiteEarlierFailures() {
        CommandRouter router = new CommandRouter(
                KIT.system(),
                "patient",
                System::nanoTime,
                () -> {},
                () -> CompletableFuture.completedFuture("patient"));
        long beganNanos = System.nanoTime();
        CompletableFuture<String> reply = ask(router, "first");

        assertTrue(router.fail(noLeader));
        assertFalse(reply.isDone());

        CompletionException failure = assertThrows(CompletionException.class, reply::join);
        assertInstanceOf(ReplicationException.NotLeader.class, failure.getCause());
        assertTrue(System.nanoTime() - beganNanos >= Duration.ofSeconds(3).toNanos());
        assertFalse(router.fail(noLeader));
    }

    @Test
    void aRefusedCommandKeepsItsDeadlineWhileARefreshHangs() {
        AtomicLong nowNanos = new AtomicLong();
        BlockingQueue<CompletableFuture<Object>> refreshes = new LinkedBlockingQueue<>();
        CommandRouter router = new CommandRouter(KIT.system(), "split", nowNanos::get, () -> {}, () -> {
            CompletableFuture<Object> refresh = new CompletableFuture<>();
            refreshes.add(refresh);
            return refresh;
        });
        TestProbe<Object> proxy = KIT.createTestProbe();
        router.open(List.of(proxy.getRef()), _ -> 0);
        router.reroute(List.of(proxy.getRef()));
        Runnable onMoved =
                proxy.expectMessageClass(MovedCommands.Subscribe.class).onMoved();
        CompletableFuture<String> reply = ask(router, "first");
        Question refused = proxy.expectMessageClass(Question.class);

        onMoved.run();
        refreshes.remove().complete("unchanged");
        proxy.expectMessageClass(MovedCommands.Drain.class)
                .onDrained()
                .accept(List.of(
                        new MovedCommands.Refused(refused, Duration.ofSeconds(2).toNanos())));
        waitAtMost(TIMEOUT).until(() -> !refreshes.isEmpty());
        assertFalse(reply.isDone());
        nowNanos.set(Duration.ofSeconds(1).toNanos());

        CompletionException failure = assertThrows(CompletionException.class, reply::join);
        assertInstanceOf(ReplicationException.NotLeader.class, failure.getCause());
        assertEquals(1, refreshes.size());
    }

    @Test
    void deliversBufferedCommandsInOrderAfterAFailure() {
        CommandRouter router = new CommandRouter(
                KIT.system(), "open", System::nanoTime, () -> {}, () -> CompletableFuture.completedFuture("open"));
        TestProbe<Object> actor = KIT.createTestProbe();
        router.ref().tell("one");
        router.fail(noLeader);
        router.ref().tell("two");

        router.open(List.of(actor.getRef()), _ -> 0);
        router.ref().tell("three");

        assertEquals(List.of("one", "two", "three"), actor.receiveSeveralMessages(3));
    }
}
