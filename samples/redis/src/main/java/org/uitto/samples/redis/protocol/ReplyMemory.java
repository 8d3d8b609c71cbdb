package org.uitto.samples.redis.protocol;

import java.util.IdentityHashMap;

/** Estimates the heap that replies keep in use. A large value counts once, however many of them contain it. Not thread-safe. */
public final class ReplyMemory {
    private static final int ELEMENT_BYTES = 24;
    private static final int LARGE_BYTES = 256;

    private final IdentityHashMap<Bytes, Integer> references = new IdentityHashMap<>(2);
    private long bytes;

    /** Adds a reply if {@code change} is 1, or removes it if that is -1. */
    public void count(Reply reply, int change) {
        bytes += (long) change * ELEMENT_BYTES;
        if (reply instanceof Reply.Bulk bulk) {
            if (bulk.value().length() >= LARGE_BYTES) {
                Integer count =
                        references.merge(bulk.value(), change, (one, other) -> one + other == 0 ? null : one + other);
                bytes += count == null || count == change
                        ? (long) change * bulk.value().length()
                        : 0;
            }
        } else if (ReplyWriter.elementsOf(reply).isEmpty()) {
            bytes += change * ReplyWriter.estimateBytes(reply);
        } else {
            ReplyWriter.elementsOf(reply).forEach(element -> count(element, change));
        }
    }

    public long bytes() {
        return bytes;
    }
}
