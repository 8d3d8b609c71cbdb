package org.uitto.entity;

import java.util.Comparator;
import org.uitto.replicated.internal.behavior.HostedTimers;

/**
 * The next ring of an entity's timers. The earliest comes first.
 *
 * @param atMillis since 1970
 * @param place where its two numbers are among those of the entity, see {@link HostedTimers}
 */
record NextTimer(long atMillis, int place, String entityId) implements Comparable<NextTimer> {
    private static final Comparator<NextTimer> ORDER =
            Comparator.comparingLong(NextTimer::atMillis).thenComparing(NextTimer::entityId);

    /** @param times of the entity, which has a timer */
    static NextTimer of(long[] times, String entityId) {
        int next = 0;
        for (int i = 2; i < times.length; i += 2) {
            next = times[i + 1] < times[next + 1] ? i : next;
        }
        return new NextTimer(times[next + 1], next, entityId);
    }

    /** An entity has one at a time, so its time and its id tell it from all others. */
    @Override
    public int compareTo(NextTimer other) {
        return ORDER.compare(this, other);
    }
}
