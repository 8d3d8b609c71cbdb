package org.uitto.role.internal;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Orders the groups that wait to start, and limits how many start concurrently. Groups that a client waits for go
 * first. Within each priority, groups that peers have contacted go first, because nodes that start different groups
 * would wait for each other. The limit grows while starts are fast and is halved on overload. Not thread-safe.
 */
final class StartQueue<T> {
    private static final int MIN_CONCURRENCY = 8;

    /** A start in progress, with the limit that applied when it began. */
    private record Start(long atNanos, int concurrency) {}

    private final int initialConcurrency;
    private final int maxConcurrency;
    private final long timeoutNanos;

    /** The acceptable duration of a start: half of its timeout, and about twice its duration without load. */
    private final long targetNanos;

    private final Set<T> waiting = new LinkedHashSet<>();
    private final Set<T> contacted = new LinkedHashSet<>();
    private final Set<T> demanded = new LinkedHashSet<>();
    private final Set<T> demandedAndContacted = new LinkedHashSet<>();
    private final List<Set<T>> queues = List.of(demandedAndContacted, demanded, contacted, waiting);
    private final Map<T, Start> running = new HashMap<>();

    /** The groups in an election, with the time at which their latest one began. */
    private final Map<T, Long> electing = new HashMap<>();

    private int concurrency;

    /** The time since which a task has waited on the replicas' dispatcher; empty if none does. */
    private OptionalLong replicaProbeNanos = OptionalLong.empty();

    /**
     * Creates an empty queue.
     *
     * @param initialConcurrency the initial limit of concurrent starts
     * @param maxConcurrency the maximum of that limit
     * @param timeoutNanos the time after which an unfinished start no longer counts, since its peers may be down
     */
    StartQueue(int initialConcurrency, int maxConcurrency, long timeoutNanos) {
        this.concurrency = initialConcurrency;
        this.initialConcurrency = initialConcurrency;
        this.maxConcurrency = maxConcurrency;
        this.timeoutNanos = timeoutNanos;
        this.targetNanos = timeoutNanos / 2;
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

    /**
     * Records an election of {@code group}, which then counts toward the limit even if its start has finished or timed
     * out. Late votes and heartbeats cause repeated elections, and each further group would delay them more.
     */
    void onElection(T group, long nowNanos) {
        if (electing.put(group, nowNanos) != null) {
            concurrency = Math.max(MIN_CONCURRENCY, concurrency - 1);
        }
    }

    /**
     * Records that {@code group} has finished starting, or has stopped, and adjusts the concurrency.
     *
     * <p>A slow start means that messages wait in queues, which a late timer does not reveal. More concurrent starts
     * would then add latency but no throughput, until leaders lose their quorum and elections use all of the CPU.
     */
    void onFinished(T group, long nowNanos) {
        queues.forEach(queue -> queue.remove(group));
        electing.remove(group);
        Start start = running.remove(group);
        if (start == null || !hasWaiting()) {
            return;
        }
        // Little's law: at the same throughput, the duration of a start is proportional to the concurrency.
        long ideal = start.concurrency() * targetNanos / Math.max(1, nowNanos - start.atNanos());
        if (ideal > concurrency) {
            concurrency = Math.min(maxConcurrency, concurrency + 1);
        } else if (concurrency > initialConcurrency) {
            concurrency--;
        }
    }

    /**
     * Reduces the concurrency after an overload, and extends the timeouts of the running starts by {@code lateNanos}.
     */
    void onOverload(long lateNanos) {
        concurrency = Math.max(MIN_CONCURRENCY, concurrency / 2);
        running.replaceAll((_, start) -> new Start(start.atNanos() + lateNanos, start.concurrency()));
        electing.replaceAll((_, atNanos) -> atNanos + lateNanos);
    }

    /** Begins to measure the delay of the replicas' dispatcher. Returns false if a measurement is still in progress. */
    boolean tryBeginReplicaProbe(long nowNanos) {
        if (replicaProbeNanos.isPresent()) {
            return false;
        }
        replicaProbeNanos = OptionalLong.of(nowNanos);
        return true;
    }

    void onReplicaProbeFinished() {
        replicaProbeNanos = OptionalLong.empty();
    }

    /**
     * Returns whether the work of started groups accumulates, even if their elections succeed. This does not lower the
     * concurrency, because the cause may be handlers that block on an otherwise idle node.
     */
    private boolean areReplicasLate(long nowNanos) {
        return nowNanos - replicaProbeNanos.orElse(nowNanos) >= targetNanos / 2;
    }

    boolean hasWaiting() {
        return queues.stream().anyMatch(queue -> !queue.isEmpty());
    }

    /** Removes and returns the groups that may start now. */
    List<T> next(long nowNanos) {
        List<T> next = new ArrayList<>();
        long freeCount = hasWaiting() ? freePermits(nowNanos) : 0;
        for (Set<T> queue : queues) {
            for (Iterator<T> each = queue.iterator(); each.hasNext() && next.size() < freeCount; ) {
                T group = each.next();
                each.remove();
                running.put(group, new Start(nowNanos, concurrency));
                next.add(group);
            }
        }
        return next;
    }

    /** Ends the permits that have timed out. */
    void expire(long nowNanos) {
        running.values().removeIf(start -> nowNanos - start.atNanos() >= timeoutNanos);
        electing.values().removeIf(atNanos -> nowNanos - atNanos >= timeoutNanos);
    }

    private long freePermits(long nowNanos) {
        long heldCount = running.size()
                + electing.keySet().stream()
                        .filter(group -> !running.containsKey(group))
                        .count();
        // One group may always start, so that failing elections or blocked handlers cannot stop all starts.
        return Math.max(running.isEmpty() ? 1 : 0, areReplicasLate(nowNanos) ? 0 : concurrency - heldCount);
    }
}
