package org.uitto.replicated.internal.proxy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.MailboxSelector;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;
import org.uitto.replicated.Consistency;
import org.uitto.replicated.ReplicationException.Overloaded;
import org.uitto.replicated.internal.protocol.ProxyInput.SessionOpened;
import org.uitto.replicated.internal.replica.Words;

class ProxyMailboxTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    void refusesCommandsImmediatelyWhenFull() throws Exception {
        ActorTestKit kit = ActorTestKit.create(ConfigFactory.parseString("uitto.proxy.max-waiting-commands = 3")
                .withFallback(ConfigFactory.load()));
        CountDownLatch busy = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        CountDownLatch secondRelease = new CountDownLatch(1);
        TestProbe<Object> others = kit.createTestProbe();
        try {
            ActorRef<Object> proxy = kit.spawn(
                    Behaviors.receiveMessage(message -> {
                        busy.countDown();
                        assertTrue(release.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
                        if (message instanceof Words.Say say) {
                            say.replyTo().tell(say.word());
                        } else if (message instanceof ReadOnlyRequest read) {
                            ((Words.Recall) read.command()).replyTo().tell("all");
                        } else {
                            others.getRef().tell(message);
                            assertTrue(secondRelease.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
                        }
                        return Behaviors.same();
                    }),
                    "proxy",
                    MailboxSelector.fromConfig(ProxyMailbox.CONFIG));
            CompletableFuture<String> handled = say(kit, proxy, "handled");
            assertTrue(busy.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            List<CompletableFuture<String>> waiting = Stream.of("one", "two", "three")
                    .map(word -> say(kit, proxy, word))
                    .toList();

            Overloaded refused = overloaded(say(kit, proxy, "four"));
            overloaded(AskPattern.<Object, String>ask(
                            proxy,
                            replyTo -> new ReadOnlyRequest(Consistency.local(), new Words.Recall(replyTo)),
                            TIMEOUT,
                            kit.scheduler())
                    .toCompletableFuture());
            proxy.tell(new SessionOpened(1));
            proxy.tell("nobody awaits this");
            assertEquals(
                    "proxy is overloaded: its mailbox holds 3 commands (uitto.proxy.max-waiting-commands)",
                    refused.getMessage());
            waiting.forEach(asked -> assertFalse(asked.isDone()));

            release.countDown();
            assertEquals(
                    new SessionOpened(1), others.receiveMessage(TIMEOUT), "protocol messages overtake queued commands");
            waiting.forEach(asked -> assertFalse(asked.isDone()));
            secondRelease.countDown();
            assertEquals("handled", handled.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            assertEquals("three", waiting.get(2).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
            assertEquals("nobody awaits this", others.receiveMessage(TIMEOUT));
            assertEquals("again", say(kit, proxy, "again").get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        } finally {
            release.countDown();
            secondRelease.countDown();
            kit.shutdownTestKit();
        }
    }

    private static CompletableFuture<String> say(ActorTestKit kit, ActorRef<Object> proxy, String word) {
        return AskPattern.<Object, String>ask(proxy, replyTo -> new Words.Say(word, replyTo), TIMEOUT, kit.scheduler())
                .toCompletableFuture();
    }

    private static Overloaded overloaded(CompletableFuture<String> asked) {
        ExecutionException failure =
                assertThrows(ExecutionException.class, () -> asked.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        return assertInstanceOf(Overloaded.class, failure.getCause());
    }
}
