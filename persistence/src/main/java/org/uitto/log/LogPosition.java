package org.uitto.log;

/**
 * The term and index of a log entry. Two logs that have an entry at the same position are identical up to and including
 * it (paper §5.3, Log Matching), so a position identifies a whole prefix; an index alone does not.
 *
 * <p>Ordered by the up-to-date rule of paper §5.4.1: first by term, then by index.
 *
 * @param term the term in which a leader created the entry; 0 only in {@link #ZERO}, and in the tombstone of a deleted log
 * @param index 1-based; 0 only in {@link #ZERO}
 */
public record LogPosition(long term, long index) implements Comparable<LogPosition> {
    /** The position before the first entry of any log. */
    public static final LogPosition ZERO = new LogPosition(0, 0);

    public LogPosition {
        if (term < 0 || index < 0) {
            throw new IllegalArgumentException(
                    "A log position must not be negative: term " + term + ", index " + index);
        }
    }

    @Override
    public int compareTo(LogPosition other) {
        return term != other.term ? Long.compare(term, other.term) : Long.compare(index, other.index);
    }

    @Override
    public String toString() {
        return term + "/" + index;
    }
}
