package org.uitto.log;

import java.util.List;
import org.apache.pekko.annotation.InternalApi;

/**
 * Consecutive entries of one term.
 *
 * @param first the position of the first of them
 * @param payloads their contents; at least one
 */
@InternalApi
public record EntryBatch(LogPosition first, Payloads payloads) {
    public EntryBatch {
        if (first.index() < 1 || (first.term() < 1 && !payloads.isSingle(EntryKind.CONFIGURATION))) {
            throw new IllegalArgumentException(
                    "The term and index of a log entry must be at least 1, but the batch starts at " + first);
        }
    }

    /** The term in which a leader created these entries. */
    public long term() {
        return first.term();
    }

    /** The index of the first entry. */
    public long firstIndex() {
        return first.index();
    }

    /** The index of the last entry, inclusive. */
    public long lastIndex() {
        return first.index() + payloads.count() - 1;
    }

    /** The position of the last entry. */
    public LogPosition last() {
        return new LogPosition(first.term(), lastIndex());
    }

    /** The size of the entries in bytes, headers included. */
    public int lengthBytes() {
        return payloads.lengthBytes();
    }

    /** Returns the entries from {@code index} on, inclusive, which must be within the batch. */
    public EntryBatch from(long index) {
        return index == first.index()
                ? this
                : new EntryBatch(
                        new LogPosition(first.term(), index),
                        payloads.withoutFirst(Math.toIntExact(index - first.index())));
    }

    /** Returns the entries up to {@code index}, inclusive, which must be within the batch. */
    public EntryBatch upTo(long index) {
        return index == lastIndex()
                ? this
                : new EntryBatch(first, payloads.first(Math.toIntExact(index - first.index() + 1)));
    }

    /** Returns the total size of {@code batches}. */
    public static long lengthBytesOf(List<EntryBatch> batches) {
        long lengthBytes = 0;
        for (EntryBatch batch : batches) {
            lengthBytes += batch.lengthBytes();
        }
        return lengthBytes;
    }

    @Override
    public String toString() {
        return first + ".." + lastIndex();
    }
}
