package org.uitto.testkit.internal.world;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A 64-bit hash of everything that happened in a run, in order. Two runs with the same hash are identical, except with
 * a probability of 2^-64. The world adds every scheduling choice; users add their own events.
 */
public final class Trace {
    private final Deque<String> last = new ArrayDeque<>();
    private long hash = 0x6A09E667F3BCC909L;
    private long count;
    private int keptCount;

    Trace() {}

    /** Adds a number. */
    public void add(long value) {
        fold(value);
    }

    /** Adds a text. */
    public void add(String text) {
        foldText(text);
        if (keptCount > 0) {
            keep(text);
        }
    }

    /** Adds a text and a number. */
    public void add(String text, long value) {
        foldText(text);
        fold(value);
        if (keptCount > 0) {
            keep(text + " " + value);
        }
    }

    /** Keeps the last {@code count} texts from now on, for failure messages. The default is 0. */
    public void keepLast(int count) {
        if (count < 0) {
            throw new IllegalArgumentException("The number of trace lines to keep must not be negative: " + count);
        }
        keptCount = count;
        while (last.size() > count) {
            last.removeFirst();
        }
    }

    /** Returns the kept texts, oldest first. */
    public List<String> last() {
        return List.copyOf(last);
    }

    /** Returns the hash of everything added so far, in order. */
    public long hash() {
        return hash;
    }

    /** Returns the number of items added so far, including the world's own. */
    public long count() {
        return count;
    }

    private void keep(String text) {
        if (last.size() == keptCount) {
            last.removeFirst();
        }
        last.addLast(text);
    }

    private void foldText(String text) {
        fold(((long) text.length() << 32) ^ text.hashCode());
    }

    private void fold(long value) {
        long mixed = (hash ^ value) * 0x9E3779B97F4A7C15L;
        hash = mixed ^ (mixed >>> 32);
        count++;
    }
}
