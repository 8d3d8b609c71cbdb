package org.uitto.log.store;

import java.util.ArrayList;
import java.util.List;
import org.uitto.kryo.KryoLimits;
import org.uitto.log.EntryBatch;
import org.uitto.log.LogMutation;
import org.uitto.log.LogMutation.EntriesAppended;
import org.uitto.log.LogPosition;

/** Splits pending mutations into journal events that stay within {@code uitto.kryo.limits}. */
final class MutationSplitter {
    /** The maximum size of the header of a batch, and of an event. */
    private static final int HEADER_BYTES = 64;

    /**
     * The maximum size of a mutation without entries, such as the storage record or snapshot of a group with many
     * members.
     */
    private static final int OTHER_BYTES = 4 * 1024;

    private final long maxBytes;
    private final int maxCount;
    private final List<LogMutations> events = new ArrayList<>();
    private List<LogMutation> mutations = new ArrayList<>();
    private long bytes;

    private MutationSplitter(KryoLimits limits) {
        this.maxBytes = (long) limits.maxMessageBytes() - HEADER_BYTES;
        this.maxCount = limits.maxCollectionSize();
    }

    /**
     * Returns events with the {@code pending} mutations in order; usually one. An entry that exceeds the limit gets an
     * event of its own.
     */
    static List<LogMutations> of(List<LogMutation> pending, KryoLimits limits) {
        MutationSplitter splitter = new MutationSplitter(limits);
        for (LogMutation mutation : pending) {
            if (mutation instanceof EntriesAppended appended && !splitter.isSmallEnough(appended)) {
                splitter.addSplit(appended);
            } else {
                splitter.add(mutation);
            }
        }
        splitter.finishEvent();
        return splitter.events;
    }

    private static long bytesOf(LogMutation mutation) {
        if (!(mutation instanceof EntriesAppended appended)) {
            return OTHER_BYTES;
        }
        long bytes = 0;
        for (EntryBatch batch : appended.batches()) {
            bytes += HEADER_BYTES + batch.lengthBytes();
        }
        return bytes;
    }

    private boolean isSmallEnough(EntriesAppended appended) {
        return bytesOf(appended) <= maxBytes && appended.batches().size() <= maxCount;
    }

    /** Splits an append into several, as if the entries had arrived separately. */
    private void addSplit(EntriesAppended appended) {
        LogPosition prev = appended.prev();
        for (EntryBatch batch : appended.batches()) {
            while (prev.index() < batch.lastIndex()) {
                EntryBatch rest = batch.from(prev.index() + 1);
                int fitting = rest.payloads().countWithin(maxBytes - HEADER_BYTES);
                EntryBatch part = rest.upTo(rest.firstIndex() + fitting - 1);
                add(new EntriesAppended(prev, List.of(part)));
                prev = part.last();
            }
        }
    }

    private void add(LogMutation mutation) {
        long more = bytesOf(mutation);
        if (!mutations.isEmpty() && (bytes + more > maxBytes || mutations.size() == maxCount)) {
            finishEvent();
        }
        mutations.add(mutation);
        bytes += more;
    }

    private void finishEvent() {
        events.add(new LogMutations(mutations));
        mutations = new ArrayList<>();
        bytes = 0;
    }
}
