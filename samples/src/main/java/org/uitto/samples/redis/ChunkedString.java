package org.uitto.samples.redis;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A long string in pieces of one size: one that is changed in a part shares all others with the one before. Immutable. */
final class ChunkedString implements StringValue {
    /** What is no longer than this is not worth cutting. */
    static final int PIECE_BYTES = 4096;

    private static final int GROUP_PIECES = 128;
    private static final int GROUP_BYTES = GROUP_PIECES * PIECE_BYTES;
    private static final Bytes ZEROS = Bytes.wrap(new byte[PIECE_BYTES]);

    /** The pieces, so many side by side. All but the last one are full. */
    private final Bytes[][] groups;

    private final int length;

    private ChunkedString(Bytes[][] groups, int length) {
        this.groups = groups;
        this.length = length;
    }

    static ChunkedString of(StringValue content) {
        return content instanceof ChunkedString pieces
                ? pieces
                : new ChunkedString(new Bytes[0][], 0).with(0, content.whole());
    }

    /** With {@code part} from {@code offset} on, in the place of what was there; zeros fill what is between it and the end. */
    ChunkedString with(int offset, Bytes part) {
        int end = offset + part.length();
        int newLength = Math.max(length, end);
        Bytes[][] changed = Arrays.copyOf(groups, count(newLength, GROUP_BYTES));
        int first = Math.min(offset, length) / PIECE_BYTES;
        int last = count(end, PIECE_BYTES);
        for (int i = first; i < last; i++) {
            int group = i / GROUP_PIECES;
            if (i == first || i % GROUP_PIECES == 0) {
                int size = Math.min(GROUP_PIECES, count(newLength - group * GROUP_BYTES, PIECE_BYTES));
                changed[group] = group < groups.length ? Arrays.copyOf(groups[group], size) : new Bytes[size];
            }
            int start = i * PIECE_BYTES;
            int size = Math.min(PIECE_BYTES, newLength - start);
            changed[group][i % GROUP_PIECES] = start >= length && start + size <= offset
                    ? ZEROS
                    : changed(changed[group][i % GROUP_PIECES], size, offset - start, part);
        }
        return new ChunkedString(changed, newLength);
    }

    private static int count(int bytes, int each) {
        return (bytes + each - 1) / each;
    }

    /** @param offset where {@code part} begins, seen from the piece: it may begin before, and end behind it */
    private static Bytes changed(@Nullable Bytes piece, int size, int offset, Bytes part) {
        byte[] bytes = piece == null ? new byte[size] : Arrays.copyOf(piece.shared(), size);
        int from = Math.max(0, offset);
        int to = Math.min(size, offset + part.length());
        if (from < to) {
            System.arraycopy(part.shared(), from - offset, bytes, from, to - from);
        }
        return Bytes.wrap(bytes);
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public int at(int index) {
        return piece(index).at(index % PIECE_BYTES);
    }

    private Bytes piece(int index) {
        return groups[index / GROUP_BYTES][index / PIECE_BYTES % GROUP_PIECES];
    }

    @Override
    public Bytes slice(int start, int end) {
        byte[] bytes = new byte[end - start];
        for (int i = start; i < end; ) {
            int from = i % PIECE_BYTES;
            int count = Math.min(PIECE_BYTES - from, end - i);
            System.arraycopy(piece(i).shared(), from, bytes, i - start, count);
            i += count;
        }
        return Bytes.wrap(bytes);
    }

    @Override
    public List<Bytes> pieces() {
        List<Bytes> all = new ArrayList<>();
        for (Bytes[] group : groups) {
            all.addAll(Arrays.asList(group));
        }
        return all;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof ChunkedString pieces && Arrays.deepEquals(groups, pieces.groups));
    }

    @Override
    public int hashCode() {
        return Arrays.deepHashCode(groups);
    }
}
