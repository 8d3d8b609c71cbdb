package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * All keys at one revision. It shares most of its tree with the previous revision, so it is cheap to retain and can be
 * read directly.
 *
 * @param number of the revision; the first is 1
 * @param keys each with its value, revisions, version and lease
 * @param changes the changes of this revision, in order; a deleted key has version 0
 * @param storedBytes the size of {@code keys}, see {@link #bytesOf}
 * @param writtenBytes the total bytes written up to this revision
 */
record Revision(
        long number, TreePMap<ByteString, KeyValue> keys, List<KeyValue> changes, long storedBytes, long writtenBytes) {
    private static final int OVERHEAD_BYTES = 200;

    static final Revision FIRST = new Revision(1, TreePMap.empty(KeySpan.ORDER), List.of(), 0, 0);

    /** Returns the next revision, with {@code changes} applied. */
    Revision after(List<KeyValue> changes) {
        Next next = new Next(this);
        changes.forEach(change -> next.add(change, next.keys().get(change.getKey())));
        return next.build();
    }

    /** Estimates the memory used by a key, its value and their object overhead. */
    static long bytesOf(KeyValue stored) {
        return (long) stored.getSerializedSize() + OVERHEAD_BYTES;
    }

    static boolean isDeletion(KeyValue change) {
        return change.getVersion() == 0;
    }

    /** The next revision while it is being built. Not thread-safe. */
    static final class Next {
        private final Revision before;
        private final List<KeyValue> changes = new ArrayList<>();
        private int changesInKeys;
        private TreePMap<ByteString, KeyValue> keys;
        private long storedBytes;
        private long writtenBytes;

        Next(Revision before) {
            this.before = before;
            this.keys = before.keys;
            this.storedBytes = before.storedBytes;
            this.writtenBytes = before.writtenBytes;
        }

        boolean isEmpty() {
            return changes.isEmpty();
        }

        /**
         * Returns the keys with all changes so far. They are computed lazily, because evaluating a single put does not
         * need them.
         */
        TreePMap<ByteString, KeyValue> keys() {
            while (changesInKeys < changes.size()) {
                KeyValue change = changes.get(changesInKeys++);
                keys = isDeletion(change) ? keys.minus(change.getKey()) : keys.plus(change.getKey(), change);
            }
            return keys;
        }

        /** @param replaced the key's current value; null if it does not exist */
        void add(KeyValue change, @Nullable KeyValue replaced) {
            storedBytes += isDeletion(change) ? 0 : bytesOf(change);
            storedBytes -= replaced == null ? 0 : bytesOf(replaced);
            writtenBytes += change.getSerializedSize();
            changes.add(change);
        }

        Revision build() {
            return new Revision(before.number + 1, keys(), List.copyOf(changes), storedBytes, writtenBytes);
        }
    }
}
