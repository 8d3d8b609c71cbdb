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

/** Tests the receipt of the message batches of release 0.3, with the smallest frames and several inbound lanes. */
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

    private final KryoCodec codec = KryoCodec.get(HERE.system());

    @AfterAll
    static void stop() {
        HERE.shutdownTestKit();
        THERE.shutdownTestKit();
    }

    /** Returns the remote reference to a new actor that can receive batches, and that forwards to {@code probe}. */
    private static ActorRef<Object> recipient(TestProbe<Object> probe) {
        int incarnation = MessageBatching.get(THERE.system()).nextIncarnation(_ -> {});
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

    /** Sends a batch to the receiver that release 0.3 derives from the name of {@code to}. */
    private static void sendBatch(ActorRef<Object> to, Item... items) {
        int incarnation = Integer.parseInt(to.path().name().substring("recipient~".length()));
        ActorRefResolver.get(HERE.system())
                .resolveActorRef(to.path().parent() + "/uitto-batches~" + incarnation / 4096)
                .tell(new MessageBatch(List.of(items)));
    }

    @Test
    void deliversMessagesInOrder() {
        TestProbe<Object> probe = THERE.createTestProbe();
        ActorRef<Object> to = recipient(probe);
        String name = to.path().name();

        for (int number = 0; number < 300; number += 2) {
            sendBatch(
                    to,
                    new Item(name, new Parcel(number, "x".repeat(number * 50))),
                    new Item(name, new Parcel(number + 1, "")));
        }

        assertEquals(IntStream.range(0, 300).boxed().toList(), numbers(probe, 300));
    }

    @Test
    void aMessageThatCannotBeWrittenOrReadOrDeliveredLosesNoOther() {
        TestProbe<Object> probe = THERE.createTestProbe();
        ActorRef<Object> to = recipient(probe);
        String name = to.path().name();

        sendBatch(
                to,
                new Item(name, new Parcel(1, "")),
                new Item(name, new Newer(2)),
                new Item(name, new ArrayList<>(List.of(new Object()))),
                new Item(name + "/missing", new Parcel(4, "")),
                new Item(name, new Parcel(5, "")));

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
        ActorRef<Object> to = recipient(probe);

        sendBatch(to, new Item(to.path().name(), new Parcel(1, "")));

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
