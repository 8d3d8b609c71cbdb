package org.uitto.log.store;

import java.util.Arrays;
import java.util.Objects;
import org.uitto.log.LogPosition;

/**
 * A double-ended queue of <em>spans</em>: the journal events with entries that are still in a log. It has no object for each, because the
 * garbage collector would copy these several times. Not thread-safe.
 */
final class SpanQueue {
    private static final int MIN_LENGTH = 8;

    /** The sequence number and the previous index of each span, from {@link #start} to {@link #end}, exclusive. */
    private long[] numbers = new long[MIN_LENGTH];

    private int start;
    private int end;

    int size() {
        return (end - start) / 2;
    }

    boolean isEmpty() {
        return start == end;
    }

    /** Returns the sequence number of the event at the 0-based {@code position}. */
    long sequenceNr(int position) {
        return numbers[start + 2 * Objects.checkIndex(position, size())];
    }

    /** Returns the index before the first entry of that event. Its last entry is at the next span's previous index. */
    long prevIndex(int position) {
        return numbers[start + 2 * Objects.checkIndex(position, size()) + 1];
    }

    void addLast(long sequenceNr, LogPosition prev) {
        if (end == numbers.length) {
            numbers = Arrays.copyOfRange(numbers, start, start + Math.max(MIN_LENGTH, 2 * (end - start)));
            end -= start;
            start = 0;
        }
        numbers[end++] = sequenceNr;
        numbers[end++] = prev.index();
    }

    void removeFirst() {
        Objects.checkIndex(0, size());
        start += 2;
    }

    void removeLast() {
        Objects.checkIndex(0, size());
        end -= 2;
    }

    void clear() {
        start = end;
    }
}
