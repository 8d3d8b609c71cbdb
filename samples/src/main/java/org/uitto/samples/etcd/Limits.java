package org.uitto.samples.etcd;

/**
 * How much a {@link RevisionedStore} keeps: {@code uitto-etcd} in the settings.
 *
 * @param historyRevisions how many older revisions stay without anybody compacting them; at least 1
 * @param historyBytes how many bytes of changes stay for them
 * @param storeBytes beyond which nothing more can be put
 * @param minRevision the lowest revision that the store serves
 */
record Limits(long historyRevisions, long historyBytes, long storeBytes, long minRevision) {
    private static final long FEW_REVISIONS = 1_000;

    Limits(long historyRevisions, long historyBytes, long storeBytes) {
        this(historyRevisions, historyBytes, storeBytes, 1);
    }

    /** Whether nothing more can be put. */
    boolean isFull(Store store) {
        return store.latest().storedBytes() > storeBytes;
    }

    /**
     * Up to which revision {@code store} should be compacted; 0 if there is no need. It is done for many revisions at a time: an
     * eighth more than wanted may gather. A store that is full keeps few, but as many as those who watch it need.
     */
    long compactionOf(Store store) {
        long mostRevisions = store.bytes() > storeBytes ? Math.min(FEW_REVISIONS, historyRevisions) : historyRevisions;
        long revisions = store.revision() - store.oldest().number();
        if (revisions <= mostRevisions + mostRevisions / 8 && store.historyBytes() <= historyBytes + historyBytes / 8) {
            return 0;
        }
        long written = store.latest().writtenBytes();
        long first = store.revision() - mostRevisions;
        for (Revision revision : store.from(first)) {
            if (written - revision.writtenBytes() <= historyBytes) {
                return revision.number();
            }
        }
        return store.revision();
    }
}
