package org.uitto.tracing;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.uitto.log.LogPosition;

/** When the log of one group came to which entry on this node, for its latest moves. Thread-safe. */
final class LogTimestamps {
    /** A busy group makes some thousand moves a second, and is asked for those of the last few milliseconds. */
    private static final int MOST_MOVES = 256;

    /** Who waits for a disk that hangs shall not wait in a queue without end. */
    private static final int MOST_WAITING = 1000;

    /** At {@code atNanos} the log went up to {@code last}, that on disk to {@code durable}, and what is committed to {@code committed}. */
    record Move(long atNanos, LogPosition last, LogPosition durable, long committed) {}

    private record Waiting(LogPosition entry, Runnable then) {}

    private final Deque<Move> moves = new ArrayDeque<>();
    private final List<Waiting> waiting = new ArrayList<>();
    private boolean isFirstKnown = true;

    void moved(Move move) {
        List<Runnable> ready = new ArrayList<>();
        synchronized (this) {
            moves.add(move);
            if (moves.size() > MOST_MOVES) {
                moves.remove();
                isFirstKnown = false;
            }
            waiting.removeIf(one -> {
                boolean isReady = reaches(move.durable(), one.entry());
                if (isReady) {
                    ready.add(one.then());
                }
                return isReady;
            });
        }
        ready.forEach(Runnable::run);
    }

    /** Whether a log that ends with {@code last} can have {@code entry}: what was at its index in an earlier term is another one. */
    private static boolean reaches(LogPosition last, LogPosition entry) {
        return last.index() >= entry.index() && last.term() >= entry.term();
    }

    /** When {@code entry} came into the log. */
    synchronized OptionalLong appended(LogPosition entry) {
        OptionalLong since = since(move -> reaches(move.last(), entry));
        // What was not on disk at the first move that was heard of had just come.
        return since.isEmpty() && isFirstKnown && !moves.isEmpty() && isBetween(entry, moves.element())
                ? OptionalLong.of(moves.element().atNanos())
                : since;
    }

    private static boolean isBetween(LogPosition entry, Move move) {
        return !reaches(move.durable(), entry) && reaches(move.last(), entry);
    }

    /** When this node had {@code entry} on its disk. */
    synchronized OptionalLong durable(LogPosition entry) {
        return since(move -> reaches(move.durable(), entry));
    }

    /** When this node knew that the entry at {@code index} is committed. */
    synchronized OptionalLong committed(long index) {
        return since(move -> move.committed() >= index);
    }

    /** From which move on all have {@code reached} it; empty if the last has not, or if all that are remembered have. */
    private OptionalLong since(Predicate<Move> reached) {
        OptionalLong since = OptionalLong.empty();
        Iterator<Move> backwards = moves.descendingIterator();
        while (backwards.hasNext()) {
            Move move = backwards.next();
            if (!reached.test(move)) {
                return since;
            }
            since = OptionalLong.of(move.atNanos());
        }
        return OptionalLong.empty();
    }

    /** Runs {@code then} once this node has {@code entry} on its disk, perhaps at once, perhaps on the group's own thread. */
    void whenDurable(LogPosition entry, Runnable then) {
        synchronized (this) {
            boolean isDurable = !moves.isEmpty() && reaches(moves.getLast().durable(), entry);
            if (!isDurable) {
                if (waiting.size() < MOST_WAITING) {
                    waiting.add(new Waiting(entry, then));
                }
                return;
            }
        }
        then.run();
    }
}
