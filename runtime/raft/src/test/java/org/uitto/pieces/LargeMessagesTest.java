package org.uitto.pieces;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.uitto.internal.testing.Waiting.waitAtMost;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.kryo.KryoSerializable;
import org.uitto.pieces.PieceMessage.Chunk;

/** Tests messages of any size between two actor systems. */
@Timeout(120)
class LargeMessagesTest {

    public record Parcel(int number, String content) implements KryoSerializable {}

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int LARGE = 3 << 20;
    private static final int BUFFER_BYTES = 72 << 20;
    private static final Config CONFIG = ConfigFactory.parseString("""
            pekko.actor.provider = remote
            pekko.remote.warn-about-direct-use = off
            pekko.remote.artery { transport = tcp, canonical { hostname = "127.0.0.1", port = 0 } }
            uitto.kryo.registrations { "org.uitto.pieces.LargeMessagesTest$Parcel" = 1001 }
            """).withFallback(ConfigFactory.load());

    private final ActorTestKit here = ActorTestKit.create("here", CONFIG);
    private final ActorTestKit there = ActorTestKit.create("there", CONFIG);
    private final LargeMessages messages = LargeMessages.get(here.system());
    private final TestProbe<Parcel> receiver = there.createTestProbe();

    /** The remote reference to the receiver. */
    private final ActorRef<Parcel> remote = remoteRef(receiver.getRef());

    private ActorRef<Parcel> remoteRef(ActorRef<Parcel> actorThere) {
        return ActorRefResolver.get(here.system())
                .resolveActorRef(ActorRefResolver.get(there.system()).toSerializationFormat(actorThere));
    }

    /** Establishing the first connection may take longer than a large message is retried. */
    @BeforeEach
    void connect() {
        remote.tell(new Parcel(0, ""));
        receiver.receiveMessage(TIMEOUT);
    }

    @AfterEach
    void stop() {
        here.shutdownTestKit();
        there.shutdownTestKit();
    }

    private void awaitIdle() {
        waitAtMost(TIMEOUT).untilAsserted(() -> assertTrue(messages.isIdle()));
    }

    private void send(int number, int lengthBytes) {
        messages.tellInOrder(remote, new Parcel(number, "x".repeat(lengthBytes)), lengthBytes, number);
    }

    @Test
    void deliversMessagesOfAnySizeInOrder() {
        LargeMessages.get(there.system()).hub();
        List<Integer> numbers = new ArrayList<>();

        for (int number = 0; number < 12; number++) {
            send(number, number % 4 == 1 ? LARGE : 10);
        }
        for (int number = 0; number < 12; number++) {
            Parcel parcel = receiver.receiveMessage(TIMEOUT);
            assertEquals(parcel.number() % 4 == 1 ? LARGE : 10, parcel.content().length());
            numbers.add(parcel.number());
        }

        assertEquals(List.of(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), numbers);
        awaitIdle();
    }

    @Tag("thorough")
    @Test
    void doesNotResendAMessageInTransit() {
        LargeMessages.get(there.system()).hub();

        send(1, LARGE);
        send(1, LARGE);
        send(2, 10);

        assertEquals(1, receiver.receiveMessage(TIMEOUT).number());
        assertEquals(2, receiver.receiveMessage(TIMEOUT).number());
        awaitIdle();
    }

    @Tag("thorough")
    @Test
    void largeMessagesDoNotBlockASmallOne() {
        LargeMessages.get(there.system()).hub();
        for (int number = 0; number < 4; number++) {
            messages.tell(remote, new Parcel(number, "x".repeat(LARGE)), LARGE);
        }

        messages.tell(remote, new Parcel(9, ""), 10);

        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            numbers.add(receiver.receiveMessage(TIMEOUT).number());
        }
        assertTrue(numbers.indexOf(9) < 4, "received " + numbers);
    }

    /** Announces an upload of {@code totalBytes} to the other system, but sends no data. */
    private void upload(ActorRef<Object> from, long number, int totalBytes) {
        ActorRef<Object> hub = LargeMessages.get(there.system()).hub().unsafeUpcast();
        hub.tell(new Chunk(from, number, "", false, 1, totalBytes, 0, new byte[0]));
    }

    @Tag("thorough")
    @Test
    void aFullBufferPassesUrgentMessagesAndDropsOnlyLateReplies() {
        ActorRef<Object> uploader = there.<Object>createTestProbe().getRef();
        upload(uploader, 1, BUFFER_BYTES);
        Parcel[] parcels = new Parcel[5];
        for (int number = 0; number < parcels.length; number++) {
            parcels[number] = new Parcel(number, "x".repeat(LARGE));
        }

        messages.tell(remote, parcels[0], BUFFER_BYTES);
        messages.tell(remote, parcels[1], BUFFER_BYTES);
        messages.tellInOrder(remote, parcels[2], BUFFER_BYTES, 1);
        messages.tellInOrder(remote, parcels[3], BUFFER_BYTES, 2);
        assertEquals(3, messages.waitingFor(remote));
        messages.tellUrgently(remote, parcels[4], BUFFER_BYTES, 3);

        assertEquals(4, receiver.receiveMessage(TIMEOUT).number());
        upload(uploader, 2, 1);
        assertEquals(0, receiver.receiveMessage(TIMEOUT).number());
        assertEquals(2, receiver.receiveMessage(TIMEOUT).number());
        assertEquals(3, receiver.receiveMessage(TIMEOUT).number());
        awaitIdle();
        assertEquals(0, messages.waitingFor(remote));
    }

    @Tag("thorough")
    @Test
    void anAskerCanDetectAnIncomingLargeReply() throws Exception {
        ActorRef<Object> uploader = there.<Object>createTestProbe().getRef();
        upload(uploader, 1, BUFFER_BYTES); // Fills the receive buffer, so that the reply has to wait.
        LargeMessages its = LargeMessages.get(there.system());
        AtomicReference<ActorRef<Parcel>> replyTo = new AtomicReference<>();
        CompletionStage<Parcel> answer = AskPattern.ask(
                there.<Object>createTestProbe().getRef(),
                (ActorRef<Parcel> asker) -> {
                    replyTo.set(asker);
                    return "question";
                },
                TIMEOUT,
                there.system().scheduler());
        ActorRef<Parcel> asker = Objects.requireNonNull(replyTo.get());
        assertFalse(its.isComing(asker));

        messages.tell(remoteRef(asker), new Parcel(1, "x".repeat(LARGE)), LARGE);

        waitAtMost(TIMEOUT).untilAsserted(() -> assertTrue(its.isComing(asker)));
        assertFalse(its.isComing(receiver.getRef()));
        upload(uploader, 2, 1);
        assertEquals(1, answer.toCompletableFuture().get(60, TimeUnit.SECONDS).number());
        waitAtMost(TIMEOUT).untilAsserted(() -> assertFalse(its.isComing(asker)));
    }

    @Test
    void refusesAnOversizedMessageAndSendsTheNext() {
        Config small = ConfigFactory.parseString("uitto.kryo.limits.max-message-bytes = 2 MiB")
                .withFallback(CONFIG);
        ActorTestKit smaller = ActorTestKit.create("smaller", small);
        try {
            LargeMessages.get(smaller.system()).hub();
            TestProbe<Parcel> probe = smaller.createTestProbe();
            ActorRef<Parcel> actor = ActorRefResolver.get(here.system())
                    .resolveActorRef(ActorRefResolver.get(smaller.system()).toSerializationFormat(probe.getRef()));

            LoggingTestKit.error("it exceeds uitto.kryo.limits.max-message-bytes = 2097152")
                    .withOccurrences(1)
                    .expect(smaller.system(), () -> {
                        messages.tellInOrder(actor, new Parcel(1, "x".repeat(LARGE)), LARGE, 1);
                        messages.tellInOrder(actor, new Parcel(2, "x".repeat(LARGE)), LARGE, 2);
                        messages.tellInOrder(actor, new Parcel(3, "x".repeat(1 << 20)), 1 << 20, 3);
                        assertEquals(3, probe.receiveMessage(TIMEOUT).number());
                        return null;
                    });
        } finally {
            smaller.shutdownTestKit();
        }
    }

    @Tag("thorough")
    @Test
    void discardsMessagesThatNoReceiverAccepts() {
        send(1, LARGE);
        send(2, 10);
        assertFalse(messages.isIdle());

        awaitIdle();
        LargeMessages.get(there.system()).hub();
        send(3, LARGE);

        assertEquals(3, receiver.receiveMessage(TIMEOUT).number());
    }
}
