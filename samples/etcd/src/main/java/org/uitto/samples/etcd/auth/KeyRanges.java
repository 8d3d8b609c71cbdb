package org.uitto.samples.etcd.auth;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import com.ibm.etcd.api.Permission;
import java.util.Comparator;
import java.util.stream.Stream;

/** The union of the key ranges of some permissions. A request may span adjacent ranges of different roles. */
final class KeyRanges {
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /** As a range end, this means all keys from the range's start on. */
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private record Key(ByteString bytes) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return ORDER.compare(bytes, other.bytes);
        }
    }

    private final RangeSet<Key> ranges = TreeRangeSet.create();

    KeyRanges(Stream<Permission> permissions) {
        permissions.forEach(each -> {
            if (!isEmpty(each.getKey(), each.getRangeEnd())) { // Old versions of etcd stored such permissions.
                ranges.add(range(each.getKey(), each.getRangeEnd()));
            }
        });
    }

    /** Returns whether etcd accepts the range of {@code permission}. */
    static boolean isValid(Permission permission) {
        return !permission.getKey().isEmpty() && !isEmpty(permission.getKey(), permission.getRangeEnd());
    }

    /** Returns whether all keys of a request are included. A range without keys is treated as its start. */
    boolean include(ByteString key, ByteString rangeEnd) {
        return ranges.encloses(range(key, isEmpty(key, rangeEnd) ? ByteString.EMPTY : rangeEnd));
    }

    private static boolean isEmpty(ByteString key, ByteString rangeEnd) {
        return !rangeEnd.isEmpty() && !rangeEnd.equals(ZERO) && ORDER.compare(key, rangeEnd) >= 0;
    }

    private static Range<Key> range(ByteString key, ByteString rangeEnd) {
        return rangeEnd.equals(ZERO)
                ? Range.atLeast(new Key(key))
                : Range.closedOpen(new Key(key), new Key(rangeEnd.isEmpty() ? key.concat(ZERO) : rangeEnd));
    }
}
