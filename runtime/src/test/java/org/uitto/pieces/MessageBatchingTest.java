package org.uitto.pieces;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.uitto.kryo.KryoCodec;
import org.uitto.kryo.KryoSerializable;
import org.uitto.kryo.KryoSerializationException;
import org.uitto.pieces.MessageBatch.Item;

/** Tests message batches between two actor systems with the smallest frames and several inbound lanes. */
@Timeout(120)
class MessageBatchingTest {
    public record Parcel(int number, String content) implements KryoSerializable {}

    /** Has an id only on the sending side. */
    public record Newer(int number) implements KryoSerializable {}

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Config CONFIG = ConfigFactory.parseString("""
            pekko.actor.provider = remote
            pekko.remote.warn-about-direct-use = off
            pekko.remote.artery { transport = tcp, canonical { hostname = "127.0.0.1", port = 0 } }
            pekko.remote.artery.advanced { maximum-frame-size = 32 KiB, inbound-lanes = 4 }
            uitto.kryo.registrations { "org.uitto.pieces.MessageBatchingTest$Parcel" = 1001 }
            """).withFallback(ConfigFactory.load());
    private static final ActorTestKit HERE = ActorTestKit.create(
            "here",
            ConfigFactory.parseString(
                            "uitto.kryo.registrations { \"org.uitto.pieces.MessageBatchingTest$Newer\" = 1002 }")
                    .withFallback(CONFIG));
    private static final ActorTestKit THERE = ActorTestKit.create("there", CONFIG);

    private final MessageBatching batching = MessageBatching.get(HERE.system());
    private final KryoCodec codec = KryoCodec.get(HERE.system());

    @AfterAll
    static void stop() {
        HERE.shutdownTestKit();
        THERE.shutdownTestKit();
    }

    /** Returns the remote reference to a new actor that can receive batches, and that forwards to {@code probe}. */
    private static ActorRef<Object> recipient(TestProbe<Object> probe) {
        int incarnation = MessageBatching.get(THERE.system()).nextIncarnation(receiver -> {});
        ActorRef<Object> actor = THERE.system()
                .systemActorOf(
                        Behaviors.monitor(Object.class, probe.getRef(), Behaviors.ignore()),
                        "recipient~" + incarnation,
                        Props.empty());
        return ActorRefResolver.get(HERE.system())
                .resolveActorRef(ActorRefResolver.get(THERE.system()).toSerializationFormat(actor));
    }

    private static List<Integer> numbers(TestProbe<Object> probe, int count) {
        return probe.receiveSeveralMessages(count, TIMEOUT).stream()
                .map(message -> ((Parcel) message).number())
                .toList();
    }

    @Test
    void deliversMessagesOfAnySizeInOrderToEachRecipient() {
        LargeMessages.get(THERE.system()).hub();
        List<TestProbe<Object>> probes = List.of(THERE.createTestProbe(), THERE.createTestProbe());
        List<ActorRef<Object>> recipients =
                probes.stream().map(MessageBatchingTest::recipient).toList();
        recipients.get(0).tell(new Parcel(0, "connects"));
        probes.get(0).receiveMessage(TIMEOUT);

        for (int number = 0; number < 300; number++) {
            int lengthBytes = number % 100 == 50 ? 100_000 : number % 10 == 5 ? 20_000 : 700;
            for (ActorRef<Object> to : recipients) {
                LargeMessages.get(HERE.system())
                        .tellInOrder(
                                batching.routeFor(to.path().name()),
                                to,
                                new Parcel(number, "x".repeat(lengthBytes)),
                                lengthBytes,
                                number);
            }
        }

        probes.forEach(probe -> assertEquals(IntStream.range(0, 300).boxed().toList(), numbers(probe, 300)));
    }

    @Test
    void aMessageThatCannotBeWrittenOrReadOrDeliveredLosesNoOther() {
        TestProbe<Object> probe = THERE.createTestProbe();
        ActorRef<Object> to = recipient(probe);
        ActorRef<Object> missing = ActorRefResolver.get(HERE.system()).resolveActorRef(to.path() + "/missing");

        batching.routeFor("one").tell(to, new Parcel(1, ""), 0);
        batching.routeFor("two").tell(to, new Newer(2), 0);
        batching.routeFor("three").tell(to, new ArrayList<>(List.of(new Object())), 0);
        batching.routeFor("four").tell(missing, new Parcel(4, ""), 0);
        batching.routeFor("five").tell(to, new Parcel(5, ""), 0);

        assertEquals(List.of(1, 5), numbers(probe, 2));
    }

    @Test
    void readsTheMessagesAroundOneThatItCannotRead() throws KryoSerializationException {
        Item readable = new Item("a", new Parcel(1, ""));
        byte[] bytes = codec.toBytes(new MessageBatch(
                List.of(readable, new Item("b", new Newer(2)), new Item("c", new Object()), readable)));

        List<Item> items = ((MessageBatch)
                        KryoCodec.get(THERE.system()).fromBytes(MessageBatchSerializer.ID, bytes, 0, bytes.length))
                .items();

        assertEquals(3, items.size());
        assertEquals(List.of(readable, readable), List.of(items.get(0), items.get(2)));
        assertInstanceOf(KryoSerializationException.class, items.get(1).message());
    }

    @Test
    void reachesRecipientsWhoseNumbersNeedAnotherReceiver() {
        List<ActorRef<?>> receivers = new ArrayList<>();
        while (receivers.size() < 2) {
            MessageBatching.get(THERE.system()).nextIncarnation(receivers::add);
        }
        TestProbe<Object> probe = THERE.createTestProbe();

        batching.routeFor("one").tell(recipient(probe), new Parcel(1, ""), 0);

        assertEquals(List.of(1), numbers(probe, 1));
    }

    @Test
    void theLayoutIsFixed() throws KryoSerializationException {
        MessageBatch batch = new MessageBatch(List.of(new Item("ab", new PieceMessage.Ack(5, 1))));

        assertEquals(450, codec.idOf(batch));
        assertEquals("61e2" + "76" + "02000000" + "0502" + "81", HexFormat.of().formatHex(codec.toBytes(batch)));
    }

    @Test
    void rejectsTruncatedAndNestedBatches() throws KryoSerializationException {
        MessageBatch batch = new MessageBatch(List.of(new Item("ab", new Parcel(1, "x"))));
        byte[] bytes = codec.toBytes(batch);
        byte[] nested = codec.toBytes(new MessageBatch(List.of(new Item("ab", batch))));
        List<Object> list = new ArrayList<>(List.of(batch));
        byte[] listed = codec.toBytes(list);

        IntStream.range(0, bytes.length).forEach(length -> assertUnreadable(MessageBatchSerializer.ID, bytes, length));
        assertUnreadable(MessageBatchSerializer.ID, nested, nested.length);
        assertUnreadable(codec.idOf(list), listed, listed.length);
    }

    private void assertUnreadable(int id, byte[] bytes, int length) {
        assertThrows(KryoSerializationException.class, () -> codec.fromBytes(id, bytes, 0, length));
    }
}
