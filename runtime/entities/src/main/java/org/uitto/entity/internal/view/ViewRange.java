package org.uitto.entity.internal.view;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain ViewKeys positions} that a query selects. A <em>tie</em> is the rows of one entity that are equal in the
 * order of the query: they have the same key, apart from merged prefixes.
 *
 * @param from follows the prefix in the lowest position, inclusive
 * @param until likewise, exclusive
 * @param merged several prefixes instead of one. Its positions are then {@linkplain MergedPositions merged}
 * @param after the merged position that precedes the first row; empty for none
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared.
public record ViewRange(
        byte[] prefix, byte[] from, byte[] until, boolean isDescending, List<byte[]> merged, byte[] after) {
    /** Sorts after every part of a key. */
    public static final byte AFTER_ALL = -1;

    public static final ViewRange ALL = new ViewRange(new byte[0], new byte[0], new byte[] {AFTER_ALL}, false);

    /** The size of the largest tie that is read at once, and that a cursor describes. Only merged prefixes can exceed it. */
    public static final int MAX_TIE_ROWS = 500;

    /** In place of a row's number and the length of its key. {@link #AFTER_ALL} would continue the entity id. */
    private static final byte[] HIGHEST_IN_TIE = {-2, 0, 0};

    public ViewRange(byte[] prefix, byte[] from, byte[] until, boolean isDescending) {
        this(prefix, from, until, isDescending, List.of(), new byte[0]);
    }

    public ViewRange withBounds(byte[] newFrom, byte[] newUntil) {
        return new ViewRange(prefix, newFrom, newUntil, isDescending, merged, after);
    }

    public ViewRange withDirection(boolean descends) {
        return new ViewRange(prefix, from, until, descends, merged, after);
    }

    /** Returns a copy with ascending prefixes of which none starts with another. An empty list becomes a prefix that no key has. */
    public ViewRange merging(List<byte[]> prefixes) {
        return new ViewRange(
                new byte[0],
                from,
                until,
                isDescending,
                prefixes.isEmpty() ? List.of(new byte[] {AFTER_ALL}) : prefixes,
                after);
    }

    public boolean isMerged() {
        return !merged.isEmpty();
    }

    /** Returns the ordinary position of a row that this range has selected. */
    public byte[] unmerged(byte[] position) {
        return isMerged() ? MergedPositions.unmerged(position) : position;
    }

    /** Returns the part that has one of the merged prefixes. */
    public ViewRange partWith(byte[] own) {
        ViewRange part = new ViewRange(own, from, until, isDescending);
        if (after.length == 0) {
            return part;
        }
        // An entity may have rows that differ only in their prefixes.
        byte[] rest = MergedPositions.restOf(after);
        return part.startingAt(rest, order().compare(MergedPositions.of(own, rest, 0), after) > 0);
    }

    public byte[] lowest() {
        return ViewKeys.concat(prefix, from);
    }

    public byte[] end() {
        return ViewKeys.concat(prefix, until);
    }

    /** Returns whether the prefixes and bounds select an encoded key. */
    public boolean contains(byte[] key) {
        byte[] position = ViewKeys.concat(key, (byte) 0);
        return (isMerged() ? merged : List.of(prefix))
                .stream()
                        .anyMatch(own -> Arrays.compareUnsigned(ViewKeys.concat(own, from), position) <= 0
                                && Arrays.compareUnsigned(position, ViewKeys.concat(own, until)) < 0);
    }

    /** Returns one range for each prefix. */
    public List<ViewRange> parts() {
        return isMerged() ? merged.stream().map(this::partWith).toList() : List.of(this);
    }

    /** Streams the values of the positions in this range, in no useful order, without visiting the others. */
    public <T> Stream<T> valuesIn(NavigableMap<byte[], T> byPosition) {
        return parts().stream()
                .filter(part -> Arrays.compareUnsigned(part.from, part.until) < 0)
                .flatMap(part ->
                        // The stream of a submap would first count its entries.
                        StreamSupport.stream(
                                Spliterators.spliteratorUnknownSize(
                                        byPosition
                                                .subMap(part.lowest(), part.end())
                                                .values()
                                                .iterator(),
                                        0),
                                false));
    }

    /** Returns the position in this range of the row at an ordinary position; null if it is not selected. */
    public byte @Nullable [] select(byte[] position) {
        if (!isMerged()) {
            return Arrays.compareUnsigned(lowest(), position) <= 0 && Arrays.compareUnsigned(position, end()) < 0
                    ? position
                    : null;
        }
        int found = Collections.binarySearch(merged, position, Arrays::compareUnsigned);
        byte[] own = merged.get(Math.max(0, found >= 0 ? found : -found - 2));
        return partWith(own).select(position) == null ? null : MergedPositions.of(own, position, own.length);
    }

    public Comparator<byte[]> order() {
        Comparator<byte[]> ascending = Arrays::compareUnsigned;
        return isDescending ? ascending.reversed() : ascending;
    }

    /** Returns the part that follows {@code position} in this direction. */
    public ViewRange following(byte[] position) {
        return isMerged()
                ? new ViewRange(prefix, from, until, isDescending, merged, position)
                : startingAt(Arrays.copyOfRange(position, prefix.length, position.length), false);
    }

    /** Returns the part that ends with {@code position} in this direction. Not for merged prefixes. */
    public ViewRange through(byte[] position) {
        return withDirection(!isDescending)
                .startingAt(Arrays.copyOfRange(position, prefix.length, position.length), true)
                .withDirection(isDescending);
    }

    /** Returns the part whose keys are longer than the prefix. */
    public ViewRange withFurtherPart() {
        return from.length == 0 ? withBounds(new byte[] {1}, until) : this;
    }

    private ViewRange startingAt(byte[] rest, boolean isInclusive) {
        byte[] bound = isInclusive == isDescending ? ViewKeys.concat(rest, (byte) 0) : rest;
        if (isDescending) {
            return Arrays.compareUnsigned(bound, until) < 0 ? withBounds(from, bound) : this;
        }
        return Arrays.compareUnsigned(bound, from) > 0 ? withBounds(bound, until) : this;
    }

    /** Returns whether both are positions of one tie. */
    public boolean areTied(byte[] first, byte[] second) {
        byte[] tie = tieOf(first);
        return tie.length > prefix.length && Arrays.equals(tie, tieOf(second));
    }

    /** Returns a position that precedes all rows of a tie in this direction. */
    byte[] startOfTie(byte[] position) {
        return isDescending ? inTie(position, HIGHEST_IN_TIE) : inTie(position);
    }

    /** Returns a position of a tie that none of its rows follows in this direction. */
    public byte[] endOfTie(byte[] position) {
        return inTie(position, isDescending ? new byte[HIGHEST_IN_TIE.length] : HIGHEST_IN_TIE);
    }

    private byte[] inTie(byte[] position, byte... suffix) {
        byte[] plain = ViewKeys.concat(tieOf(position), suffix);
        return isMerged() ? MergedPositions.of(new byte[0], plain, 0) : plain;
    }

    private byte[] tieOf(byte[] position) {
        byte[] plain = isMerged() && position.length > 0 ? MergedPositions.restOf(position) : position;
        return Arrays.copyOf(plain, Math.max(0, plain.length - HIGHEST_IN_TIE.length));
    }
}
