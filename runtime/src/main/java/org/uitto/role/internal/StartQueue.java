package org.uitto.role.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Orders the groups that wait to start, and limits how many start concurrently. Groups that a client waits for go
 * first. Within each priority, groups that peers have contacted go first, because nodes that start different groups
 * would wait for each other. The limit grows with each finished start and is halved on overload. Not thread-safe.
 */
final class StartQueue<T> {
    private static final int MIN_CONCURRENCY = 8;

    private final int maxConcurrency;
    private final long timeoutNanos;
    private final Set<T> waiting = new LinkedHashSet<>();
    private final Set<T> contacted = new LinkedHashSet<>();
    private final Set<T> demanded = new LinkedHashSet<>();
    private final Set<T> demandedAndContacted = new LinkedHashSet<>();
    private final List<Set<T>> queues = List.of(demandedAndContacted, demanded, contacted, waiting);
    private final Map<T, Long> startedAtNanos = new HashMap<>();
    private int concurrency;

    /**
     * Creates an empty queue.
     *
     * @param initialConcurrency the initial limit of concurrent starts
     * @param maxConcurrency the maximum of that limit
     * @param timeoutNanos the time after which an unfinished start no longer counts, since its peers may be down
     */
    StartQueue(int initialConcurrency, int maxConcurrency, long timeoutNanos) {
        this.concurrency = initialConcurrency;
        this.maxConcurrency = maxConcurrency;
        this.timeoutNanos = timeoutNanos;
    }

    void add(T group) {
        waiting.add(group);
    }

    /** Prioritizes {@code group} because other nodes are starting it. */
    void onPeerContact(T group) {
        move(group, waiting, contacted);
        move(group, demanded, demandedAndContacted);
    }

    /** Prioritizes {@code group} because a client is waiting for it. */
    void onClientDemand(T group) {
        move(group, waiting, demanded);
        move(group, contacted, demandedAndContacted);
    }

    private void move(T group, Set<T> from, Set<T> to) {
        if (from.remove(group)) {
            to.add(group);
        }
    }

    /** Records that {@code group} has finished starting, or has stopped. */
    void onFinished(T group) {
        queues.forEach(queue -> queue.remove(group));
        if (startedAtNanos.remove(group) != null && hasWaiting()) {
            concurrency = Math.min(maxConcurrency, concurrency + 1);
        }
    }

    /**
     * Reduces the concurrency after an overload, and extends the timeouts of the running starts by {@code lateNanos}.
     */
    void onOverload(long lateNanos) {
        concurrency = Math.max(MIN_CONCURRENCY, concurrency / 2);
        startedAtNanos.replaceAll((group, startedAt) -> startedAt + lateNanos);
    }

    boolean hasWaiting() {
        return queues.stream().anyMatch(queue -> !queue.isEmpty());
    }

    /** Removes and returns the groups that may start now. */
    List<T> next(long nowNanos) {
        List<T> next = new ArrayList<>();
        if (hasWaiting()) {
            startedAtNanos.values().removeIf(startedAt -> nowNanos - startedAt >= timeoutNanos);
        }
        for (Set<T> queue : queues) {
            for (Iterator<T> each = queue.iterator(); each.hasNext() && startedAtNanos.size() < concurrency; ) {
                T group = each.next();
                each.remove();
                startedAtNanos.put(group, nowNanos);
                next.add(group);
            }
        }
        return next;
    }
}
