package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import org.pcollections.TreePMap;

/**
 * The key range of a request, given by its {@code key} and {@code range_end} fields: one key, a half-open range, or all
 * keys from {@code key} on if {@code range_end} is a zero byte.
 */
record KeySpan(ByteString key, ByteString rangeEnd) {
    /** The key order: unsigned lexicographic. */
    static final Comparator<ByteString> ORDER = KeySpan::compare;

    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    boolean isOneKey() {
        return rangeEnd.isEmpty();
    }

    /** Returns whether the range has no upper bound. */
    boolean isOpen() {
        return rangeEnd.equals(ZERO);
    }

    boolean contains(ByteString other) {
        if (isOneKey()) {
            return key.equals(other);
        }
        return compare(key, other) <= 0 && (isOpen() || compare(other, rangeEnd) < 0);
    }

    /** Returns whether the range can contain a key. */
    boolean isPossible() {
        return isOneKey() || isOpen() || compare(key, rangeEnd) < 0;
    }

    /** Returns the part of {@code all} in this range, without copying. */
    <V> TreePMap<ByteString, V> of(TreePMap<ByteString, V> all) {
        if (isOneKey()) {
            V value = all.get(key);
            return value == null ? TreePMap.empty(ORDER) : TreePMap.singleton(ORDER, key, value);
        } else if (!isPossible()) {
            return TreePMap.empty(ORDER);
        }
        return isOpen() ? all.tailMap(key, true) : all.subMap(key, true, rangeEnd, false);
    }

    private static int compare(ByteString one, ByteString other) {
        int common = Math.min(one.size(), other.size());
        for (int i = 0; i < common; i++) {
            int difference = (one.byteAt(i) & 0xff) - (other.byteAt(i) & 0xff);
            if (difference != 0) {
                return difference;
            }
        }
        return one.size() - other.size();
    }
}
