package org.uitto.samples.etcd;

import com.ibm.etcd.api.KeyValue;

/**
 * The size limits of a {@link RevisionedStore}, from the {@code uitto-etcd} settings.
 *
 * @param historyRevisions the number of old revisions that auto-compaction retains; at least 1
 * @param historyBytes the bytes of changes that auto-compaction retains
 * @param storeBytes the quota, beyond which puts are rejected
 * @param minRevision the lowest revision that the store serves
 */
record Limits(long historyRevisions, long historyBytes, long storeBytes, long minRevision) {
    private static final long REVISIONS_WHEN_FULL = 1_000;

    /** Returns whether the store exceeds its quota. */
    boolean isFull(Store store) {
        return store.latest().storedBytes() > storeBytes;
    }

    /** Returns whether automatic compaction would have discarded everything that {@code store} has discarded. */
    boolean isHistoryFull(Store store) {
        long oldestBytes = store.oldest().changes().stream()
                .mapToLong(KeyValue::getSerializedSize)
                .sum();
        return store.revision() - store.oldest().number() >= maxRevisionsOf(store)
                || store.historyBytes() + oldestBytes > historyBytes;
    }

    private long maxRevisionsOf(Store store) {
        return store.bytes() > storeBytes ? Math.min(REVISIONS_WHEN_FULL, historyRevisions) : historyRevisions;
    }

    /**
     * Returns the revision up to which {@code store} should be compacted, or 0. History may exceed its limits by 12.5
     * %, so that compaction runs in batches. A full store keeps only the few revisions that its watchers need.
     */
    long compactionOf(Store store) {
        long maxRevisions = maxRevisionsOf(store);
        long revisions = store.revision() - store.oldest().number();
        if (revisions <= maxRevisions + maxRevisions / 8 && store.historyBytes() <= historyBytes + historyBytes / 8) {
            return 0;
        }
        long written = store.latest().writtenBytes();
        long first = store.revision() - maxRevisions;
        for (Revision revision : store.from(first)) {
            if (written - revision.writtenBytes() <= historyBytes) {
                return revision.number();
            }
        }
        return store.revision();
    }
}
