package org.uitto.laboratory.queue;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** Checks the replies that producers and workers receive for consistency. Thread-safe. */
final class QueueChecker {
    /** The id of a stream entry; ids are ordered. */
    record JobId(long millis, long number) implements Comparable<JobId> {
        static final JobId NONE = new JobId(0, 0);
        private static final Comparator<JobId> ORDER =
                Comparator.comparingLong(JobId::millis).thenComparingLong(JobId::number);

        static JobId of(Object text) {
            String[] parts = text.toString().split("-", 2);
            return new JobId(Long.parseLong(parts[0]), Long.parseLong(parts[1]));
        }

        @Override
        public int compareTo(JobId other) {
            return ORDER.compare(this, other);
        }

        @Override
        public String toString() {
            return millis + "-" + number;
        }
    }

    private final NavigableSet<JobId> added = new ConcurrentSkipListSet<>();
    private final Set<JobId> delivered = ConcurrentHashMap.newKeySet();
    private final Map<JobId, Long> acknowledgedAtNanos = new ConcurrentHashMap<>();
    private final AtomicReference<JobId> lastAdded = new AtomicReference<>(JobId.NONE);
    private final AtomicReference<JobId> lastDelivered = new AtomicReference<>(JobId.NONE);
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicLong repeated = new AtomicLong();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /** Returns the highest id acknowledged to a producer. Any entry sent after this call must get a higher id. */
    JobId lastAdded() {
        return requireNonNull(lastAdded.get());
    }

    /** @param before the value of {@link #lastAdded} when the entry was sent */
    void added(JobId id, JobId before) {
        if (id.compareTo(before) <= 0) {
            violations.add("entry " + id + " was added after " + before + " but does not have a higher id");
        }
        added.add(id);
        lastAdded.accumulateAndGet(id, (one, other) -> one.compareTo(other) < 0 ? other : one);
    }

    /** Records an addition with an unknown outcome. */
    void addedWithUnknownOutcome() {
        unknown.incrementAndGet();
    }

    /** Returns the highest id delivered to a worker as a new entry. */
    JobId lastDelivered() {
        return requireNonNull(lastDelivered.get());
    }

    /**
     * Records the first delivery of an entry.
     *
     * @param before the value of {@link #lastDelivered} when the worker sent its request
     */
    void delivered(JobId id, JobId before) {
        if (!delivered.add(id)) {
            violations.add("entry " + id + " was delivered as new to a second worker");
        } else if (id.compareTo(before) <= 0) {
            violations.add("entry " + id + " was delivered after " + before + " but does not have a higher id");
        }
        lastDelivered.accumulateAndGet(id, (one, other) -> one.compareTo(other) < 0 ? other : one);
    }

    /** Records a redelivery. */
    void redelivered(JobId id, long requestedAtNanos) {
        repeated.incrementAndGet();
        Long acknowledged = acknowledgedAtNanos.get(id);
        if (acknowledged != null && acknowledged - requestedAtNanos < 0) {
            violations.add("entry " + id + " was redelivered after its XACK had succeeded");
        }
    }

    void acknowledged(JobId id) {
        acknowledgedAtNanos.putIfAbsent(id, System.nanoTime());
    }

    /** Returns the number of acknowledged entries. */
    long done() {
        return acknowledgedAtNanos.size();
    }

    /** Returns whether workers have acknowledged every entry that was acknowledged to a producer. */
    boolean isComplete() {
        return acknowledgedAtNanos.keySet().containsAll(added);
    }

    /** Records that a client has failed unexpectedly. */
    void failed(RuntimeException failure) {
        violations.add("a client has failed: " + failure);
    }

    /**
     * Returns the violations found.
     *
     * @param isOver whether all clients have stopped, in which case all jobs must be done
     */
    List<String> violations(boolean isOver) {
        List<String> all = new ArrayList<>(violations);
        if (isOver) {
            added.stream()
                    .filter(id -> !acknowledgedAtNanos.containsKey(id))
                    .forEach(id -> all.add("entry " + id + " was acknowledged to its producer and is lost"));
        }
        return all;
    }

    @Override
    public String toString() {
        return "added=" + added.size() + " unknown=" + unknown + " done=" + done() + " given-again=" + repeated;
    }
}
