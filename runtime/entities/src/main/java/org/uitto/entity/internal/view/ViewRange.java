package org.uitto.entity.internal.view;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.uitto.replicated.InvalidArgumentException;

/**
 * The {@linkplain ViewKeys positions} that a query selects, and its cursors. A cursor is a checksum and a position without the prefix, so even
 * a forged one cannot leave the prefix.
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

    private static final int MAX_CURSOR_CHARS = 6_000;

    public ViewRange(byte[] prefix, byte[] from, byte[] until, boolean isDescending) {
        this(prefix, from, until, isDescending, List.of(), new byte[0]);
    }

    public ViewRange withBounds(byte[] newFrom, byte[] newUntil) {
        return new ViewRange(prefix, newFrom, newUntil, isDescending, merged, after);
    }

    public ViewRange withDirection(boolean descends) {
        return new ViewRange(prefix, from, until, descends, merged, after);
    }

    /** Returns a copy with prefixes of which none starts with another. An empty list becomes a prefix that no key has. */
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

    /** Returns the cursor that follows a position in one version of a view. */
    public String cursorOf(ViewKeys view, byte[] position) {
        int restBytes = position.length - prefix.length;
        ByteBuffer cursor = ByteBuffer.allocate(Integer.BYTES + restBytes)
                .putInt(checksumOf(view, position))
                .put(position, prefix.length, restBytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(cursor.array());
    }

    /** Returns the part that follows a cursor. The bounds may differ from those of its query, as when one is the present time. */
    public ViewRange following(ViewKeys view, String cursor) {
        byte[] bytes;
        try {
            bytes = cursor.length() > MAX_CURSOR_CHARS
                    ? new byte[0]
                    : Base64.getUrlDecoder().decode(cursor);
        } catch (IllegalArgumentException e) {
            bytes = new byte[0];
        }
        if (bytes.length > Integer.BYTES) {
            byte[] position = ViewKeys.concat(prefix, Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length));
            if (ByteBuffer.wrap(bytes).getInt() == checksumOf(view, position)
                    && (!isMerged() || MergedPositions.isValid(position))) {
                return following(position);
            }
        }
        throw new InvalidArgumentException("The cursor is invalid, or belongs to another view, version, prefix or"
                + " direction. Start again with the first page.");
    }

    private int checksumOf(ViewKeys view, byte[] position) {
        CRC32C checksum = new CRC32C();
        checksum.update(view.progressKey());
        checksum.update((isDescending ? 1 : 0) + (isMerged() ? 2 : 0));
        checksum.update(position);
        return (int) checksum.getValue();
    }
}
