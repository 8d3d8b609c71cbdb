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

/** Tests the order and rate at which many groups start. */
class StartQueueTest {
    private final StartQueue<Integer> queue = new StartQueue<>(10, 20, 1_000);

    private void enqueue(int count) {
        IntStream.range(0, count).forEach(queue::add);
    }

    @Test
    void limitsConcurrentStarts() {
        enqueue(12);

        assertEquals(IntStream.range(0, 10).boxed().toList(), queue.next(0));
        assertEquals(List.of(), queue.next(1));
        queue.onFinished(3, 0);
        queue.onFinished(5, 0);
        assertEquals(List.of(10, 11), queue.next(2));
        assertFalse(queue.hasWaiting());
    }

    @Test
    void groupsContactedByPeersStartFirst() {
        enqueue(30);
        queue.onPeerContact(29);
        queue.onPeerContact(28);
        queue.onPeerContact(99);

        assertEquals(List.of(29, 28, 0, 1, 2, 3, 4, 5, 6, 7), queue.next(0));
    }

    @Test
    void groupsWithWaitingClientsHaveTopPriority() {
        enqueue(30);
        queue.onPeerContact(29);
        queue.onPeerContact(28);
        queue.onClientDemand(20);
        queue.onClientDemand(28);
        queue.onClientDemand(99);

        assertEquals(List.of(28, 20, 29, 0, 1, 2, 3, 4, 5, 6), queue.next(0));
        queue.onClientDemand(0);
        assertEquals(List.of(), queue.next(1));
    }

    @Test
    void peerContactBreaksTiesAmongGroupsWithWaitingClients() {
        enqueue(30);
        queue.onPeerContact(29);
        IntStream.range(0, 30).forEach(queue::onClientDemand);
        queue.onPeerContact(28);

        assertEquals(List.of(29, 28, 0, 1, 2, 3, 4, 5, 6, 7), queue.next(0));
    }

    @Test
    void startWithoutALeaderEventuallyReleasesItsPermit() {
        enqueue(30);
        queue.next(0);

        queue.expire(999);
        assertEquals(List.of(), queue.next(999));
        queue.onOverload(500);
        queue.expire(1_499);
        assertEquals(List.of(), queue.next(1_499), "only 999 have passed since the overload");
        queue.expire(1_500);
        assertEquals(8, queue.next(1_500).size());
    }

    @Test
    void concurrencyGrowsUntilOverload() {
        enqueue(1_000);
        List<Integer> inProgress = new ArrayList<>(queue.next(0));
        for (int i = 0; i < 100; i++) {
            queue.onFinished(inProgress.removeFirst(), 0);
            inProgress.addAll(queue.next(0));
        }
        assertEquals(20, inProgress.size());

        queue.onOverload(1);
        queue.onOverload(1);
        queue.onOverload(1);
        for (int i = 0; i < 12; i++) {
            queue.onFinished(inProgress.removeFirst(), 0);
        }
        assertTrue(queue.next(0).size() <= 12, "starts are throttled after an overload");
    }

    @Test
    void groupStoppedWhileWaitingIsRemoved() {
        enqueue(11);
        queue.onFinished(0, 0);

        assertEquals(IntStream.range(1, 11).boxed().toList(), queue.next(0));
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
