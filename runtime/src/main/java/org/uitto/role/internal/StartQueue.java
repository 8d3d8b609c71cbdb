package org.uitto.role.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Which of many begin when, and how many at a time. First go those that somebody waits for, then the others; among both, first those that other
 * nodes call for: nodes that begin with different ones would wait for each other. The number at a time grows with each that gets through, and
 * shrinks when the machine is late. Not thread-safe.
 */
final class StartQueue<T> {
    private static final int MIN_AT_A_TIME = 8;

    private final int maxAtATime;
    private final long patienceNanos;
    private final Set<T> waiting = new LinkedHashSet<>();
    private final Set<T> called = new LinkedHashSet<>();
    private final Set<T> asked = new LinkedHashSet<>();
    private final Set<T> askedAndCalled = new LinkedHashSet<>();
    private final List<Set<T>> queues = List.of(askedAndCalled, asked, called, waiting);
    private final Map<T, Long> beganAtNanos = new HashMap<>();
    private int atATime;

    /**
     * Nobody waits.
     *
     * @param firstAtATime how many begin at a time at first
     * @param maxAtATime the most
     * @param patienceNanos after which one that has not got through makes way: those that it needs may not be there
     */
    StartQueue(int firstAtATime, int maxAtATime, long patienceNanos) {
        this.atATime = firstAtATime;
        this.maxAtATime = maxAtATime;
        this.patienceNanos = patienceNanos;
    }

    void waits(T one) {
        waiting.add(one);
    }

    /** Others are about to begin with {@code one}, on their nodes. */
    void isCalled(T one) {
        move(one, waiting, called);
        move(one, asked, askedAndCalled);
    }

    /** Somebody waits for what {@code one} is to do. */
    void isAsked(T one) {
        move(one, waiting, asked);
        move(one, called, askedAndCalled);
    }

    private void move(T one, Set<T> from, Set<T> to) {
        if (from.remove(one)) {
            to.add(one);
        }
    }

    /** {@code one} has got through, or has ended. */
    void isThrough(T one) {
        queues.forEach(queue -> queue.remove(one));
        if (beganAtNanos.remove(one) != null && isAnybodyWaiting()) {
            atATime = Math.min(maxAtATime, atATime + 1);
        }
    }

    /** The machine has been late by so much: fewer are enough, and that time does not count against those that have begun. */
    void isLate(long lateNanos) {
        atATime = Math.max(MIN_AT_A_TIME, atATime / 2);
        beganAtNanos.replaceAll((one, began) -> began + lateNanos);
    }

    boolean isAnybodyWaiting() {
        return queues.stream().anyMatch(queue -> !queue.isEmpty());
    }

    /** Those whose turn it is now. */
    List<T> next(long nowNanos) {
        List<T> next = new ArrayList<>();
        if (isAnybodyWaiting()) {
            beganAtNanos.values().removeIf(began -> nowNanos - began >= patienceNanos);
        }
        for (Set<T> queue : queues) {
            for (Iterator<T> each = queue.iterator(); each.hasNext() && beganAtNanos.size() < atATime; ) {
                T one = each.next();
                each.remove();
                beganAtNanos.put(one, nowNanos);
                next.add(one);
            }
        }
        return next;
    }
}
