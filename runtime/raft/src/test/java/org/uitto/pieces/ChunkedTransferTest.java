package org.uitto.pieces;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.uitto.pieces.OutgoingTransfer.Range;
import org.uitto.pieces.PieceMessage.Ack;
import org.uitto.pieces.PieceMessage.Chunk;

/** Tests chunked messages over a network that loses, duplicates and reorders. */
class ChunkedTransferTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final int BUFFER_BYTES = 10_000;
    private static final int CHUNK_BYTES = 100;
    private static final int WINDOW = 4;
    private static final long IDLE_NANOS = 1_000;

    private final Reassembler reassembler = new Reassembler(BUFFER_BYTES, IDLE_NANOS);
    private final List<byte[]> delivered = new ArrayList<>();

    @AfterAll
    static void stop() {
        KIT.shutdownTestKit();
    }

    private static ActorRef<Object> newSender() {
        return KIT.createTestProbe().getRef();
    }

    private static byte[] message(int lengthBytes) {
        byte[] bytes = new byte[lengthBytes];
        new Random(lengthBytes).nextBytes(bytes);
        return bytes;
    }

    private static Chunk chunk(ActorRef<Object> from, long number, byte[] whole, Range part) {
        return new Chunk(
                from,
                number,
                "pekko://s/user/a",
                false,
                1,
                whole.length,
                part.offset(),
                Arrays.copyOfRange(whole, part.offset(), part.offset() + part.lengthBytes()));
    }

    private int take(ActorRef<Object> from, long number, byte[] whole, int offset, int lengthBytes, long nowNanos) {
        return reassembler.accept(chunk(from, number, whole, new Range(offset, lengthBytes)), nowNanos, delivered::add);
    }

    @Test
    void aSlowNetworkCausesNoRetransmission() {
        OutgoingTransfer transfer = new OutgoingTransfer(10 * CHUNK_BYTES, CHUNK_BYTES, WINDOW);
        transfer.probe();
        transfer.onAck(0);
        assertEquals(WINDOW, transfer.next().size());

        transfer.probe(); // After a timeout, the acknowledgement of a delayed chunk arrives.
        transfer.onAck(CHUNK_BYTES);

        assertEquals(List.of(new Range(WINDOW * CHUNK_BYTES, CHUNK_BYTES)), transfer.next());
        transfer.probe();
        transfer.onAck(CHUNK_BYTES);
        assertEquals(WINDOW, transfer.next().size(), "lost chunks are resent");
    }

    /** Sends {@code whole} over a network whose faults {@code random} decides. */
    private void send(ActorRef<Object> from, long number, byte[] whole, Random random) {
        OutgoingTransfer transfer = new OutgoingTransfer(whole.length, CHUNK_BYTES, WINDOW);
        List<Object> network = new ArrayList<>(List.of(chunk(from, number, whole, transfer.probe())));
        for (int step = 0; !transfer.isComplete(); step++) {
            assertTrue(step < 100_000, "the transfer completes");
            if (network.isEmpty()) {
                network.add(chunk(from, number, whole, transfer.probe()));
            }
            Object next = network.remove(random.nextInt(Math.min(network.size(), 3)));
            if (random.nextInt(5) == 0) {
                continue; // Lost.
            } else if (random.nextInt(5) == 0) {
                network.add(next);
            }
            if (next instanceof Chunk chunk) {
                network.add(new Ack(number, reassembler.accept(chunk, 0, delivered::add)));
            } else if (next instanceof Ack ack) {
                transfer.onAck(ack.upTo());
                List<Range> parts = transfer.next();
                assertTrue(parts.size() <= WINDOW, "the window is respected");
                parts.forEach(part -> network.add(chunk(from, number, whole, part)));
            }
        }
    }

    @Test
    void deliversEachMessageOnceDespiteLossDuplicationAndReordering() {
        for (int seed = 0; seed < 300; seed++) {
            Random random = new Random(seed);
            ActorRef<Object> sender = newSender();
            delivered.clear();
            byte[] first = message(1 + random.nextInt(3_000));
            byte[] second = message(1 + random.nextInt(3_000));

            send(sender, 1, first, random);
            send(sender, 2, second, random);

            assertEquals(2, delivered.size(), "seed " + seed);
            assertArrayEquals(first, delivered.get(0));
            assertArrayEquals(second, delivered.get(1));
            assertEquals(0, reassembler.heldBytes());
        }
    }

    @Test
    void sendsNoDataUntilTheReceiverHasSpace() {
        OutgoingTransfer transfer = new OutgoingTransfer(1_000, CHUNK_BYTES, WINDOW);

        assertEquals(new Range(0, 0), transfer.probe());
        assertEquals(List.of(), transfer.next());
        transfer.onAck(Ack.BUSY);
        assertEquals(List.of(), transfer.next());
        transfer.onAck(0);
        assertEquals(WINDOW, transfer.next().size());
        assertEquals(List.of(), transfer.next());
    }

    @Test
    void resendsFromTheAcknowledgedOffset() {
        OutgoingTransfer transfer = new OutgoingTransfer(1_000, CHUNK_BYTES, WINDOW);
        transfer.probe();
        transfer.onAck(0);
        transfer.next();
        transfer.onAck(100);

        assertEquals(new Range(100, 0), transfer.probe());
        transfer.onAck(100);
        assertEquals(new Range(100, CHUNK_BYTES), transfer.next().getFirst());
    }

    @Test
    void evictsThePartialMessageOfARestartedSender() {
        ActorRef<Object> before = newSender();
        ActorRef<Object> after = newSender();
        byte[] whole = message(150);
        assertEquals(0, take(before, 7, whole, 0, 0, 0));
        assertEquals(100, take(before, 7, whole, 0, 100, 0));
        assertEquals(0, take(after, 1, whole, 0, 0, IDLE_NANOS - 1));
        assertEquals(300, reassembler.heldBytes());

        reassembler.evictIdle(IDLE_NANOS);
        assertEquals(150, reassembler.heldBytes());
        assertEquals(Ack.UNKNOWN, take(before, 7, whole, 100, 50, IDLE_NANOS));
        assertEquals(100, take(after, 1, whole, 0, 100, IDLE_NANOS));
        assertEquals(150, take(after, 1, whole, 100, 50, IDLE_NANOS));

        assertEquals(1, delivered.size());
        assertEquals(0, reassembler.heldBytes());
        reassembler.evictIdle(3 * IDLE_NANOS);
        assertTrue(reassembler.isEmpty());
    }

    @Test
    void aSendersNextMessageFreesItsAbandonedOne() {
        ActorRef<Object> sender = newSender();
        take(sender, 1, message(9_000), 0, 100, 0);

        assertEquals(0, take(sender, 2, message(8_000), 0, 0, 0));
        assertEquals(8_000, reassembler.heldBytes());
        assertEquals(Ack.UNKNOWN, take(sender, 1, message(9_000), 100, 100, 0));
    }

    @Test
    void memoryIsBounded() {
        ActorRef<Object> first = newSender();
        ActorRef<Object> second = newSender();
        byte[] whole = message(BUFFER_BYTES - 100);

        assertEquals(Ack.UNKNOWN, take(first, 1, message(BUFFER_BYTES + 1), 0, 0, 0));
        assertEquals(0, take(first, 2, whole, 0, 0, 0));
        assertEquals(Ack.BUSY, take(second, 1, message(101), 0, 0, 0));
        assertEquals(whole.length, take(first, 2, whole, 0, whole.length, 0));
        assertEquals(0, take(second, 1, message(101), 0, 0, 0), "the buffer has free space again");
    }
}
