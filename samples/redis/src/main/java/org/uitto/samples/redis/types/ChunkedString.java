package org.uitto.samples.redis.types;

import com.google.common.collect.MapMaker;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.uitto.samples.redis.protocol.Bytes;
import org.uitto.samples.redis.protocol.StringValue;

/**
 * An immutable long string stored in fixed-size chunks. A modified copy shares the unchanged chunks with the original.
 */
final class ChunkedString implements StringValue {
    /** The chunk size; shorter strings are not chunked. */
    static final int CHUNK_BYTES = 4096;

    private static final int GROUP_CHUNKS = 128;
    private static final int GROUP_BYTES = GROUP_CHUNKS * CHUNK_BYTES;
    private static final Bytes ZEROS = Bytes.wrap(new byte[CHUNK_BYTES]);

    /** The joined contents that are still in use, by instance, so that the replies to a pipeline share one copy. */
    private static final Map<ChunkedString, Bytes> JOINED =
            new MapMaker().weakKeys().weakValues().makeMap();

    /** The chunks, in groups of {@link #GROUP_CHUNKS}. All but the last are full. */
    private final Bytes[][] groups;

    private final int length;

    private ChunkedString(Bytes[][] groups, int length) {
        this.groups = groups;
        this.length = length;
    }

    static ChunkedString of(StringValue content) {
        return content instanceof ChunkedString chunked
                ? chunked
                : new ChunkedString(new Bytes[0][], 0).with(0, content.whole());
    }

    /**
     * Returns this string overwritten with {@code part} at {@code offset}; a gap after the old end is filled with
     * zeros.
     */
    ChunkedString with(int offset, Bytes part) {
        int end = offset + part.length();
        int newLength = Math.max(length, end);
        Bytes[][] changed = Arrays.copyOf(groups, count(newLength, GROUP_BYTES));
        int first = Math.min(offset, length) / CHUNK_BYTES;
        int last = count(end, CHUNK_BYTES);
        for (int i = first; i < last; i++) {
            int group = i / GROUP_CHUNKS;
            if (i == first || i % GROUP_CHUNKS == 0) {
                int size = Math.min(GROUP_CHUNKS, count(newLength - group * GROUP_BYTES, CHUNK_BYTES));
                changed[group] = group < groups.length ? Arrays.copyOf(groups[group], size) : new Bytes[size];
            }
            int start = i * CHUNK_BYTES;
            int size = Math.min(CHUNK_BYTES, newLength - start);
            changed[group][i % GROUP_CHUNKS] = start >= length && start + size <= offset
                    ? ZEROS
                    : changed(changed[group][i % GROUP_CHUNKS], size, offset - start, part);
        }
        return new ChunkedString(changed, newLength);
    }

    private static int count(int bytes, int each) {
        return (bytes + each - 1) / each;
    }

    /**
     * @param offset the start of {@code part} relative to the chunk; the part may extend beyond the chunk on either
     *     side
     */
    private static Bytes changed(@Nullable Bytes chunk, int size, int offset, Bytes part) {
        byte[] bytes = chunk == null ? new byte[size] : Arrays.copyOf(chunk.shared(), size);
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
        return chunk(index).at(index % CHUNK_BYTES);
    }

    private Bytes chunk(int index) {
        return groups[index / GROUP_BYTES][index / CHUNK_BYTES % GROUP_CHUNKS];
    }

    @Override
    public Bytes slice(int start, int end) {
        byte[] bytes = new byte[end - start];
        for (int i = start; i < end; ) {
            int from = i % CHUNK_BYTES;
            int count = Math.min(CHUNK_BYTES - from, end - i);
            System.arraycopy(chunk(i).shared(), from, bytes, i - start, count);
            i += count;
        }
        return Bytes.wrap(bytes);
    }

    @Override
    public Bytes whole() {
        return JOINED.computeIfAbsent(this, _ -> slice(0, length));
    }

    @Override
    public List<Bytes> chunks() {
        List<Bytes> all = new ArrayList<>();
        for (Bytes[] group : groups) {
            all.addAll(Arrays.asList(group));
        }
        return all;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof ChunkedString chunked && Arrays.deepEquals(groups, chunked.groups));
    }

    @Override
    public int hashCode() {
        return Arrays.deepHashCode(groups);
    }
}
