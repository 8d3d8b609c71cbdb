package org.uitto.entity;

import java.util.Comparator;
import org.uitto.replicated.internal.behavior.HostedTimers;

/**
 * The next timer of an entity to fire. Ordered by deadline.
 *
 * @param atMillis the deadline, in milliseconds since the epoch
 * @param index the index of the timer's two numbers in the entity's array; see {@link HostedTimers}
 */
record NextTimer(long atMillis, int index, String entityId) implements Comparable<NextTimer> {
    private static final Comparator<NextTimer> ORDER =
            Comparator.comparingLong(NextTimer::atMillis).thenComparing(NextTimer::entityId);

    /** @param times the timer deadlines of the entity; not empty */
    static NextTimer of(long[] times, String entityId) {
        int next = 0;
        for (int i = 2; i < times.length; i += 2) {
            next = times[i + 1] < times[next + 1] ? i : next;
        }
        return new NextTimer(times[next + 1], next, entityId);
    }

    /** An entity has only one next timer, so the deadline and the id identify it. */
    @Override
    public int compareTo(NextTimer other) {
        return ORDER.compare(this, other);
    }
}
