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

/** Messages in pieces, over a way that loses, repeats and overtakes. */
class PiecesOnTheWayTest {
    private static final ActorTestKit KIT = ActorTestKit.create();
    private static final int ROOM_BYTES = 10_000;
    private static final int PIECE_BYTES = 100;
    private static final int UNDER_WAY = 4;
    private static final long SILENCE_NANOS = 1_000;

    private final Reassembler arrivals = new Reassembler(ROOM_BYTES, SILENCE_NANOS);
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

    private static Chunk piece(ActorRef<Object> from, long number, byte[] whole, Range part) {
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
        return arrivals.accept(piece(from, number, whole, new Range(offset, lengthBytes)), nowNanos, delivered::add);
    }

    @Test
    void aSlowWayCarriesNothingTwice() {
        OutgoingTransfer course = new OutgoingTransfer(10 * PIECE_BYTES, PIECE_BYTES, UNDER_WAY);
        course.probe();
        course.onAck(0);
        assertEquals(UNDER_WAY, course.next().size());

        course.probe(); // Nothing was heard for a while, and then of a piece that was still on its way.
        course.onAck(PIECE_BYTES);

        assertEquals(List.of(new Range(UNDER_WAY * PIECE_BYTES, PIECE_BYTES)), course.next());
        course.probe();
        course.onAck(PIECE_BYTES);
        assertEquals(UNDER_WAY, course.next().size(), "what got lost is sent again");
    }

    /** Sends {@code whole} over a way of which {@code random} decides what happens there. */
    private void send(ActorRef<Object> from, long number, byte[] whole, Random random) {
        OutgoingTransfer course = new OutgoingTransfer(whole.length, PIECE_BYTES, UNDER_WAY);
        List<Object> way = new ArrayList<>(List.of(piece(from, number, whole, course.probe())));
        for (int step = 0; !course.isComplete(); step++) {
            assertTrue(step < 100_000, "It gets there");
            if (way.isEmpty()) {
                way.add(piece(from, number, whole, course.probe()));
            }
            Object next = way.remove(random.nextInt(Math.min(way.size(), 3)));
            if (random.nextInt(5) == 0) {
                continue; // Lost.
            } else if (random.nextInt(5) == 0) {
                way.add(next);
            }
            if (next instanceof Chunk piece) {
                way.add(new Ack(number, arrivals.accept(piece, 0, delivered::add)));
            } else if (next instanceof Ack heard) {
                course.onAck(heard.upTo());
                List<Range> parts = course.next();
                assertTrue(parts.size() <= UNDER_WAY, "A few at a time");
                parts.forEach(part -> way.add(piece(from, number, whole, part)));
            }
        }
    }

    @Test
    void eachMessageArrivesOnceAndWholeThroughLossRepetitionAndOvertaking() {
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
            assertEquals(0, arrivals.heldBytes());
        }
    }

    @Test
    void nothingLeavesBeforeTheOtherSideHasRoom() {
        OutgoingTransfer course = new OutgoingTransfer(1_000, PIECE_BYTES, UNDER_WAY);

        assertEquals(new Range(0, 0), course.probe());
        assertEquals(List.of(), course.next());
        course.onAck(Ack.BUSY);
        assertEquals(List.of(), course.next());
        course.onAck(0);
        assertEquals(UNDER_WAY, course.next().size());
        assertEquals(List.of(), course.next());
    }

    @Test
    void whatWasLostIsSentAgainFromWhereTheOtherSideIs() {
        OutgoingTransfer course = new OutgoingTransfer(1_000, PIECE_BYTES, UNDER_WAY);
        course.probe();
        course.onAck(0);
        course.next();
        course.onAck(100);

        assertEquals(new Range(100, 0), course.probe());
        course.onAck(100);
        assertEquals(new Range(100, PIECE_BYTES), course.next().get(0));
    }

    @Test
    void aSenderThatHasStartedAnewLeavesNothingBehind() {
        ActorRef<Object> before = newSender();
        ActorRef<Object> after = newSender();
        byte[] whole = message(150);
        assertEquals(0, take(before, 7, whole, 0, 0, 0));
        assertEquals(100, take(before, 7, whole, 0, 100, 0));
        assertEquals(0, take(after, 1, whole, 0, 0, SILENCE_NANOS - 1));
        assertEquals(300, arrivals.heldBytes());

        arrivals.evictIdle(SILENCE_NANOS);
        assertEquals(150, arrivals.heldBytes());
        assertEquals(Ack.UNKNOWN, take(before, 7, whole, 100, 50, SILENCE_NANOS));
        assertEquals(100, take(after, 1, whole, 0, 100, SILENCE_NANOS));
        assertEquals(150, take(after, 1, whole, 100, 50, SILENCE_NANOS));

        assertEquals(1, delivered.size());
        assertEquals(0, arrivals.heldBytes());
        arrivals.evictIdle(3 * SILENCE_NANOS);
        assertTrue(arrivals.isEmpty());
    }

    @Test
    void whatTheSenderHasGivenUpMakesRoomForItsNext() {
        ActorRef<Object> sender = newSender();
        take(sender, 1, message(9_000), 0, 100, 0);

        assertEquals(0, take(sender, 2, message(8_000), 0, 0, 0));
        assertEquals(8_000, arrivals.heldBytes());
        assertEquals(Ack.UNKNOWN, take(sender, 1, message(9_000), 100, 100, 0));
    }

    @Test
    void memoryIsBounded() {
        ActorRef<Object> first = newSender();
        ActorRef<Object> second = newSender();
        byte[] whole = message(ROOM_BYTES - 100);

        assertEquals(Ack.UNKNOWN, take(first, 1, message(ROOM_BYTES + 1), 0, 0, 0));
        assertEquals(0, take(first, 2, whole, 0, 0, 0));
        assertEquals(Ack.BUSY, take(second, 1, message(101), 0, 0, 0));
        assertEquals(whole.length, take(first, 2, whole, 0, whole.length, 0));
        assertEquals(0, take(second, 1, message(101), 0, 0, 0), "There is room again");
    }
}
