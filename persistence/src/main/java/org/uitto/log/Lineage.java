package org.uitto.log;

import java.util.List;
import java.util.OptionalLong;

/**
 * The histories that make up a group's log, oldest first. A fresh start begins the first history. Each restore and each recovery begins
 * another, which inherits the log up to some index and continues differently from there. A log index therefore identifies an entry only
 * together with the id of a history.
 *
 * <p>Two history ids collide with a probability of one in a billion.
 *
 * @param histories empty if the lineage is not known; the last is the current history
 */
public record Lineage(List<History> histories) {
    /** The id that stands for a history that is not known. */
    public static final int NO_ID = 0;

    /** The largest id of a history. */
    public static final int MAX_ID = 999_999_999;

    /** The lineage of a replica that has not applied enough of its log to know it. */
    public static final Lineage UNKNOWN = new Lineage(List.of());

    /**
     * One history of a group.
     *
     * @param id random, from 1 to {@link #MAX_ID}; {@link #NO_ID} for inherited entries whose history was not recorded
     * @param first the position of its first entry; a history that began later has a higher term there
     * @param skippedCount how many indexes, from the first on, the restore or recovery left unused
     * @param startedAtMillis when the restore or recovery ran, in milliseconds since 1970; 0 for a fresh start
     * @param uncommittedCount how many entries before the first a recovery inherited without knowing them to be committed. The former history
     *     may have replaced them, so they count as entries of this one
     */
    public record History(int id, LogPosition first, long skippedCount, long startedAtMillis, long uncommittedCount) {
        /** Throws an {@link IllegalArgumentException} if the id is out of range. */
        public History {
            requireId(id);
        }

        /** Creates a history that inherits committed entries only. */
        public History(int id, LogPosition first, long skippedCount, long startedAtMillis) {
            this(id, first, skippedCount, startedAtMillis, 0);
        }
    }

    /** Copies the list. */
    public Lineage {
        histories = List.copyOf(histories);
    }

    /**
     * Returns {@code id} if it is the id of a history or {@link #NO_ID}.
     *
     * @throws IllegalArgumentException otherwise
     */
    public static int requireId(long id) {
        if (id < NO_ID || id > MAX_ID) {
            throw new IllegalArgumentException(
                    "Invalid log history id " + id + ": it must not be negative or have more than 9 digits");
        }
        return (int) id;
    }

    /** Returns whether there is a current history. */
    public boolean isKnown() {
        return !histories.isEmpty();
    }

    /** Returns the current history; the lineage must be {@linkplain #isKnown() known}. */
    public History current() {
        return histories.getLast();
    }

    /** Returns the id of the current history, or {@link #NO_ID}. */
    public int currentId() {
        return isKnown() ? current().id() : NO_ID;
    }

    /** Returns the id of the history that wrote the entry at {@code index}, or {@link #NO_ID}. */
    public int idAt(long index) {
        int place = histories.size() - 1;
        while (place > 0 && firstOwnIndex(place) > index) {
            place--;
        }
        return place < 0 ? NO_ID : histories.get(place).id();
    }

    /** Returns the first index that the history at {@code place}, at least 1, may not share with the one before it. */
    private long firstOwnIndex(int place) {
        History history = histories.get(place);
        long first = history.first().index();
        // The first entry of the former history was committed.
        return Math.min(
                first,
                Math.max(
                        first - history.uncommittedCount(),
                        histories.get(place - 1).first().index() + 1));
    }

    /**
     * Returns the last index up to which this log equals that of history {@code id}: {@link Long#MAX_VALUE} for the current history, empty
     * for one that is not an ancestor. If the oldest history was not recorded, any id that is not found is assumed to be that history.
     */
    public OptionalLong lastIndexOf(int id) {
        for (int place = histories.size() - 1; place >= 0; place--) {
            int found = histories.get(place).id();
            if (found == id || found == NO_ID) {
                return OptionalLong.of(place == histories.size() - 1 ? Long.MAX_VALUE : firstOwnIndex(place + 1) - 1);
            }
        }
        return OptionalLong.empty();
    }

    /** Returns whether this log contains everything that history {@code id} has up to and including {@code index}. */
    public boolean contains(int id, long index) {
        return index <= lastIndexOf(id).orElse(-1);
    }

    /** Returns the last index up to which both logs are equal; empty if the groups are unrelated. */
    public OptionalLong lastSharedIndex(Lineage other) {
        return OptionalLong.of(Math.max(sharedWithHistoriesOf(other), other.sharedWithHistoriesOf(this))).stream()
                .filter(index -> index >= 0)
                .findAny();
    }

    private long sharedWithHistoriesOf(Lineage other) {
        return other.histories.stream()
                .mapToLong(history -> Math.min(
                        lastIndexOf(history.id()).orElse(-1),
                        other.lastIndexOf(history.id()).orElse(-1)))
                .max()
                .orElse(-1);
    }

    /** Returns whether the current history is related to that of {@code other} and began later: a client may move from there to here. */
    public boolean supersedes(Lineage other) {
        return currentId() != other.currentId()
                && lastSharedIndex(other).isPresent()
                && current().first().term() > other.current().first().term();
    }
}
