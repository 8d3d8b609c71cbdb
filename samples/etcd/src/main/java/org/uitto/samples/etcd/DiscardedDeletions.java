package org.uitto.samples.etcd;

import com.google.protobuf.ByteString;
import com.ibm.etcd.api.KeyValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * A summary of the deletions in compacted revisions, which shows that a watch has missed none of them. It may report a
 * deletion where there was none, but never the opposite. Its size is bounded: when it is full, the keys that are most alike
 * are replaced by their common prefix.
 *
 * @param firstRevision the first revision that it covers; it ends before the oldest retained one
 * @param prefixes in key order
 * @param isReplicated whether it is the same on all replicas and part of their snapshots;
 *     otherwise it starts again whenever a replica loads a snapshot
 */
record DiscardedDeletions(long firstRevision, List<Prefix> prefixes, boolean isReplicated) {
    static final int MAX_PREFIXES = 1000;
    private static final int MAX_PREFIX_BYTES = 256;

    /** No key that begins with {@code bytes} was deleted after {@code revision}, unless another prefix covers it. */
    record Prefix(ByteString bytes, long revision) {}

    static DiscardedDeletions startingAt(long revision, boolean isReplicated) {
        return new DiscardedDeletions(revision, List.of(), isReplicated);
    }

    /** Returns whether a key in {@code span} may have been deleted in {@code revision} or a later compacted one. */
    boolean mayInclude(KeySpan span, long revision) {
        return revision < firstRevision
                || prefixes.stream()
                        .anyMatch(prefix -> prefix.revision() >= revision
                                && (span.contains(prefix.bytes()) || span.key().startsWith(prefix.bytes())));
    }

    /** Adds the revisions that follow those that it covers. */
    DiscardedDeletions with(Collection<Revision> discarded) {
        List<Prefix> deleted = new ArrayList<>(prefixes);
        for (Revision revision : discarded) {
            for (KeyValue change : revision.changes()) {
                if (Revision.isDeletion(change)) {
                    ByteString key = change.getKey();
                    deleted.add(new Prefix(
                            key.size() > MAX_PREFIX_BYTES ? key.substring(0, MAX_PREFIX_BYTES) : key,
                            revision.number()));
                }
            }
        }
        RequestBudget.releaseEventLoop(deleted.size());
        deleted.sort(Comparator.comparing(Prefix::bytes, KeySpan.ORDER)); // Stable, and linear for a deleted range.
        List<Prefix> all = new ArrayList<>();
        for (int i = 0; i < deleted.size(); i++) {
            if (i + 1 == deleted.size()
                    || !deleted.get(i).bytes().equals(deleted.get(i + 1).bytes())) {
                all.add(deleted.get(i));
            }
        }
        return new DiscardedDeletions(firstRevision, merge(all), isReplicated);
    }

    /** Merges all neighbors that share at least some number of bytes: the largest for which the result fits. */
    private static List<Prefix> merge(List<Prefix> all) {
        int[] shared = new int[all.size()]; // With the previous one.
        int[] countByShared = new int[MAX_PREFIX_BYTES + 1];
        for (int i = 1; i < all.size(); i++) {
            shared[i] = commonLength(all.get(i - 1).bytes(), all.get(i).bytes());
            countByShared[shared[i]]++;
        }
        int threshold = MAX_PREFIX_BYTES + 1;
        for (int count = all.size(); count > MAX_PREFIXES; ) {
            count -= countByShared[--threshold];
        }
        List<Prefix> merged = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            Prefix next = all.get(i);
            int length = next.bytes().size();
            long revision = next.revision();
            if (shared[i] >= threshold) {
                Prefix last = merged.removeLast();
                length = Math.min(shared[i], last.bytes().size());
                revision = Math.max(revision, last.revision());
            }
            // A copy, because a substring would keep the whole key in memory.
            merged.add(new Prefix(
                    ByteString.copyFrom(next.bytes().substring(0, length).toByteArray()), revision));
        }
        return List.copyOf(merged);
    }

    private static int commonLength(ByteString one, ByteString other) {
        int length = 0;
        while (length < one.size() && length < other.size() && one.byteAt(length) == other.byteAt(length)) {
            length++;
        }
        return length;
    }
}
