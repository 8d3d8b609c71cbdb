package org.uitto.role.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which of many begin when. */
class TurnOrderTest {
    private final StartQueue<Integer> order = new StartQueue<>(10, 20, 1_000);

    private void waits(int count) {
        IntStream.range(0, count).forEach(order::add);
    }

    @Test
    void soManyBeginAtATimeAndTheOthersAsThoseGetThrough() {
        waits(12);

        assertEquals(IntStream.range(0, 10).boxed().toList(), order.next(0));
        assertEquals(List.of(), order.next(1));
        order.onFinished(3, 0);
        order.onFinished(5, 0);
        assertEquals(List.of(10, 11), order.next(2));
        assertFalse(order.hasWaiting());
    }

    @Test
    void thoseWhomOthersCallForGoFirst() {
        waits(30);
        order.onPeerContact(29);
        order.onPeerContact(28);
        order.onPeerContact(99);

        assertEquals(List.of(29, 28, 0, 1, 2, 3, 4, 5, 6, 7), order.next(0));
    }

    @Test
    void thoseThatSomebodyWaitsForGoBeforeAllOthers() {
        waits(30);
        order.onPeerContact(29);
        order.onPeerContact(28);
        order.onClientDemand(20);
        order.onClientDemand(28);
        order.onClientDemand(99);

        assertEquals(List.of(28, 20, 29, 0, 1, 2, 3, 4, 5, 6), order.next(0));
        order.onClientDemand(0);
        assertEquals(List.of(), order.next(1));
    }

    @Test
    void whenAllAreAskedForThoseWhomOthersCallForStillGoFirst() {
        waits(30);
        order.onPeerContact(29);
        IntStream.range(0, 30).forEach(order::onClientDemand);
        order.onPeerContact(28);

        assertEquals(List.of(29, 28, 0, 1, 2, 3, 4, 5, 6, 7), order.next(0));
    }

    @Test
    void whoeverFindsNoLeaderMakesWayInTheEnd() {
        waits(30);
        order.next(0);

        assertEquals(List.of(), order.next(999));
        order.onOverload(500);
        assertEquals(List.of(), order.next(1_499), "it has had 999 of its own");
        assertEquals(8, order.next(1_500).size());
    }

    @Test
    void moreBeginAtATimeAsLongAsTheMachineBearsIt() {
        waits(1_000);
        List<Integer> underWay = new ArrayList<>(order.next(0));
        for (int i = 0; i < 100; i++) {
            order.onFinished(underWay.remove(0), 0);
            underWay.addAll(order.next(0));
        }
        assertEquals(20, underWay.size());

        order.onOverload(1);
        order.onOverload(1);
        order.onOverload(1);
        for (int i = 0; i < 12; i++) {
            order.onFinished(underWay.remove(0), 0);
        }
        assertTrue(order.next(0).size() <= 12, "fewer begin than have got through, until it is late no more");
    }

    @Test
    void whoeverEndsBeforeItsTurnIsForgotten() {
        waits(11);
        order.onFinished(0, 0);

        assertEquals(IntStream.range(1, 11).boxed().toList(), order.next(0));
    }

    /** Models the permits of two cores, in milliseconds: a start waits for an election timeout, and then queues for the CPU. No timer is late. */
    @ParameterizedTest
    @ValueSource(ints = {5, 12, 25})
    void aSaturatedNodeStaysBusyWithoutQueuesOfSeveralElectionTimeouts(int cpuMillisPerGroup) {
        record Start(int group, long doneAt) {}
        int count = 2_000;
        StartQueue<Integer> permits = new StartQueue<>(32, 256, 4_000);
        IntStream.range(0, count).forEach(permits::add);
        Queue<Start> running = new ArrayDeque<>();
        long now = 0;
        long cpuFreeAt = 0;
        long longestMillis = 0;

        for (int done = 0; done < count; done++) {
            for (int group : permits.next(now)) {
                cpuFreeAt = Math.max(cpuFreeAt, now + 800) + cpuMillisPerGroup;
                running.add(new Start(group, cpuFreeAt));
                longestMillis = Math.max(longestMillis, cpuFreeAt - now);
            }
            Start first = running.remove();
            now = first.doneAt();
            permits.onFinished(first.group(), now);
        }

        assertTrue(longestMillis < 2_500, "the longest start took " + longestMillis + " ms");
        assertTrue(now < count * cpuMillisPerGroup * 1.1 + 3_000, "all starts took " + now + " ms");
    }
}
