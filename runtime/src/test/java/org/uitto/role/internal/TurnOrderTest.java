package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Which of many begin when. */
class TurnOrderTest {
    private final StartQueue<Integer> order = new StartQueue<>(10, 20, 1_000);

    private void waits(int count) {
        IntStream.range(0, count).forEach(order::waits);
    }

    @Test
    void soManyBeginAtATimeAndTheOthersAsThoseGetThrough() {
        waits(12);

        assertEquals(IntStream.range(0, 10).boxed().toList(), order.next(0));
        assertEquals(List.of(), order.next(1));
        order.isThrough(3);
        order.isThrough(5);
        assertEquals(List.of(10, 11), order.next(2));
        assertFalse(order.isAnybodyWaiting());
    }

    @Test
    void thoseWhomOthersCallForGoFirst() {
        waits(30);
        order.isCalled(29);
        order.isCalled(28);
        order.isCalled(99);

        assertEquals(List.of(29, 28, 0, 1, 2, 3, 4, 5, 6, 7), order.next(0));
    }

    @Test
    void thoseThatSomebodyWaitsForGoBeforeAllOthers() {
        waits(30);
        order.isCalled(29);
        order.isCalled(28);
        order.isAsked(20);
        order.isAsked(28);
        order.isAsked(99);

        assertEquals(List.of(28, 20, 29, 0, 1, 2, 3, 4, 5, 6), order.next(0));
        order.isAsked(0);
        assertEquals(List.of(), order.next(1));
    }

    @Test
    void whenAllAreAskedForThoseWhomOthersCallForStillGoFirst() {
        waits(30);
        order.isCalled(29);
        IntStream.range(0, 30).forEach(order::isAsked);
        order.isCalled(28);

        assertEquals(List.of(29, 28, 0, 1, 2, 3, 4, 5, 6, 7), order.next(0));
    }

    @Test
    void whoeverFindsNoLeaderMakesWayInTheEnd() {
        waits(30);
        order.next(0);

        assertEquals(List.of(), order.next(999));
        order.isLate(500);
        assertEquals(List.of(), order.next(1_499), "it has had 999 of its own");
        assertEquals(8, order.next(1_500).size());
    }

    @Test
    void moreBeginAtATimeAsLongAsTheMachineBearsIt() {
        waits(1_000);
        List<Integer> underWay = new ArrayList<>(order.next(0));
        for (int i = 0; i < 100; i++) {
            order.isThrough(underWay.remove(0));
            underWay.addAll(order.next(0));
        }
        assertEquals(20, underWay.size());

        order.isLate(1);
        order.isLate(1);
        order.isLate(1);
        for (int i = 0; i < 12; i++) {
            order.isThrough(underWay.remove(0));
        }
        assertTrue(order.next(0).size() <= 12, "fewer begin than have got through, until it is late no more");
    }

    @Test
    void whoeverEndsBeforeItsTurnIsForgotten() {
        waits(11);
        order.isThrough(0);

        assertEquals(IntStream.range(1, 11).boxed().toList(), order.next(0));
    }
}
