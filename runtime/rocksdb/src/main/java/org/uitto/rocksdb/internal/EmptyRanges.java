package org.uitto.rocksdb.internal;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** Key ranges in which one view of a store is known to have no key. Thread-safe. */
final class EmptyRanges {
    private static final Comparator<byte[]> ORDER = Arrays::compareUnsigned;
    private static final int MAX_COUNT = 4_096;

    /** The keys in {@code [from, until)}. */
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Range(byte[] from, byte[] until) {
        boolean isEmpty() {
            return ORDER.compare(from, until) >= 0;
        }
    }

    /** The end of each range, by its start. No two overlap. */
    private final TreeMap<byte[], byte[]> ends = new TreeMap<>(ORDER);

    synchronized EmptyRanges copy() {
        EmptyRanges copy = new EmptyRanges();
        copy.ends.putAll(ends);
        return copy;
    }

    synchronized void add(Range range) {
        if (range.isEmpty()) {
            return;
        } else if (ends.size() >= MAX_COUNT) {
            ends.clear();
        }
        byte[] start = startOfRangeAt(range.from);
        Map<byte[], byte[]> merged = ends.subMap(start, true, range.until, true);
        byte[] end = merged.values().stream().reduce(range.until, BinaryOperator.maxBy(ORDER));
        merged.clear();
        ends.put(start, end);
    }

    /** Returns the start of the range that contains or ends at {@code key}; otherwise the key. */
    private byte[] startOfRangeAt(byte[] key) {
        Map.Entry<byte[], byte[]> range = ends.floorEntry(key);
        return range != null && ORDER.compare(key, range.getValue()) <= 0 ? range.getKey() : key;
    }

    /** Keeps the part of a range below a new key, because keys usually grow with time. */
    synchronized void onPut(byte[] key) {
        ends.computeIfPresent(startOfRangeAt(key), (_, _) -> key.clone());
    }

    /** Returns the parts of a range that may have keys, in ascending order. */
    synchronized List<Range> unknownIn(Range range) {
        List<Range> parts = new ArrayList<>();
        byte[] from = range.from;
        for (Map.Entry<byte[], byte[]> empty :
                ends.subMap(startOfRangeAt(from), range.until).entrySet()) {
            parts.add(new Range(from, empty.getKey()));
            from = empty.getValue();
        }
        parts.add(new Range(from, range.until));
        parts.removeIf(Range::isEmpty);
        return parts;
    }
}
