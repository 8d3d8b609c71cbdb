package org.uitto.laboratory.chaos;

import java.util.ArrayList;
import java.util.List;
import org.uitto.testkit.internal.history.Operation;

/** The periods in which no operation on the store succeeded, between the first success and the end of the run. */
final class Outages {
    private final long[] replyNanos;
    private final long endNanos;

    /** The gap from one successful reply to the next, or to the end. */
    record Pause(long fromNanos, long untilNanos) {
        long nanos() {
            return untilNanos - fromNanos;
        }
    }

    private Outages(long[] replyNanos, long endNanos) {
        this.replyNanos = replyNanos;
        this.endNanos = endNanos;
    }

    static Outages of(RunOutcome run) {
        long[] replyNanos = run.store().stream()
                .filter(operation -> operation.outcome() == Operation.Outcome.OK)
                .mapToLong(Operation::returnNanos)
                .filter(nanos -> nanos < run.endNanos())
                .sorted()
                .toArray();
        return new Outages(replyNanos, run.endNanos());
    }

    /** Returns the longest gap, in nanoseconds. */
    long longestNanos() {
        return longestNanos(0, endNanos);
    }

    /** Returns the longest gap that overlaps the given period. */
    long longestNanos(long fromNanos, long toNanos) {
        long longest = replyNanos.length == 0 ? endNanos : 0;
        for (int i = 0; i < replyNanos.length; i++) {
            Pause pause = after(i);
            if (pause.untilNanos() >= fromNanos && pause.fromNanos() <= toNanos) {
                longest = Math.max(longest, pause.nanos());
            }
        }
        return longest;
    }

    /** Returns the gaps of at least {@code minNanos}. */
    List<Pause> atLeast(long minNanos) {
        List<Pause> pauses = new ArrayList<>();
        for (int i = 0; i < replyNanos.length; i++) {
            if (after(i).nanos() >= minNanos) {
                pauses.add(after(i));
            }
        }
        return pauses;
    }

    private Pause after(int index) {
        return new Pause(replyNanos[index], index + 1 < replyNanos.length ? replyNanos[index + 1] : endNanos);
    }
}
