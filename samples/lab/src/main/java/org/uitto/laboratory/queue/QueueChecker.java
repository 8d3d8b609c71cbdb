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

/** What producers and workers have been told, and whether it goes together. Thread-safe. */
final class QueueChecker {
    /** The id of an entry; those of one stream are in order. */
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
    private final Set<JobId> given = ConcurrentHashMap.newKeySet();
    private final Map<JobId, Long> acknowledgedAtNanos = new ConcurrentHashMap<>();
    private final AtomicReference<JobId> lastAdded = new AtomicReference<>(JobId.NONE);
    private final AtomicReference<JobId> lastGiven = new AtomicReference<>(JobId.NONE);
    private final AtomicLong unknown = new AtomicLong();
    private final AtomicLong repeated = new AtomicLong();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /** The latest entry that a producer has been told of. Whatever is added after this was asked comes behind it. */
    JobId lastAdded() {
        return requireNonNull(lastAdded.get());
    }

    /** @param before what {@link #lastAdded} said when the entry was sent */
    void added(JobId id, JobId before) {
        if (id.compareTo(before) <= 0) {
            violations.add("entry " + id + " was added after " + before + " and is before it");
        }
        added.add(id);
        lastAdded.accumulateAndGet(id, (one, other) -> one.compareTo(other) < 0 ? other : one);
    }

    /** An entry was sent, and nobody can tell whether it was added. */
    void addedPerhaps() {
        unknown.incrementAndGet();
    }

    /** The latest entry that a worker was given as a new one. */
    JobId lastGiven() {
        return requireNonNull(lastGiven.get());
    }

    /**
     * A worker was given an entry that nobody had before.
     *
     * @param before what {@link #lastGiven} said when it asked
     */
    void given(JobId id, JobId before) {
        if (!given.add(id)) {
            violations.add("entry " + id + " was given to a second worker as a new one");
        } else if (id.compareTo(before) <= 0) {
            violations.add("entry " + id + " was given after " + before + " and is before it");
        }
        lastGiven.accumulateAndGet(id, (one, other) -> one.compareTo(other) < 0 ? other : one);
    }

    /** A worker was given an entry that it, or somebody else, has had already. */
    void givenAgain(JobId id, long askedAtNanos) {
        repeated.incrementAndGet();
        Long acknowledged = acknowledgedAtNanos.get(id);
        if (acknowledged != null && acknowledged - askedAtNanos < 0) {
            violations.add("entry " + id + " was given again after its acknowledgement was answered");
        }
    }

    void acknowledged(JobId id) {
        acknowledgedAtNanos.putIfAbsent(id, System.nanoTime());
    }

    /** How many entries have been acknowledged. */
    long done() {
        return acknowledgedAtNanos.size();
    }

    /** Whether every entry that a producer was told of has been acknowledged by a worker. */
    boolean isComplete() {
        return acknowledgedAtNanos.keySet().containsAll(added);
    }

    /** A client has ended before its time. */
    void failed(RuntimeException failure) {
        violations.add("a client has failed: " + failure);
    }

    /**
     * What should not be; nothing if all is well.
     *
     * @param isOver whether everybody has ended: then all jobs must be done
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
